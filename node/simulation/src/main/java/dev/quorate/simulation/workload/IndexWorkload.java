package dev.quorate.simulation.workload;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Mode;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketCatalog;
import dev.quorate.core.ring.BucketIndexes;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.ring.FieldType;
import dev.quorate.core.ring.Index;
import dev.quorate.core.ring.IndexField;
import dev.quorate.simulation.world.ClusterSpec;
import java.util.List;

/**
 * At each step, a few {@link IndexClients} write the JSON values of a linearizable bucket, or query its indexes. Only the first cluster has clients, but
 * linked ones have the same bucket.
 *
 * @param changeShare of the steps, in which an operator also creates, rebuilds or drops an index
 * @param calm whether the plan has no faults. No client queries then, so the writes and collection alone must leave the right entries
 */
public record IndexWorkload(double changeShare, boolean calm, List<Moment> steps) implements Workload<Moment> {
    static final String BUCKET = "documents";

    private static final List<IndexField> RANK = List.of(new IndexField("/rank", FieldType.NUMBER));

    static final Index BY_TAG = new Index("by-tag", List.of(new IndexField("/tags", FieldType.TEXT)), RANK);
    static final Index BY_RANK = new Index("by-rank", List.of(), RANK);

    @Override
    public IndexWorkload withSteps(List<Moment> fewer) {
        return new IndexWorkload(changeShare, calm, fewer);
    }

    /** Below the level of indexes, the operator has to create the first one too. */
    @Override
    public List<Bucket> buckets(ClusterSpec cluster, int firstId) {
        Bucket bucket = new MajorityBucket(BUCKET, Bytes.utf8("mirror"), 0)
                .with(firstId, cluster.firstReplicas().ring(), Mode.STRICT)
                .withType(BucketType.LINEARIZABLE, 0);
        Index ready = BY_TAG.unbuilt(BucketCatalog.NONE.nextIndexId(0, 0)).withProgress(null, 0);
        return List.of(
                cluster.deployment().level() < Feature.INDEXES.level()
                        ? bucket
                        : bucket.withIndexes(new BucketIndexes(List.of(ready), 0)));
    }

    @Override
    public Clients start(Stage stage) {
        IndexClients clients = new IndexClients(stage, this, List.of());
        stage.schedule(steps, clients::step);
        return clients;
    }
}
