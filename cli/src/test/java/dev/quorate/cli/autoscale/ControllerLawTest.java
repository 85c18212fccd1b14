package dev.quorate.cli.autoscale;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.cli.machines.Inventory;
import dev.quorate.cli.machines.Machine;
import dev.quorate.cli.machines.Machines;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.proto.admin.v1.MemberStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Two controllers in virtual time. Each may be killed before any call, or stall there while the other one goes on; machines fail, and new nodes die. */
class ControllerLawTest {
    private static final String KEPT = "the machines that are kept";
    private static final Timing USUAL = new Timing(Duration.ofSeconds(10), Duration.ofMinutes(10));

    @Test
    @Tag("full")
    void noMachineWithDataIsReleasedAndTheClusterSettlesAtWhatIsWanted() {
        long first = Long.getLong("seed", 0);
        double factor = Double.parseDouble(System.getProperty("seeds.factor", "1"));
        for (long seed = first; seed < first + Integer.getInteger("seeds", (int) Math.ceil(12 * factor)); seed++) {
            try {
                new World(seed).run();
            } catch (AssertionError broken) {
                throw new AssertionError("repeat with -Dseed=" + seed + " -Dseeds=1", broken);
            }
        }
    }

    @Test
    void lostKeysAreNamedWhileSlotsWaitToMove() {
        World world = new World(0);
        world.faulty = false;
        world.cluster.lostKeys.add("n1 has lost keys");
        world.runFor(Duration.ofMinutes(1));
        assertThat(world.log).noneMatch(line -> line.contains("lost keys"));

        world.cluster.wanted.put("rack1", 4);
        world.runFor(Duration.ofMinutes(20));
        assertThat(world.log).anyMatch(line -> line.contains("n1 has lost keys"));
    }

    @Test
    void aMachineWithTheOnlyCopyOfWritesStaysUntilAnOperatorHasDecided() {
        World world = new World(0);
        world.faulty = false;
        ModelCluster.Node cutOff = world.cluster.add(world.make().host(), MemberStatus.MEMBER_STATUS_REMOVED);
        cutOff.hasUnreplicatedWrites = true;
        world.runFor(Duration.ofMinutes(20));
        cutOff.died = world.cluster.now;
        world.runFor(Duration.ofMinutes(20));
        assertThat(world.machines)
                .as("while it is cut off, and while it rescues")
                .hasSize(4);

        ModelCluster.Node returned = world.cluster.add(cutOff.host, MemberStatus.MEMBER_STATUS_JOINING);
        returned.hasRescuedWrites = true;
        world.runFor(Duration.ofMinutes(20));
        assertThat(world.machines).hasSize(4);
        assertThat(world.log.toString()).contains("m3 stays: n4 has acknowledged writes", "n5 has rescued writes");

        returned.hasRescuedWrites = false;
        world.runFor(Duration.ofMinutes(5));
        assertThat(world.machines).hasSize(3);
    }

    @Test
    void aMachineStaysWhileTheMembersObject() {
        World world = new World(0);
        world.faulty = false;
        Machine machine = world.make();
        world.cluster.add(machine.host(), MemberStatus.MEMBER_STATUS_REMOVED);
        world.cluster.objectionToRemovals = "n2 has not delivered its hints for n1";

        world.runFor(Duration.ofMinutes(20));
        assertThat(world.machines).as(KEPT).contains(machine);
        assertThat(world.log.toString()).contains("m3 stays: n2 has not delivered its hints for n1");
        assertThat(world.copies[0].metrics().page())
                .contains("quorate_controller_waits{reason=\"disk\",subject=\"m3\"} 1");

        world.cluster.objectionToRemovals = "";
        world.runFor(Duration.ofMinutes(5));
        assertThat(world.machines).doesNotContain(machine);
        assertThat(world.copies[0].metrics().page()).doesNotContain("quorate_controller_waits{");
    }

    @Test
    void byDefaultASilentMachineStaysUntilItAnswers() {
        World world = new World(0);
        world.faulty = false;
        world.timing = USUAL;
        ModelCluster.Node cutOff = world.cluster.add(world.make().host(), MemberStatus.MEMBER_STATUS_REMOVED);
        cutOff.answersController = false;

        world.runFor(Duration.ofMinutes(20));
        world.skip(Duration.ofDays(365));
        assertThat(world.machines).hasSize(4);
        assertThat(world.log.toString()).contains("m3 stays: n4 does not answer", "--release-silent-after");
        assertThat(world.copies[0].metrics().page()).contains("quorate_machines_kept 1");

        cutOff.answersController = true;
        world.runFor(Duration.ofMinutes(2));
        assertThat(world.machines).hasSize(3);
    }

