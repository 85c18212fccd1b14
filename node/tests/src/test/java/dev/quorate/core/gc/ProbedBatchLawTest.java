package dev.quorate.core.gc;

import static dev.quorate.core.Seeds.forEachSeed;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.peer.Compared.KeyDigest;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.Testimony;
import dev.quorate.core.storage.LeafSums;
import dev.quorate.core.version.Tally;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ProbedBatchLawTest {
    @Test
    void sortingAndEncodingKeepAllKeysAndAnswers() {
        forEachSeed(200, seed -> {
            Random random = new Random(seed);
            KeyBatch batch = new KeyBatch(new Span(0, LeafSums.LEAVES - 1), seed % 2 == 0);
            List<KeyDigest> keys = Stream.generate(() -> key(random))
                    .limit(1 + random.nextInt(64))
                    .toList();
            keys.forEach(key -> batch.add(key, random.nextInt(Integer.MAX_VALUE)));
            List<PeerReply.Vouched> answers = Stream.generate(() -> answer(random))
                    .limit(1 + random.nextInt(3))
                    .toList();

            ProbedBatch read = ProbedBatch.decode(new ProbedBatch(batch.sorted(), answers).encode());

            assertThat(read.byCluster()).isEqualTo(answers);
            assertThat(read.batch().keys(read.batch().all()))
                    .isSortedAccordingTo(Comparator.comparing(KeyDigest::hash))
                    .containsExactlyInAnyOrderElementsOf(keys);
            assertThat(read.batch().span()).isEqualTo(batch.span());
            assertThat(read.batch().concernsLinks()).isEqualTo(batch.concernsLinks());
            assertThat(read.batch().oldestSeconds()).isEqualTo(batch.oldestSeconds());
        });
    }

    private static KeyDigest key(Random random) {
        Tally.Cut cut = random.nextInt(4) == 0 ? new Tally.Cut(random.nextInt(1 << 28), random.nextLong()) : null;
        return new KeyDigest(new KeyHash(random.nextLong(), random.nextLong()), random.nextLong(), cut);
    }

    private static PeerReply.Vouched answer(Random random) {
        return new PeerReply.Vouched(
                Stream.generate(() -> testimony(random))
                        .limit(1 + random.nextInt(5))
                        .toList(),
                random.nextLong(),
                random.nextInt(Integer.MAX_VALUE),
                random.ints(random.nextInt(3), 0, 1000).boxed().toList());
    }

    private static Testimony testimony(Random random) {
        return new Testimony(
                new Testimony.Moment(new NodeId(1 + random.nextInt(1000)), random.nextLong(), random.nextLong()),
                BitSet.valueOf(random.longs(random.nextInt(2)).toArray()),
                BitSet.valueOf(random.longs(random.nextInt(2)).toArray()));
    }
}
