package dev.quorate.server.grpc.join;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.Mode;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketCatalog;
import dev.quorate.core.ring.BucketIndexes;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.ring.FieldType;
import dev.quorate.core.ring.Index;
import dev.quorate.core.ring.IndexField;
import dev.quorate.core.ring.RingVersion;
import java.util.List;
import org.junit.jupiter.api.Test;

class NewCharterTest {
    private static final Index BY_CITY =
            new Index("by-city", List.of(new IndexField("/city", FieldType.TEXT)), List.of());

    private static Bucket indexed(String name, int id, Index index) {
        return new Bucket(
                        name,
                        id,
                        3,
                        2,
                        2,
                        Bucket.BlindWrites.OVERWRITE_SEEN,
                        Mode.STRICT,
                        Mode.STRICT,
                        Bucket.Repair.ASYNC,
                        Bytes.EMPTY)
                .withType(BucketType.LINEARIZABLE, 0)
                .withIndexes(new BucketIndexes(List.of(index), 900));
    }

    @Test
    void twinsTakeOnlyTheDefinitionsOfIndexes() {
        Bucket building = indexed("users", 1000, BY_CITY.unbuilt(70).withProgress(new KeyHash(5, 0), 12));
        Bucket ready = indexed("shops", 1001, BY_CITY.unbuilt(71).withProgress(null, 3));

        BucketCatalog twins = NewCharter.emptyTwins(List.of(building, ready), List.of(), new RingVersion(0, 1));

        int firstId = BucketCatalog.NONE.nextIndexId(0, 0);
        assertThat(twins.buckets())
                .map(Bucket::indexes)
                .containsExactly(
                        new BucketIndexes(List.of(BY_CITY.unbuilt(firstId).withProgress(null, 0)), 0),
                        new BucketIndexes(List.of(BY_CITY.unbuilt(firstId + 1).withProgress(null, 0)), 0));
    }
}
