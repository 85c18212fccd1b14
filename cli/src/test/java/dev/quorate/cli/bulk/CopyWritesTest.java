package dev.quorate.cli.bulk;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import dev.quorate.cli.terminal.TypeName;
import dev.quorate.proto.kv.v1.GetResponse;
import dev.quorate.proto.kv.v1.Sibling;
import dev.quorate.proto.kv.v1.Topology;
import dev.quorate.proto.kv.v1.UpdateSetRequest;
import dev.quorate.proto.kv.v1.WriteOptions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The writes for values that replace others. The original has a minute and 250 ms left. */
class CopyWritesTest {
    private static final Instant NOW = Instant.ofEpochSecond(1_800_000_000);
    private static final ByteString WORD = ByteString.copyFromUtf8("word");
    private static final Sibling ORIGINAL = living(60);

    @Test
    void aShorterLifeNamesItsTime() {
        WriteOptions options = replacing(living(3600));

        assertThat(options.getExpireTime()).isEqualTo(ORIGINAL.getExpireTime());
        assertThat(options.hasKeptExpiry()).isFalse();
    }

    @Test
    void aLongerLifeIsKeptToTheMillisecond() {
        assertThat(replacing(living(30)).getKeptExpiry().getExpireTime()).isEqualTo(ORIGINAL.getExpireTime());
    }

    @Test
    void aSetTakesTwoWritesHoweverManyExpiriesItHas() {
        List<Sibling> items =
                new ArrayList<>(List.of(Sibling.newBuilder().setValue(WORD).build()));
        for (int number = 1; number < 1000; number++) {
            items.add(item("item" + number, number));
        }

        List<UpdateSetRequest> updates = updates(items, List.of());

        assertThat(updates).extracting(UpdateSetRequest::getAddCount).containsExactly(1, 999);
        assertThat(updates.get(0).getOptions().hasExpireTime()).isFalse();
        assertThat(updates.get(1).getAddExpireTimesList())
                .isEqualTo(items.stream().skip(1).map(Sibling::getExpireTime).toList());
        assertThat(updates.get(1).getOptions().getExpireTime())
                .isEqualTo(items.get(999).getExpireTime());
    }

    @Test
    void itemsThatTheRowLacksOrEndsEarlierAreRemoved() {
        List<Sibling> held = List.of(item("shorter", 90), item("longer", 10), item("gone", 10));

        UpdateSetRequest update =
                updates(List.of(item("shorter", 50), item("longer", 50)), held).get(0);

        assertThat(update.getRemoveList().stream().map(ByteString::toStringUtf8))
                .containsExactly("shorter", "gone");
    }

    @Test
    void anOversizeSetIsWrittenAndRemovedInListsThatNodesTake() {
        List<Sibling> wanted =
                IntStream.range(0, 1001).mapToObj(n -> item("new" + n, 50)).toList();
        List<Sibling> held =
                IntStream.range(0, 2001).mapToObj(n -> item("old" + n, 50)).toList();

        List<UpdateSetRequest> updates = updates(wanted, held);

        assertThat(updates).extracting(UpdateSetRequest::getAddCount).containsExactly(1000, 1, 0, 0);
        assertThat(updates).allMatch(update -> update.getRemoveCount() <= 1000);
        assertThat(updates.stream()
                        .flatMap(update -> update.getRemoveList().stream())
                        .distinct())
                .hasSize(2001);
    }

    @Test
    void aSetThatMustKeepTheLimitsStaysOneWrite() {
        List<Sibling> held =
                IntStream.range(0, 1001).mapToObj(n -> item("old" + n, 50)).toList();

        assertThat(updates(List.of(item("new", 50)), held, false)).hasSize(1);
    }

    private static List<UpdateSetRequest> updates(List<Sibling> items, List<Sibling> present) {
        return updates(items, present, true);
    }

    private static List<UpdateSetRequest> updates(List<Sibling> items, List<Sibling> present, boolean allowsOversize) {
        GetResponse held = GetResponse.newBuilder().addAllSiblings(present).build();
        return new CopyWrites(bucket(TypeName.set), CopyWrites.LongLife.REFUSED, false, false, allowsOversize)
                .of(WORD, Comparison.living(items, NOW), held).stream()
                        .map(write -> write.getUpdateSet())
                        .toList();
    }

    private static Sibling item(String value, int seconds) {
        return living(seconds).toBuilder()
                .setValue(ByteString.copyFromUtf8(value))
                .build();
    }

    private static BulkBucket bucket(TypeName type) {
        return new BulkBucket(Topology.Bucket.newBuilder()
                .setName("passes")
                .setType(type.type())
                .build());
    }

    private static WriteOptions replacing(Sibling present) {
        GetResponse held =
                GetResponse.newBuilder().addSiblings(present).setContext(WORD).build();
        return new CopyWrites(bucket(TypeName.linearizable), CopyWrites.LongLife.REFUSED, false, false, true)
                .of(WORD, Map.of(WORD, ORIGINAL), held)
                .get(0)
                .getPut()
                .getOptions();
    }

    private static Sibling living(int seconds) {
        return Sibling.newBuilder()
                .setValue(WORD)
                .setExpireTime(Timestamp.newBuilder()
                        .setSeconds(NOW.getEpochSecond() + seconds)
                        .setNanos(250_000_000))
                .build();
    }
}
