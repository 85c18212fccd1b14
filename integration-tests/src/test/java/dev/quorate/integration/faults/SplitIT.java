package dev.quorate.integration.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.load.Trial;
import dev.quorate.proto.admin.v1.Member;
import dev.quorate.proto.admin.v1.MemberVerdict;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Five nodes are cut into two groups, with sloppy reads and writes: each side continues with its own nodes.
 * {@code -Dseconds=60} keeps the cut for that long.
 */
@ExtendWith(NodeLogs.class)
@Timeout(value = 15, unit = TimeUnit.MINUTES)
final class SplitIT {
    private static final int CLIENTS = 10;
    private static final List<Integer> THREE = List.of(1, 2, 3);
    private static final List<Integer> TWO = List.of(4, 5);
    private static final Duration CUT = Duration.ofSeconds(Long.getLong("seconds", 0));

    private static final String SLOPPY = "buckets: [{name: default, id: 1, readMode: sloppy, writeMode: sloppy}]\n";

    @TempDir
    private Path folder;

    @Test
    void bothSidesServeRequestsAndKeepAllAcknowledgedWritesAfterTheCut() throws Exception {
        Cluster cluster = Cluster.prepare(
                folder,
                ClusterPlan.of(5, Trial.SEED)
                        .withPeersProxied()
                        .withSettings(Trial.PROMPT_HINTS)
                        .inThisJvm());
        Runnable sloppy =
                () -> cluster.administer("bucket", "set", "default", "--read-mode=sloppy", "--write-mode=sloppy");
        try (Trial trial = Trial.start("SplitIT", cluster, CLIENTS, sloppy)) {
            cutAndHeal(trial);
        }
    }

    /** The clients reach only the smaller side, although the ring names all five nodes. */
    @Test
    void clientsThatAreCutOffWithTheirSideContinueThere() throws Exception {
        ClusterPlan plan = ClusterPlan.plaintext(5, Trial.SEED)
                .withClientsBesideTheLastNode()
                .withSettings(SLOPPY + Trial.PROMPT_HINTS)
                .inThisJvm();
        try (Trial trial = Trial.start("SplitIT", Cluster.prepare(folder, plan), CLIENTS, List.of(TWO))) {
            cutAndHeal(trial);
        }
    }

    private static void cutAndHeal(Trial trial) throws InterruptedException {
        Cluster cluster = trial.cluster();

        trial.fault("n1 to n3 and n4, n5 cut off from each other");
        cluster.links().cut(THREE, TWO);
        trial.goOn(CUT);
        await("n1 has declared n4 down").pollInterval(Duration.ofMillis(250)).until(() -> {
            assertNoNodeIsDownWithOneAccuser(cluster);
            return cluster.node(1).cluster().getMembers(3).getVerdict() == MemberVerdict.MEMBER_VERDICT_DOWN;
        });
        assertNoNodeIsDownWithOneAccuser(cluster);
        trial.fault("healed");
        cluster.links().heal();
        cluster.awaitReady();

        trial.endLoad();
        trial.awaitEqual();
        trial.judge();
    }

    private static void assertNoNodeIsDownWithOneAccuser(Cluster cluster) {
        for (ClusterNode node : cluster.nodes()) {
            for (Member member : node.cluster().getMembersList()) {
                if (member.getVerdict() == MemberVerdict.MEMBER_VERDICT_DOWN) {
                    assertThat(member.getAccusersList())
                            .as("accusers, for %s, of %s, which is down", node.id(), member.getId())
                            .hasSizeGreaterThanOrEqualTo(2);
                }
            }
        }
    }
}