    @Test
    void aSilentMachineStaysForTheGivenTimeAndAnotherTakesItsPlaceMeanwhile() {
        World world = new World(0);
        world.faulty = false;
        Machine silent = world.make();
        world.cluster.add(silent.host(), MemberStatus.MEMBER_STATUS_REMOVED).died = world.cluster.now;
        world.cluster.wanted.put("rack1", 4);

        world.runFor(Duration.ofMinutes(20));
        assertThat(world.cluster.count(MemberStatus.MEMBER_STATUS_NORMAL)).isEqualTo(4);
        world.skip(Duration.ofHours(23));
        assertThat(world.machines).hasSize(5).contains(silent);
        assertThat(world.log.toString()).contains("m3 stays: n4 does not answer", "released at 2030-01-02T00:");

        world.skip(Duration.ofHours(1));
        assertThat(world.machines).hasSize(4).doesNotContain(silent);
    }

    @Test
    void aMachineThatReturnsAndDiesBeforeItsJoinStaysToo() {
        World world = new World(0);
        world.faulty = false;
        String host = world.make().host();
        world.cluster.add(host, MemberStatus.MEMBER_STATUS_REMOVED);
        world.cluster.add(host, MemberStatus.MEMBER_STATUS_JOINING).died = world.cluster.now;

        world.runFor(Duration.ofMinutes(20));

        assertThat(world.machines).hasSize(4);
        assertThat(world.log.toString()).contains("m3 stays: n5 does not answer");
    }

    @Test
    void aReplacedNodeWhoseProcessHasEndedKeepsItsDisk() {
        World world = new World(0);
        world.faulty = false;
        Machine ended = new Machine("ended", "ended", "rack1", world.cluster.now, true);
        world.machines.add(ended);
        world.cluster.add(ended.host(), MemberStatus.MEMBER_STATUS_REMOVED).died = world.cluster.now;

        world.runFor(Duration.ofMinutes(20));
        assertThat(world.machines).as(KEPT).contains(ended);
        assertThat(world.log.toString()).contains("kvctl dev start ended", "kvctl dev remove ended --dead");

        world.skip(Duration.ofDays(1));
        assertThat(world.machines).hasSize(3);
    }

    @Test
    void aMachineThatReturnsAndDiesSeveralTimesStaysToo() {
        World world = new World(0);
        world.faulty = false;
        Machine machine = world.make();
        world.cluster.add(machine.host(), MemberStatus.MEMBER_STATUS_REMOVED);
        world.cluster.add(machine.host(), MemberStatus.MEMBER_STATUS_LEFT);
        world.cluster.add(machine.host(), MemberStatus.MEMBER_STATUS_JOINING).died = world.cluster.now;

        world.runFor(Duration.ofMinutes(20));

        assertThat(world.machines).as(KEPT).contains(machine);
    }

    @Test
    void aMachineThatWasMissingFromTheListIsNotTakenForAFailedOrder() {
        World world = new World(0);
        world.faulty = false;
        Machine old = new Machine("old", "old", "rack1", world.cluster.now, false);
        Machine undated = new Machine("undated", "undated", "rack1", null, false);
        for (String host : List.of("old", "undated", "reused")) {
            world.cluster.add(host, MemberStatus.MEMBER_STATUS_REMOVED).died = world.cluster.now;
        }
        world.runFor(Duration.ofMinutes(20));

        Machine ordered = new Machine("ordered", "reused", "rack1", world.cluster.now, false);
        world.machines.addAll(List.of(old, undated, ordered));
        world.runFor(Duration.ofMinutes(20));

        assertThat(world.machines).as(KEPT).contains(old, undated).doesNotContain(ordered);
    }

