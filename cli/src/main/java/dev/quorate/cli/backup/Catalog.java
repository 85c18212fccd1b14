package dev.quorate.cli.backup;

import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.connect.BucketChanges;
import dev.quorate.cli.connect.Endpoint;
import dev.quorate.cli.connect.Stubs;
import dev.quorate.cli.index.IndexSpec;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.proto.admin.v1.Bucket;
import dev.quorate.proto.admin.v1.BucketSettings;
import dev.quorate.proto.admin.v1.PutUserRequest;
import dev.quorate.proto.admin.v1.User;
import dev.quorate.proto.kv.v1.Topology;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The buckets and users of a cluster, as far as this user may see them.
 *
 * @param withheld why the administration port did not list them; null if it did
 * @param replicas of the ring; only the administration port leaves out those that are still being copied
 */
record Catalog(
        List<Bucket> buckets, List<User> users, @Nullable String withheld, long ringVersion, int replicas) {
    /** The user of requests without credentials. */
    static final String ANONYMOUS = "anonymous";

    static Catalog read(List<Endpoint> endpoints, Duration timeout) {
        try (AdminConnection admin = AdminConnection.of(endpoints, timeout)) {
            try {
                return new Catalog(
                        BucketChanges.listWithDictionaries(admin).stream()
                                .map(Catalog::withoutBuilds)
                                .toList(),
                        users(admin),
                        null,
                        admin.topology().getEpoch(),
                        admin.call(Stubs::getCluster).getReplicas());
            } catch (CommandFailure failure) {
                if (failure.exitCode() != ExitCode.DENIED && failure.exitCode() != ExitCode.CANNOT_CONNECT) {
                    throw failure;
                }
                List<Bucket> buckets = admin.topology().getBucketsList().stream()
                        .map(Catalog::outline)
                        .toList();
                return new Catalog(
                        buckets,
                        List.of(),
                        failure.text(),
                        admin.topology().getEpoch(),
                        admin.topology().getRowWidth());
            }
        }
    }

    /** A backup has no entries, so the ids and the progress of indexes would mean nothing in it. */
    private static Bucket withoutBuilds(Bucket bucket) {
        return bucket.toBuilder()
                .clearIndexes()
                .addAllIndexes(IndexSpec.definitions(bucket))
                .build();
    }

    private static Bucket outline(Topology.Bucket bucket) {
        return Bucket.newBuilder()
                .setName(bucket.getName())
                .setId(bucket.getId())
                .setN(bucket.getN())
                .setType(bucket.getType())
                .setSeparator(bucket.getSeparator())
                .setFirstVersion(bucket.getFirstVersion())
                .setSettings(BucketSettings.newBuilder().setR(bucket.getR()).setW(bucket.getW()))
                .build();
    }

    static List<User> users(AdminConnection admin) {
        return admin.call(Stubs::listUsers).getUsersList();
    }

    static User put(AdminConnection admin, User user) {
        return admin.change(stubs -> stubs.users()
                        .putUser(PutUserRequest.newBuilder().setUser(user).build()))
                .getUser();
    }
}
