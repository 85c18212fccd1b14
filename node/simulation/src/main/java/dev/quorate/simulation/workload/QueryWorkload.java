package dev.quorate.simulation.workload;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.GroupedKey;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.Mode;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketType;
import dev.quorate.simulation.check.Violation;
import dev.quorate.simulation.world.ClusterSpec;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * At each step, a client changes a key of a group, or a {@link QueryingClient} pages through that group. There is one group for each of these types. The
 * plan needs a grouping, and its clusters anti-entropy.
 *
 * @param repair of the bucket of siblings
 * @param longKeys whether most sort keys have over 480 bytes, which needs the latest level
 */
public record QueryWorkload(List<BucketType> types, Bucket.Repair repair, boolean longKeys, List<Moment> steps)
        implements Workload<Moment> {
    private static final String PREFIX = "queried-";
    private static final int KEYS = 6;

    /** Above the numbers of the default bucket's clients. */
    private static final int CLIENT = 21;

    private static final Duration PATIENCE_AT_REST = Duration.ofSeconds(10);

    @Override
    public QueryWorkload withSteps(List<Moment> fewer) {
        return new QueryWorkload(types, repair, longKeys, fewer);
    }

    @Override
    public List<Bucket> buckets(ClusterSpec cluster, int firstId) {
        List<Bucket> buckets = new ArrayList<>();
        for (BucketType type : types) {
            Mode writes = type == BucketType.LINEARIZABLE
                    ? Mode.STRICT
                    : cluster.setup().writeMode();
            buckets.add(new MajorityBucket(PREFIX + type.text())
                    .with(
                            firstId + buckets.size(),
                            cluster.firstReplicas().ring(),
                            writes,
                            type == BucketType.SIBLINGS ? repair : Bucket.Repair.ASYNC)
                    .withType(type, 0)
                    .withNewShareGroup(bound -> cluster.number()));
        }
        return buckets;
    }

    @Override
    public Clients start(Stage stage) {
        return new GroupClients(stage, longKeys, steps);
    }

    /** The clients of all groups in one run. */
    private static final class GroupClients implements Clients {
        /** A group, and the clusters in which it is used. */
        private record UsedGroup(QueryingClient client, List<SimCluster> clusters) {}

        private final Stage stage;
        private final boolean longKeys;
        private final SimRandom random;
        private final ClientChannel channel;
        private final List<UsedGroup> groups = new ArrayList<>();

        GroupClients(Stage stage, boolean longKeys, List<Moment> steps) {
            this.longKeys = longKeys;
            this.stage = stage;
            this.random = stage.world().random("queries", 0);
            this.channel = new ClientChannel(stage.fleet(), CLIENT);
            for (Bucket bucket : stage.fleet().first().settings().buckets()) {
                if (bucket.name().startsWith(PREFIX)) {
                    groups.add(groupIn(bucket));
                }
            }
            stage.schedule(steps, this::step);
        }

        private UsedGroup groupIn(Bucket bucket) {
            String group = "group" + random.nextInt(100) + bucket.separator().utf8();
            List<QueriedKey> keys = new ArrayList<>();
            for (int number = 0; number < KEYS; number++) {
                String name = group + sortKey(number, Key.MAX_LENGTH - group.length());
                keys.add(
                        switch (bucket.type()) {
                            case SIBLINGS -> new QueriedSiblings(stage, random, bucket, name);
                            case LINEARIZABLE -> new QueriedRegister(stage, random, channel, bucket, name);
                            case LATEST, COUNTER, SET -> new MergingClients(stage, random, channel, bucket, name);
                        });
            }
            // Only the histories of the merging types span linked clusters.
            boolean roams = keys.get(0) instanceof MergingClients;
            return new UsedGroup(
                    new QueryingClient(stage, random, bucket, Bytes.utf8(group), keys),
                    roams ? stage.fleet().clusters() : List.of(stage.fleet().first()));
        }

        /** They ascend, from the empty one on. Of the long ones, all but the last share their first 480 bytes. */
        private String sortKey(int number, int maxLength) {
            if (number == 0 || !longKeys) {
                return number == 0 ? "" : "k" + number;
            }
            String head = (number == KEYS - 1 ? "l" : "k").repeat(GroupedKey.MAX_SHORT_SORT_KEY_LENGTH);
            return number == 1
                    ? head
                    : head + String.valueOf(number).repeat(number == 3 ? maxLength - head.length() : 1);
        }

        private void step() {
            UsedGroup group = random.pick(groups);
            SimCluster cluster = random.pick(group.clusters);
            if (random.chance(0.6)) {
                random.pick(group.client.keys()).act(cluster);
            }
            if (random.chance(0.5)) {
                group.client.query(cluster);
            }
        }

        @Override
        public void probe() {
            groups.forEach(group -> group.clusters.forEach(group.client::queryAtRest));
            stage.world()
                    .passWhile(
                            () -> groups.stream().allMatch(group -> group.client.hasFinishedAtRest())
                                    ? Optional.empty()
                                    : Optional.of("a query does not reach its end after healing"),
                            Duration.ofMillis(100).toNanos(),
                            PATIENCE_AT_REST.toNanos())
                    .ifPresent(text -> stage.findings().violated(Violation.AVAILABILITY, "", text));
            groups.forEach(group -> group.client.keys().forEach(QueriedKey::finish));
        }
    }
}
