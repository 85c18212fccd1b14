package dev.quorate.integration.ring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonParser;
import dev.quorate.cli.local.ClusterFile;
import dev.quorate.cli.local.ProcessIdentity;
import dev.quorate.integration.load.Trial;
import dev.quorate.integration.process.PassingFailures;
import dev.quorate.proto.admin.v1.MemberStatus;
import dev.quorate.proto.admin.v1.MemberVerdict;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** The autoscaler with real nodes. {@code -Dautoscale.full=true} runs all tests; {@code -Dautoscale.slots} and {@code -Dautoscale.minutes} shorten them. */
@Timeout(value = 2, unit = TimeUnit.HOURS)
final class AutoscaleIT {
    private static final String FULL = "autoscale.full";
    private static final int SLOTS = Integer.getInteger("autoscale.slots", 1024);
    private static final Duration PERIOD = Duration.ofMinutes(Long.getLong("autoscale.minutes", 40));
    private static final Duration POLL = Duration.ofMillis(500);

    @TempDir
    private Path folder;

    @Test
    void aSecuredClusterGrowsAndShrinksAgain() throws Exception {
        try (ScaledFolder cluster = new ScaledFolder(folder, 8, "")) {
            cluster.up(
                    "--secure --autoscale --most 4 --join-after 1s --leave-after 2s --at-least 4 --for 1h --interval 500ms");
            cluster.succeeds("put hello world");
            cluster.awaitOwners(4);
            assertThat(cluster.kvctl("dev status").err()).contains("the autoscaler runs as process");
            ProcessIdentity added =
                    Objects.requireNonNull(cluster.machines().get(3).process());

            cluster.succeeds("autoscale set --at-least 0");
            await().pollInterval(POLL).until(() -> cluster.log().contains("does release n4: n4 has left"));
            assertThat(added.alive()).isFalse();
            assertThat(folder.resolve("dev/n4")).doesNotExist();
            assertThat(cluster.members(MemberStatus.MEMBER_STATUS_NORMAL)).containsExactly("n1", "n2", "n3");
            assertThat(cluster.succeeds("get hello --r 3")).contains("world");

            long autoscaler = JsonParser.parseString(
                            PassingFailures.statusOfAllNodes(() -> cluster.kvctl("dev status -o json"))
                                    .out())
                    .getAsJsonObject()
                    .get("autoscalerPid")
                    .getAsLong();
            cluster.succeeds("dev down");
            assertThat(ProcessIdentity.of(autoscaler)).isEmpty();
        }
    }

    @Test
    @EnabledIfSystemProperty(named = FULL, matches = "true")
    void twoControllersThatAreKilledAtRandomFollowAWave() throws Exception {
        System.out.println("repeat the choices with -Dseed=" + Trial.SEED);
        Random random = new Random(Trial.SEED);
        double seconds = PERIOD.toSeconds();
        try (ScaledFolder cluster = new ScaledFolder(folder, SLOTS, "")) {
            cluster.up("");
            cluster.succeeds("autoscale set --least 3 --most 6 --capacity 1000 --join-after 20s --leave-after "
                    + Math.max(20, PERIOD.toSeconds() / 20) + "s");
            List<Process> copies = new ArrayList<>(List.of(cluster.startController(), cluster.startController()));
            Instant end = Instant.now().plus(PERIOD);
            AtomicInteger most = new AtomicInteger();
            try (PacedLoad load = new PacedLoad(
                    cluster.seeds(),
                    "default",
                    time -> 330 - 270 * Math.cos(2 * Math.PI * Math.min(1, time / seconds)),
                    false)) {
                await().atMost(PERIOD.plusMinutes(20))
                        .pollInterval(Duration.ofSeconds(30))
                        .until(() -> {
                            int victim = random.nextInt(2);
                            copies.get(victim).destroyForcibly().waitFor();
                            copies.set(victim, cluster.startController());
                            most.accumulateAndGet(
                                    cluster.members(MemberStatus.MEMBER_STATUS_NORMAL)
                                            .size(),
                                    Math::max);
                            return Instant.now().isAfter(end)
                                    && cluster.machines().size() == 3;
                        });
                // Reading all writes back is demand too.
                copies.forEach(copy -> copy.destroyForcibly().onExit().join());
                load.judge();
            }
            assertThat(most).hasValue(6);
            assertThat(cluster.log().lines().filter(line -> line.contains(" does commit ")))
                    .hasSizeLessThanOrEqualTo(8);
            assertThat(cluster.members(MemberStatus.MEMBER_STATUS_NORMAL))
                    .isEqualTo(cluster.machines().stream()
                            .map(ClusterFile.Node::id)
                            .toList());
            assertThat(cluster.ring().getNextNodeNumber())
                    .as("no machine came for nothing")
                    .isEqualTo(7);
        }
    }

    @Test
    @EnabledIfSystemProperty(named = FULL, matches = "true")
    void aNodeThatEndsAfterItsAdmissionDoesNotHoldUpTheOthers() throws Exception {
        String endsOnceAdmitted =
                "case $PWD in */n4) (until grep -q 'this node is n4' kvnode.log; do sleep 0.05; done; kill -9 $$) & esac";
        try (ScaledFolder cluster = new ScaledFolder(folder, SLOTS, endsOnceAdmitted)) {
            cluster.up("--autoscale --most 6 --join-after 20s --at-least 6 --for 1h");
            System.out.println("n5 and n6 have their share after " + cluster.awaitOwners(5));
            assertThat(cluster.members(MemberStatus.MEMBER_STATUS_JOINING)).containsExactly("n4");
            assertThat(cluster.log()).contains("does commit join n5, join n6").doesNotContain("join n4");
        }
    }

