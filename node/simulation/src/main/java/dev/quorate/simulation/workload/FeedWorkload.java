package dev.quorate.simulation.workload;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Mode;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketType;
import dev.quorate.simulation.world.ClusterSpec;
import java.util.ArrayList;
import java.util.List;

/**
 * At each step, a client changes a key in any cluster. For each bucket, a {@link FeedConsumer} keeps a copy from the feed of the first cluster.
 *
 * @param types one for each bucket
 * @param longestLife whether the last bucket has one, if its type allows it
 */
public record FeedWorkload(
        List<BucketType> types, boolean longestLife, FeedSchedule schedule, int retentionSeconds, List<Moment> steps)
        implements Workload<Moment> {
    static final String PREFIX = "watched-";
    static final int LONGEST_LIFE_SECONDS = 3;

    /** When the feeds and their consumers run. */
    public enum FeedSchedule {
        AWAKE,
        /** The consumers take their cursors, and read nothing until the cluster is healed. */
        ASLEEP,
        /** The feeds are turned on during the faults. */
        LATE_FEED
    }

    @Override
    public FeedWorkload withSteps(List<Moment> fewer) {
        return new FeedWorkload(types, longestLife, schedule, retentionSeconds, fewer);
    }

    @Override
    public List<Bucket> buckets(ClusterSpec cluster, int firstId) {
        List<Bucket> buckets = new ArrayList<>();
        for (BucketType type : types) {
            boolean linearizable = type == BucketType.LINEARIZABLE;
            int life = longestLife && !linearizable && buckets.size() == types.size() - 1 ? LONGEST_LIFE_SECONDS : 0;
            buckets.add(new MajorityBucket(PREFIX + type.text() + buckets.size(), Bytes.EMPTY, life)
                    .with(
                            firstId + buckets.size(),
                            cluster.firstReplicas().ring(),
                            linearizable ? Mode.STRICT : cluster.setup().writeMode())
                    .withType(type, 0));
        }
        return buckets;
    }

    @Override
    public Clients start(Stage stage) {
        FeedClients clients = new FeedClients(stage, this);
        clients.start();
        return clients;
    }
}
