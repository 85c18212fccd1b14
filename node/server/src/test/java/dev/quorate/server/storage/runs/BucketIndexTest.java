package dev.quorate.server.storage.runs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BucketIndexTest {
    private static final KeyHash FROM = new KeyHash(1, 0);
    private static final KeyHash TO = new KeyHash(100, 0);
    private static final Set<Integer> ANY = Set.of(1);

    /** Of 64 entries, so many are damaged records, which every scan wants, and the others deletion markers. */
    private static ByteBuffer index(int records) {
        BucketIndexBuilder builder = new BucketIndexBuilder();
        long[] hashes = new long[2 * 64];
        RunCursor entries = RunCursor.of(IntStream.rangeClosed(1, 64)
                .mapToObj(high -> new WriteBatch.TableMutation(
                        Table.DATA, new KeyHash(high, 0).toBytes(), high <= records ? Bytes.utf8("damaged") : null))
                .iterator());
        for (int at = 0; entries.next(); at += 2) {
            builder.add(entries);
            hashes[at] = entries.high();
        }
        return builder.endSpan(hashes, FROM, TO);
    }

    @Test
    void listsABucketBelowASixteenthOfTheSpan() {
        assertThat(BucketIndex.read(index(0), FROM, ANY).lists()).isEmpty();
        assertThat(BucketIndex.read(index(1), TO, ANY).lists())
                .containsExactly(FROM.toBytes().asReadOnlyBuffer());
        assertThat(BucketIndex.read(index(3), FROM, ANY).lists()).hasSize(1);
        assertThat(BucketIndex.read(index(4), FROM, ANY).lists()).isNull();
    }

    @Test
    void theSpanIsReadWholeIfItsIndexIsChangedCutOrThatOfAnotherSpan() {
        for (int at = 0; at < index(3).limit(); at++) {
            ByteBuffer changed = index(3);
            changed.put(at, (byte) ~changed.get(at));
            assertThat(BucketIndex.read(changed, FROM, ANY).lists())
                    .as("byte %d", at)
                    .isNull();
            assertThat(BucketIndex.read(index(3).limit(at), FROM, ANY).lists())
                    .as("length %d", at)
                    .isNull();
        }
        assertThat(BucketIndex.read(index(3), KeyHash.LOWEST, ANY).lists()).isNull();
        assertThat(BucketIndex.read(index(3), TO.next(), ANY).lists()).isNull();
    }
}
