package dev.quorate.cli.dev;

import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.connect.BucketChanges;
import dev.quorate.cli.local.ClusterFolder;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.proto.admin.v1.Bucket;
import dev.quorate.proto.kv.v1.BucketType;
import dev.quorate.proto.kv.v1.Topology;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The buckets of local clusters that run. Their configuration files have only those of the founding, including any that were dropped. */
final class RingBuckets {
    private static final Duration CONFIRMATION_PATIENCE = Duration.ofSeconds(30);

    private RingBuckets() {}

    static void require(Topology topology, List<String> names, ClusterFolder folder) {
        for (String name : names) {
            if (!has(topology, name)) {
                throw CommandFailure.precondition(
                        "the cluster in " + folder.root() + " runs, but has no bucket " + name,
                        "add it: kvctl bucket create " + name);
            }
        }
    }

    /**
     * Returns when all reachable nodes know the buckets.
     *
     * @param patience for the nodes of a new cluster, which refuse changes until they have met
     */
    static void create(Supplier<AdminConnection> connect, List<Bucket> buckets, Duration patience)
            throws InterruptedException {
        List<Bucket> created = new ArrayList<>();
        Retries.within(patience, () -> {
            try (AdminConnection admin = connect.get()) {
                while (created.size() < buckets.size()) {
                    created.add(BucketChanges.create(admin, buckets.get(created.size())));
                }
            }
        });
        try (AdminConnection admin = connect.get()) {
            for (Bucket bucket : created) {
                List<String> late = BucketChanges.awaitNodes(admin, bucket, CONFIRMATION_PATIENCE);
                if (!late.isEmpty()) {
                    throw new CommandFailure(
                            ExitCode.DEADLINE,
                            String.join(", ", late) + " did not confirm the bucket " + bucket.getName(),
                            "see 'kvctl dev status'");
                }
            }
        }
    }

    /** With the same ids, which linked clusters need. */
    static void createMissing(AdminConnection from, AdminConnection to, Consumer<String> progress) {
        for (Bucket bucket : toCopy(to.topology(), BucketChanges.listWithDictionaries(from), progress)) {
            BucketChanges.create(
                    to,
                    BucketChanges.fitted(
                            bucket, from.topology().getRowWidth(), to.topology().getRowWidth()));
            progress.accept("bucket " + bucket.getName() + " created, with id " + bucket.getId());
        }
    }

    /** The missing buckets that a link fills. An empty twin of a linearizable one would give names and leases away again. */
    static List<Bucket> toCopy(Topology own, List<Bucket> others, Consumer<String> messages) {
        List<Bucket> carried = new ArrayList<>();
        for (Bucket bucket : missing(own, others)) {
            if (bucket.getType() == BucketType.BUCKET_TYPE_LINEARIZABLE) {
                messages.accept(BucketChanges.noTwinOf(bucket.getName()));
            } else if (!bucket.getSettings().getLocal()) {
                carried.add(bucket);
            }
        }
        return carried;
    }

    static List<Bucket> missing(Topology topology, List<Bucket> wanted) {
        return wanted.stream()
                .filter(bucket -> !has(topology, bucket.getName()))
                .toList();
    }

    private static boolean has(Topology topology, String name) {
        return topology.getBucketsList().stream()
                .anyMatch(bucket -> bucket.getName().equals(name));
    }
}
