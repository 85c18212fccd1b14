package dev.quorate.server.app;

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
import java.util.List;
import org.junit.jupiter.api.Test;

class RingLogTest {
    private static BucketCatalog with(Index... indexes) {
        Bucket users = new Bucket(
                        "users",
                        1000,
                        3,
                        2,
                        2,
                        Bucket.BlindWrites.OVERWRITE_SEEN,
                        Mode.STRICT,
                        Mode.STRICT,
                        Bucket.Repair.ASYNC,
                        Bytes.EMPTY)
                .withType(BucketType.LINEARIZABLE, 0);
        return new BucketCatalog(List.of(users.withIndexes(new BucketIndexes(List.of(indexes), 0))), List.of());
    }

    @Test
    void namesEachStageOfAnIndexButNotItsProgress() {
        Index created = new Index("by-city", List.of(new IndexField("/city", FieldType.TEXT)), List.of()).unbuilt(70);
        Index half = created.withProgress(new KeyHash(Long.MAX_VALUE, 0), 1);
        Index ready = created.withProgress(null, 2);
        String name = "index by-city of bucket users ";

        assertThat(RingLog.indexChanges(with(), with(created)))
                .containsExactly(name + "was created, with the partition fields [/city:text] and the sort fields []");
        assertThat(RingLog.indexChanges(with(created), with(half))).isEmpty();
        assertThat(RingLog.indexChanges(with(half), with(ready)))
                .containsExactly(name + "is ready; its build has skipped 2 keys");
        assertThat(RingLog.indexChanges(with(ready), with(ready))).isEmpty();
        assertThat(RingLog.indexChanges(with(ready), with(ready.unbuilt(71))))
                .containsExactly(name + "is being rebuilt, and answers no query until it is ready");
        assertThat(RingLog.indexChanges(with(ready), BucketCatalog.NONE)).containsExactly(name + "was dropped");
    }
}