    @Test
    void aMachineWhoseHostNoLongerMatchesIsNotTakenForAFailedOrder() {
        World world = new World(0);
        world.faulty = false;
        world.runFor(Duration.ofMinutes(1));
        Machine first = world.machines.get(0);
        Machine renamed = new Machine(first.name(), "renamed", first.rack(), first.since(), false);
        world.machines.set(0, renamed);
        world.cluster.nodes.get(0).status = MemberStatus.MEMBER_STATUS_REMOVED;
        world.cluster.add(world.make().host(), MemberStatus.MEMBER_STATUS_NORMAL);

        world.runFor(Duration.ofMinutes(20));
        world.copies[0] = null; // It starts again, without its memory.
        world.runFor(Duration.ofMinutes(20));

        assertThat(world.machines).as(KEPT).contains(renamed);
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void aMachineThatReturnsToTheListWithAnotherHostStays(boolean dated, boolean controllerRestarts) {
        World world = new World(0);
        world.faulty = false;
        world.runFor(Duration.ofMinutes(1));
        Machine first = world.machines.remove(0);
        world.cluster.nodes.get(0).status = MemberStatus.MEMBER_STATUS_REMOVED;
        world.cluster.add(world.make().host(), MemberStatus.MEMBER_STATUS_NORMAL);
        if (controllerRestarts) {
            world.copies[0] = null;
        }
        world.runFor(Duration.ofMinutes(20));

        Machine renamed = new Machine(first.name(), "renamed", first.rack(), dated ? first.since() : null, false);
        world.machines.add(renamed);
        world.runFor(Duration.ofMinutes(20));

        assertThat(world.machines).as(KEPT).contains(renamed);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMachineThatMayHoldAnUnlistedMemberStays(boolean diesWithTheControllers) {
        World world = new World(0);
        world.faulty = false;
        world.runFor(Duration.ofMinutes(5));
        Machine first = world.machines.remove(0);
        if (diesWithTheControllers) {
            world.cluster.nodes.get(0).died = world.cluster.now;
            world.copies[0] = null;
            world.copies[1] = null;
        }
        world.runFor(Duration.ofMinutes(5));

        Machine renamed = new Machine(first.name(), "renamed", first.rack(), null, false);
        world.machines.add(renamed);
        world.runFor(Duration.ofMinutes(20));

        assertThat(world.machines).as(KEPT).contains(renamed);
    }

    @Test
    @WithMistakes
    void eachEarlyReleaseIsCaught() {
        Map.<String, Runnable>of(
                        "AN_ENDED_NODE_IS_RELEASED",
                        this::aReplacedNodeWhoseProcessHasEndedKeepsItsDisk,
                        "THE_CLUSTER_IS_NOT_ASKED",
                        this::aMachineStaysWhileTheMembersObject,
                        "ONLY_THE_LAST_MEMBER_COUNTS",
                        this::aMachineThatReturnsAndDiesSeveralTimesStaysToo,
                        "ONLY_THE_HOST_TELLS",
                        this::aMachineWhoseHostNoLongerMatchesIsNotTakenForAFailedOrder,
                        "THE_AGE_OF_A_MACHINE_IS_IGNORED",
                        () -> aMachineThatReturnsToTheListWithAnotherHostStays(false, true),
                        "AN_UNLISTED_MACHINE_IS_FORGOTTEN",
                        () -> aMachineThatMayHoldAnUnlistedMemberStays(false),
                        "A_SILENT_MEMBER_IS_ELSEWHERE",
                        () -> aMachineThatMayHoldAnUnlistedMemberStays(true),
                        "NEWLY_LISTED_MEANS_NEW",
                        this::aMachineThatWasMissingFromTheListIsNotTakenForAFailedOrder)
                .forEach((mistake, test) -> Planted.during(
                        mistake, () -> assertThatThrownBy(test::run).hasMessageContaining(KEPT)));
    }

    @Test
    void aNodeLeavesOnlyAfterItHasSaidThatItHasNoRescuedWrites() {
        World world = new World(0);
        world.faulty = false;
        ModelCluster.Node surplus = world.cluster.add(world.make().host(), MemberStatus.MEMBER_STATUS_NORMAL);
        surplus.answersController = false;
        world.cluster.wanted.put("rack1", 3);
        world.runFor(Duration.ofMinutes(5));
        assertThat(world.cluster.commits).isEmpty();
        assertThat(world.log.toString()).contains("may have rescued writes");

        surplus.answersController = true;
        world.runFor(Duration.ofMinutes(5));
        assertThat(world.machines).hasSize(3);
    }

    private static final class Killed extends Error {}

    private static final class World implements Machines {
        private final Random random;
        private final ModelCluster cluster = new ModelCluster();
        private final List<Machine> machines = new ArrayList<>();
        private final Map<String, Instant> bootsAt = new TreeMap<>();
        private final ModelAutoscaler[] copies = new ModelAutoscaler[2];
        private final List<String> log = new ArrayList<>();
        private Timing timing = new Timing(USUAL.interval(), USUAL.patience(), Duration.ofDays(1));
        private boolean faulty = true;
        private boolean stalled;
        private int running;
        private int made;

        World(long seed) {
            random = new Random(seed);
            for (int i = 0; i < 3; i++) {
                cluster.add(make().host(), MemberStatus.MEMBER_STATUS_NORMAL);
            }
            cluster.onCall = this::disturb;
        }

        private Machine make() {
            Machine machine = new Machine("m" + made, "m" + made++, "rack1", cluster.now, false);
            machines.add(machine);
            return machine;
        }

        void run() {
            for (int phase = 0; phase < 8; phase++) {
                cluster.wanted.put("rack1", 3 + random.nextInt(6));
                runFor(Duration.ofSeconds(20 + random.nextInt(900)));
            }
            faulty = false;
            // Longer than the pause after failures.
            runFor(Duration.ofMinutes(100));
            int wanted = cluster.wanted.get("rack1");
            assertThat(cluster.count(MemberStatus.MEMBER_STATUS_NORMAL))
                    .as("%s", log)
                    .isEqualTo(wanted);
            assertThat(machines)
                    .as("%s", log)
                    .hasSize(wanted + (int) cluster.count(MemberStatus.MEMBER_STATUS_REMOVED));
            skip(Duration.ofDays(1));
            assertThat(machines).as("%s", log).hasSize(wanted);
            assertThat(log).noneMatch(line -> line.contains("Exception"));
            int commits = cluster.commits.size();
            runFor(Duration.ofMinutes(15));
            assertThat(cluster.commits).hasSize(commits);
        }

        private void skip(Duration time) {
            cluster.now = cluster.now.plus(time);
            runFor(Duration.ofMinutes(2));
        }

        private void runFor(Duration time) {
            Instant end = cluster.now.plus(time);
            while (cluster.now.isBefore(end)) {
                pass(faulty ? 5 : 20);
                step(random.nextInt(2));
            }
        }

        private void step(int copy) {
            if (copies[copy] == null) {
                copies[copy] = ModelAutoscaler.start(
                        cluster, this, timing, true, event -> log.add(cluster.now + " " + event.text() + "\n"));
            }
            running = copy;
            try {
                copies[copy].step();
            } catch (Killed killed) {
                copies[copy] = null;
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
            assertThat(cluster.count(MemberStatus.MEMBER_STATUS_NORMAL)).isBetween(3L, 8L);
        }

        private void pass(int seconds) {
            for (int second = 0; second < seconds; second++) {
                cluster.tick();
                for (String host : List.copyOf(bootsAt.keySet())) {
                    if (bootsAt.remove(host, cluster.now)) {
                        cluster.add(host, MemberStatus.MEMBER_STATUS_JOINING);
                    }
                }
                for (ModelCluster.Node node : cluster.nodes) {
                    // Others that die are left to the operator.
                    boolean isNew = node.is(MemberStatus.MEMBER_STATUS_JOINING)
                            || node.is(MemberStatus.MEMBER_STATUS_NORMAL) && node.slots < 50;
                    if (faulty && isNew && node.died == null && random.nextInt(400) == 0) {
                        node.died = cluster.now;
                    }
                }
            }
        }

        private void fail() {
            int dice = faulty ? random.nextInt(100) : 100;
            if (dice < 3) {
                throw new Killed();
            }
            if (dice < 6) {
                throw new CommandFailure(ExitCode.UNAVAILABLE, "refused", null);
            }
        }

        private void disturb() {
            fail();
            if (faulty && !stalled && random.nextInt(16) == 0) {
                int self = running;
                stalled = true;
                for (int steps = random.nextInt(8); steps >= 0; steps--) {
                    step(1 - self);
                    pass(10);
                }
                stalled = false;
                running = self;
            }
        }

        @Override
        public Inventory list() {
            disturb();
            return new Inventory(machines);
        }

        @Override
        public void total(String rack, int total) {
            disturb();
            while (machines.size() < total) {
                Machine machine = make();
                if (!faulty || random.nextInt(5) > 0) {
                    // Some just when the controller gives them up.
                    int seconds = faulty && random.nextInt(4) == 0 ? 600 + random.nextInt(20) : 5 + random.nextInt(120);
                    bootsAt.put(machine.host(), cluster.now.plusSeconds(seconds));
                }
                disturb();
            }
        }

        @Override
        public void release(Machine machine) {
            // No stall: only a provider could close the gap between the last check and its own work.
            fail();
            assertThat(cluster.nodes)
                    .as("%s", log)
                    .noneMatch(node -> node.host.equals(machine.host()) && node.isActive());
            machines.remove(machine);
            bootsAt.remove(machine.host());
        }
    }
}
