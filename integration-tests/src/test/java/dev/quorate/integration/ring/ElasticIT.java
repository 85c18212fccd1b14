package dev.quorate.integration.ring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.cluster.Changes;
import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.Filling;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.cluster.Replicas;
import dev.quorate.integration.load.Load;
import dev.quorate.integration.load.Starvation;
import dev.quorate.integration.load.Trial;
import dev.quorate.proto.admin.v1.MemberStatus;
import dev.quorate.proto.admin.v1.StagedChange;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.ReadOptions;
import dev.quorate.testing.Patience;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Nodes join, leave, are replaced and get other weights while clients work. Larger: {@code -Dkeys=1000000 -Dslots=1024
 * -Dclients=64}; {@code -Dtimeout=5} gives requests less time.
 */
@ExtendWith(NodeLogs.class)
@Timeout(value = 60, unit = TimeUnit.MINUTES)
final class ElasticIT {
    private static final int KEYS = Integer.getInteger("keys", 1_000);
    private static final int SLOTS = Integer.getInteger("slots", 64);
    private static final int CLIENTS = Integer.getInteger("clients", 12);
    private static final int MOST_KEYS_READ = 20_000;
    private static final String VALUE = "v".repeat(100);

    private static final Duration PATIENCE = Patience.LIMIT.multipliedBy(3).plusMillis(KEYS);

    @TempDir
    private Path folder;

    @Test
    void clientsAreServedWhileNodesJoinLeaveDieAndGetOtherWeights() throws Exception {
        ClusterPlan plan = ClusterPlan.of(3, Trial.SEED)
                .withSlots(SLOTS)
                .withSettings("transfer: {purgeDelay: 1s}\n" + Trial.PROMPT_HINTS)
                .inThisJvmExcept(5);
        Cluster cluster = Cluster.prepare(folder, plan);
        List<String> filled = new ArrayList<>();
        Runnable filling = () -> filled.addAll(Filling.write("ElasticIT", cluster, KEYS, VALUE));
        try (Trial trial = Trial.start("ElasticIT", cluster, CLIENTS, filling)) {

            trial.phase("n4, n5, n6 start");
            for (int i = 0; i < 3; i++) {
                cluster.join(1);
            }
            trial.phase("n4, n5, n6 get their share");
            make(trial, "three joined", List.of());

            trial.phase("n2, n3 leave");
            List<ClusterNode> leaving = List.of(cluster.node(2), cluster.node(3));
            make(trial, "two left", leaving.stream().map(Changes::leave).toList());
            trial.phase("n2, n3 stop");
            for (ClusterNode left : leaving) {
                assertThat(statusOf(cluster, left)).isEqualTo(MemberStatus.MEMBER_STATUS_LEFT);
                assertThat(left.stop()).as("exit code of %s", left.id()).isZero();
                cluster.forget(left);
            }

            ClusterNode dead = cluster.node(5);
            trial.fault("n5 killed");
            dead.kill();
            trial.phase("n7 starts");
            ClusterNode fresh = cluster.join(1);
            trial.phase("n7 replaces n5");
            make(trial, "one replaced", List.of(Changes.replace(dead, fresh)));
            assertThat(statusOf(cluster, dead)).isEqualTo(MemberStatus.MEMBER_STATUS_REMOVED);
            cluster.forget(dead);

            trial.phase("n6 weighs twice as much");
            make(trial, "one re-weighted", List.of(Changes.weight(cluster.node(6), 2)));

            trial.endLoad();

            trial.awaitEqual(PATIENCE);
            trial.judge();
            allThere(cluster, filled.subList(0, Math.min(filled.size(), MOST_KEYS_READ)), VALUE);
        }
    }

    private static void make(Trial trial, String what, List<StagedChange> changes) {
        trial.load().atFullSpeed(() -> new Changes("ElasticIT", trial.cluster()).make(what, PATIENCE, changes));
    }

    private static MemberStatus statusOf(Cluster cluster, ClusterNode node) {
        return cluster.node(1).cluster().getMembersList().stream()
                .filter(member -> member.getId().equals(node.id()))
                .findFirst()
                .orElseThrow()
                .getStatus();
    }

    /** Checks every owner, and a read of all replicas. */
    private static void allThere(Cluster cluster, List<String> keys, String value) {
        Duration equal = Replicas.awaitEqual(cluster.node(1), keys, PATIENCE);
        System.out.printf("ElasticIT: owners of %d other keys found equal in %d ms%n", keys.size(), equal.toMillis());
        try (QuorateClient client = cluster.client()) {
            Bucket<String> bucket = client.bucket("default", Codec.utf8());
            ReadOptions all = ReadOptions.DEFAULT.withR(Load.REPLICAS);
            Starvation.outlastEach(
                    keys,
                    key -> bucket.getAsync(Codec.utf8().encode(key), all)
                            .thenAccept(
                                    found -> assertThat(found.value()).as(key).isEqualTo(value)));
        }
    }
}
