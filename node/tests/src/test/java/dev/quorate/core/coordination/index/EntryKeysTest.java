package dev.quorate.core.coordination.index;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.RunLengths;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.Mode;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.replica.Keyspace;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketIndexes;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.ring.CurrentRing;
import dev.quorate.core.ring.FieldType;
import dev.quorate.core.ring.Index;
import dev.quorate.core.ring.IndexField;
import dev.quorate.core.ring.Member;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.SlotAllocator;
import dev.quorate.core.version.IndexEntry;
import dev.quorate.core.version.Sibling;
import dev.quorate.fields.JsonFieldReader;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The key and the record of an entry are a storage format. If a release computed other bytes, queries would miss the keys that are already indexed. */
class EntryKeysTest {
    private static final Bytes HASH_SEED = Bytes.utf8("0123456789abcdef");
    private static final int INDEX_ID = 0x7000_0000;
    private static final Key KEY = new Key(7, Bytes.utf8("17"));
    private static final String HASH_OF_KEY = "dd7c90e62e6979064cfee10243c61bbd";

    private static final IndexField CITY = new IndexField("/city", FieldType.TEXT);
    private static final IndexField AGE = new IndexField("/age", FieldType.NUMBER);
    private static final IndexField ICON = new IndexField("/icon", FieldType.BYTES);

    /** Each as its partition key, and its sort key in hexadecimal digits. */
    private static List<String> entries(List<IndexField> partition, List<IndexField> sort, String json) {
        Bucket bucket = new Bucket(
                        "users",
                        KEY.bucketId(),
                        1,
                        1,
                        1,
                        Bucket.BlindWrites.OVERWRITE_SEEN,
                        Mode.STRICT,
                        Mode.STRICT,
                        Bucket.Repair.ASYNC,
                        Bytes.EMPTY)
                .withType(BucketType.LINEARIZABLE, 0)
                .withIndexes(new BucketIndexes(List.of(new Index("any", partition, sort).unbuilt(INDEX_ID)), 0));
        Member member = new Member(new NodeId(1), 1, "dc", "rack", "host");
        CurrentRing ring = new CurrentRing(RingState.of(SlotAllocator.initial(List.of(member), 1, 0)));
        return new EntryKeys(
                        new Keyspace(List.of(bucket), HASH_SEED, ring), ring, new JsonFieldReader(), new RunLengths())
                .of(KEY, Sibling.Content.VALUE, Bytes.utf8(json)).keys().stream()
                        .map(entry -> entry.bytes().utf8().substring(0, 33)
                                + entry.bytes().hex().substring(66))
                        .toList();
    }

    @Test
    void theKeyOfAnEntryHasFixedBytes() {
        String json = "{\"city\":\"Oslo\",\"age\":19.99,\"icon\":\"AAH/\"}";

        assertThat(entries(List.of(CITY), List.of(), json))
                .containsExactly("d8cb95ebd4983736603fcafa8a1bf202/" + HASH_OF_KEY);
        assertThat(entries(List.of(CITY), List.of(AGE, ICON), json))
                .containsExactly("d8cb95ebd4983736603fcafa8a1bf202/b927c6" + "01010102ff00" + HASH_OF_KEY);
        assertThat(entries(List.of(CITY, AGE), List.of(), json))
                .containsExactly("6428821ee8c0fecf852a647be896969d/" + HASH_OF_KEY);
        assertThat(entries(List.of(), List.of(CITY), json))
                .containsExactly("1d8e991efbbd40ac3caac29c04371beb/4f736c6f00" + HASH_OF_KEY);
    }

    @Test
    void onlyTheFirstPartitionFieldMayBeAnArray() {
        String json = "{\"city\":[\"Oslo\",null,\"Bergen\",\"Oslo\"],\"age\":19.99}";

        assertThat(entries(List.of(CITY), List.of(), json))
                .containsExactly(
                        "d8cb95ebd4983736603fcafa8a1bf202/" + HASH_OF_KEY,
                        "63ab2b23fe17604805e125d1bae393d2/" + HASH_OF_KEY);
        assertThat(entries(List.of(AGE, CITY), List.of(), json)).isEmpty();
        assertThat(entries(List.of(AGE), List.of(CITY), json)).isEmpty();
        assertThat(entries(List.of(), List.of(CITY), json)).isEmpty();
        assertThat(entries(List.of(CITY), List.of(ICON), json)).isEmpty();
    }

    @Test
    void theRecordOfAnEntryHasFixedBytes() {
        assertThat(IndexEntry.live(1025, KEY.bytes()).encoded().hex())
                .isEqualTo("0100ffffffff07140180080001008108000000000000000000023137");
        assertThat(IndexEntry.deleted(1026).encoded().hex())
                .isEqualTo("0100ffffffff0714018108000100820800000000000000000100");
    }
}