    @Test
    @EnabledIfSystemProperty(named = FULL, matches = "true")
    void aMachineThatFailsIsOrderedAgainAndOneThatLosesItsPortGetsAnother() throws Exception {
        String failsOnceThenWaits = "case $PWD in */n4) mkdir ../../failed 2>/dev/null && echo 'no luck' && exit 1;"
                + " touch ../../waits; until [ -e ../../taken ]; do sleep 0.05; done; esac";
        try (ScaledFolder cluster = new ScaledFolder(folder, 8, failsOnceThenWaits)) {
            cluster.up("--autoscale --most 4 --join-after 1s --at-least 4 --for 1h --interval 1s");
            await().pollInterval(POLL).until(() -> Files.exists(folder.resolve("waits")));
            int port = cluster.machines().get(3).peerPort();
            try (java.net.ServerSocket taken = new java.net.ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                Files.createFile(folder.resolve("taken"));
                cluster.awaitOwners(4);
                assertThat(cluster.machines().get(3).peerPort()).isNotEqualTo(taken.getLocalPort());
            }
            assertThat(cluster.log()).contains("no luck", "does release n4: its node ended before it joined");
            assertThat(cluster.members(MemberStatus.MEMBER_STATUS_NORMAL)).containsExactly("n1", "n2", "n3", "n4");
        }
    }

    @Test
    @EnabledIfSystemProperty(named = FULL, matches = "true")
    void whileANodeIsDownNoneLeavesAndOthersJoinLater() throws Exception {
        try (ScaledFolder cluster = new ScaledFolder(folder, 16, "")) {
            cluster.up("--nodes 4 --autoscale --least 4 --most 6 --join-after 8s --leave-after 2s --interval 1s");
            cluster.succeeds("dev kill 2");
            Instant killed = Instant.now();
            await().pollInterval(POLL)
                    .until(() -> cluster.ring().getMembers(1).getVerdict() == MemberVerdict.MEMBER_VERDICT_DOWN);
            cluster.succeeds("autoscale set --least 3");
            await().during(Duration.ofSeconds(15))
                    .pollInterval(POLL)
                    .until(() -> !cluster.log().contains(" does "));
            System.out.print(cluster.succeeds("autoscale status"));

            cluster.succeeds("autoscale set --at-least 5 --for 1h");
            await().pollInterval(POLL).until(() -> cluster.machines().size() == 5);
            assertThat(Duration.between(killed, Instant.now()))
                    .as("five times join-after")
                    .isGreaterThan(Duration.ofSeconds(38));
            await().pollInterval(POLL)
                    .until(() -> cluster.ring().getMembersList().stream()
                            .anyMatch(member -> member.getId().equals("n5") && member.getSlots() > 0));
            assertThat(cluster.members(MemberStatus.MEMBER_STATUS_NORMAL)).hasSize(5);
        }
    }

    @Test
    @EnabledIfSystemProperty(named = FULL, matches = "true")
    void aHotKeyAddsNoNodeAndIsNamed() throws Exception {
        try (ScaledFolder cluster = new ScaledFolder(folder, SLOTS, "")) {

            cluster.up("--nodes 4 --autoscale --least 4 --most 6 --capacity 300 --join-after 5s --interval 1s");
            // One replica, so that a single node does the work of the key.
            cluster.succeeds("bucket create single --n 1 --r 1 --w 1");
            try (PacedLoad load = new PacedLoad(cluster.seeds(), "single", time -> 200, true)) {
                await().pollInterval(Duration.ofSeconds(5))
                        .until(() -> cluster.succeeds("autoscale status").contains("will not help"));
                await().during(Duration.ofSeconds(70))
                        .pollInterval(POLL)
                        .until(() -> cluster.machines().size() == 4);
                String status = cluster.succeeds("autoscale status");
                System.out.print(status);
                assertThat(status).containsPattern("n[1-4] does [0-9.]+ times");
                load.judge();
            }
        }
    }

    @Test
    @EnabledIfSystemProperty(named = FULL, matches = "true")
    void allNodesSayTheSameAndWithoutActNothingChanges() throws Exception {
        try (ScaledFolder cluster = new ScaledFolder(folder, 16, "")) {
            cluster.up("--secure");
            cluster.succeeds("autoscale set --most 6 --join-after 1s --at-least 5 --for 1h");
            await().pollInterval(POLL)
                    .untilAsserted(() -> assertThat(cluster.succeeds("autoscale run --machines local --once"))
                            .contains("would ask for 5 machines in rack1: 5 nodes are wanted, and there are 3"));
            assertThat(cluster.machines()).hasSize(3);
            await().pollInterval(POLL)
                    .untilAsserted(() -> assertThat(cluster.explanations()).hasSize(1));
            System.out.println(cluster.explanations());

            // As a user with a token, and with the machines of a program.
            Files.writeString(folder.resolve("token"), cluster.succeeds("user add scaler --admin"));
            cluster.script("machines", "if [ $1 = list ]; then echo '[]'; else echo \"$@\" >>\"$0.calls\"; fi");
            String run =
                    "autoscale run --machines command --program machines --once --ca dev/ca.crt -e " + cluster.seeds();
            await().pollInterval(POLL)
                    .until(() -> cluster.kvctl(run + " --token-file token").exitCode() == 0);
            assertThat(cluster.kvctl(run + " --act --token-file dev/token").out())
                    .contains("fails cannot look");
            assertThat(folder.resolve("machines.calls")).doesNotExist();
            cluster.succeeds(run + " --act --token-file token");
            assertThat(folder.resolve("machines.calls")).hasContent("total rack1 2");
        }
    }
}
