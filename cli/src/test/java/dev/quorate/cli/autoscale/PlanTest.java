package dev.quorate.cli.autoscale;

import static dev.quorate.proto.admin.v1.MemberStatus.MEMBER_STATUS_DRAINING;
import static dev.quorate.proto.admin.v1.MemberStatus.MEMBER_STATUS_JOINING;
import static dev.quorate.proto.admin.v1.MemberStatus.MEMBER_STATUS_LEFT;
import static dev.quorate.proto.admin.v1.MemberStatus.MEMBER_STATUS_NORMAL;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.cli.machines.Inventory;
import dev.quorate.cli.machines.Machine;
import dev.quorate.cli.reconcile.Action;
import dev.quorate.proto.admin.v1.GetClusterResponse;
import dev.quorate.proto.admin.v1.GetPlanResponse;
import dev.quorate.proto.admin.v1.HoldReason;
import dev.quorate.proto.admin.v1.MemberStatus;
import dev.quorate.proto.admin.v1.StagedChange;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a controller that has just started does with what it sees. */
class PlanTest {
    private static final Timing TIMING = new Timing(Duration.ofSeconds(10), Duration.ofMinutes(10));

    private final ModelCluster cluster = new ModelCluster();
    private final List<Machine> machines = new ArrayList<>();
    private Map<String, String> series = Map.of();
    private List<String> unschedulable = List.of();
    private @Nullable String datacenter;
    private ControllerState state = ControllerState.NONE;

    /**
     * @param beyondThree the machines after those of n1 to n3. "empty:60" was ordered 60 s ago. The others have a member: "joining:20" started 20 s ago,
     *     "silent:8" joined and died 8 s ago, "dead:600:30" died 600 s ago with 30 % of its slots
     */
    private void given(String beyondThree) {
        for (String word : ("normal normal normal " + beyondThree).strip().split(" +")) {
            String[] parts = word.split(":", -1);
            Instant then = cluster.now.minusSeconds(parts.length > 1 ? Long.parseLong(parts[1]) : 9_000);
            String name = "m-" + machines.size();
            machines.add(new Machine(
                    name, name, "rack1", parts[0].matches("empty|joining") ? then : then.minusSeconds(60), false));
            if (parts[0].equals("empty")) {
                continue;
            }
            ModelCluster.Node node = cluster.add(
                    name + ".example",
                    switch (parts[0]) {
                        case "joining", "silent" -> MEMBER_STATUS_JOINING;
                        case "draining" -> MEMBER_STATUS_DRAINING;
                        case "left" -> MEMBER_STATUS_LEFT;
                        case "removed" -> MemberStatus.MEMBER_STATUS_REMOVED;
                        default -> MEMBER_STATUS_NORMAL;
                    });
            boolean died = parts[0].matches("silent|dead");
            node.started = died ? then.minusSeconds(30) : then;
            node.died = died ? then : null;
            node.slots = parts.length > 2 ? Integer.parseInt(parts[2]) : node.slots;
        }
    }

    private ObservedState observed() {
        ObservedState observed = new ObservedState(
                new Inventory(machines, List.of(), series, unschedulable),
                cluster.members(),
                cluster.decision(),
                datacenter,
                cluster.now);
        return observed.with(ScalingController.disksOf(observed, cluster), List.of());
    }

    private List<Action> actions() {
        state = state.after(observed());
        return Plan.after(observed(), state, TIMING);
    }

    private String done() {
        return actions().stream()
                .filter(action -> !(action instanceof Action.Wait))
                .map(Action::command)
                .collect(Collectors.joining("; "));
    }

    private String reasons() {
        return actions().stream().map(Action::words).collect(Collectors.joining("; "));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            all is well                  | 3 | ''                              | ''
            too few machines             | 6 | ''                              | ask for 6 machines in rack1
            some start already           | 6 | empty:60                        | ask for 6 machines in rack1
            all start already            | 5 | empty:60 empty:599              | ''
            a machine brings no node     | 4 | empty:600                       | release m-3
            a node is not heard enough   | 4 | joining:9                       | ''
            a node is ready              | 4 | joining:10                      | commit join n4
            it waits for a sibling       | 5 | joining:179 empty:179           | ''
            but not for ever             | 5 | joining:180 empty:180           | commit join n4
            all join in one plan         | 5 | joining:60 joining:10           | commit join n4, join n5
            one has just died            | 5 | silent:8 joining:200            | ''
            that one is DOWN             | 5 | silent:20 joining:20            | commit join n5
            and is dropped in the end    | 4 | silent:600                      | ask for 5 machines in rack1; commit leave n4
            one more came than is wanted | 4 | joining:20 joining:20           | commit join n4, leave n5
            a spare node waits           | 3 | joining:599                     | ''
            and goes in the end          | 3 | joining:600                     | commit leave n4
            a node dies while it joins   | 4 | dead:599:49                     | ''
            and is replaced              | 4 | dead:600:49                     | commit replace n4
            unless it has half its share | 4 | dead:600:50                     | ''
            a dead node is overdue       | 5 | dead:7200                       | ask for 5 machines in rack1
            its successor is ready       | 5 | dead:7200 joining:20            | commit join n5
            the voters have replaced it  | 4 | removed normal                  | release m-3
            the newest leave             | 4 | normal normal normal            | commit leave n5, leave n6
            never below the replicas     | 1 | normal                          | commit leave n4
            not while slots move         | 4 | normal normal:9000:99           | ''
            a spare one does not slip in | 3 | normal joining:20               | commit leave n4, leave n5
            a draining node stays        | 3 | draining                        | ''
            it is needed again           | 4 | draining draining               | commit join n4
            an operator drains another   | 5 | draining normal                 | ask for 6 machines in rack1
            a node has left              | 3 | left                            | release m-3
            a node was replaced          | 3 | removed                         | release m-3
            """)
    void table(String situation, int wanted, String beyondThree, String expected) {
        given(beyondThree);
        cluster.least = 1;
        cluster.wanted.put("rack1", wanted);
        assertThat(done()).as(situation).isEqualTo(expected);
        assertThat(actions()).noneMatch(action -> action.words().isBlank());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            true  | 6 | ''          | ''
            true  | 4 | joining:20  | ''
            true  | 4 | dead:900:10 | ''
            false | 3 | normal      | ''
            false | 4 | joining:20  | commit join n4
            true  | 3 | left        | release m-3
            """)
    void holdsAreRespected(boolean holdsJoins, int wanted, String beyondThree, String expected) {
        given(beyondThree);
        cluster.wanted.put("rack1", wanted);
        cluster.hold(HoldReason.HOLD_REASON_NODE_DOWN, holdsJoins);
        assertThat(done()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"539,wait", "540,commit leave n4"})
    void aNodeThatEndedBeforeItsFirstHeartbeatGoesWhenItsMachineIsOld(int seconds, String expected) {
        given("silent:" + seconds);
        GetClusterResponse.Builder members = cluster.members().toBuilder();
        members.getMembersBuilder(3).clearHeartbeat().clearHeartbeatAge();
        ObservedState observed =
                new ObservedState(new Inventory(machines), members.build(), cluster.decision(), null, cluster.now);
        assertThat(Plan.after(observed, state.after(observed), TIMING).stream()
                        .filter(ScalingAction.class::isInstance)
                        .map(Action::command)
                        .findFirst()
                        .orElse("wait"))
                .isEqualTo(expected);
    }

    @Test
    void nothingIsDoneWhileAutoscalingIsOff() {
        given("left");
        cluster.most = 0;
        assertThat(done()).isEmpty();
        assertThat(reasons()).contains("autoscaling is off");
    }

    @Test
    void threeFailuresInAnHourStopOrdersForAnHour() {
        given("");
        cluster.wanted.put("rack1", 4);
        state = state.failed(1, cluster.now.minusSeconds(3_600)).failed(2, cluster.now);
        assertThat(done()).startsWith("ask");
        state = state.failed(1, cluster.now);
        cluster.now = cluster.now.plusSeconds(3_599);
        assertThat(done()).isEmpty();
        assertThat(reasons()).contains("MACHINES_FAIL");
        cluster.tick();
        assertThat(done()).startsWith("ask");
    }

    @Test
    void aMachineWithAWrongHostIsNotReleased() {
        given("");
        machines.set(1, new Machine("m-1", "other", "rack1", Instant.EPOCH, false));
        assertThat(done()).isEmpty();
        assertThat(reasons()).contains("no member has the host other of m-1", "n2 (host m-1.example)");
        machines.set(1, new Machine("m-1", "10.0.0.2", "rack1", Instant.EPOCH, false));
        assertThat(actions()).as("known by its peer address").isEmpty();
    }

    @Test
    void aMachineOfAnotherDatacenterIsNotReleased() {
        given("normal");
        cluster.nodes.get(3).datacenter = "dc2";
        datacenter = "dc1";
        cluster.wanted.put("rack1", 3);
        assertThat(done()).doesNotContain("release");
        assertThat(reasons()).contains("m-3 may hold n4 of datacenter dc2");
    }

    @Test
    void aMachineThatGotTheAddressOfANodeThatLeftIsNotReleased() {
        given("normal left");
        machines.remove(4);
        cluster.wanted.put("rack1", 4);
        assertThat(done()).isEmpty();
        machines.set(3, new Machine("m-3", "m-4", "rack1", Instant.EPOCH, false));
        assertThat(done()).isEmpty();
        assertThat(reasons()).contains("m-3 stays: n4 is on no listed machine");
    }

    @Test
    void nodesOfAnOperatorNeverLeaveAndDoNotKeepAFailedMachine() {
        given("normal");
        machines.clear();
        cluster.wanted.put("rack1", 3);
        assertThat(done()).isEmpty();
        machines.add(new Machine("new", "new", "rack1", null, false));
        assertThat(done()).isEmpty();
        cluster.now = cluster.now.plus(TIMING.patience());
        assertThat(done()).isEqualTo("release new");
    }

    @Test
    void machinesThatMayBeFailedOrdersOrReplacedDisksEndTheOrders() {
        given("");
        cluster.add("gone", MemberStatus.MEMBER_STATUS_REMOVED);
        cluster.wanted.put("rack1", 4);
        for (int order = 0; order < Timing.MOST_FAILURES; order++) {
            assertThat(done()).isEqualTo("ask for " + (4 + order) + " machines in rack1");
            machines.add(new Machine("new" + order, "new" + order, "rack1", null, false));
            assertThat(done()).isEmpty();
            cluster.now = cluster.now.plus(TIMING.patience());
        }
        assertThat(done()).isEmpty();
        assertThat(reasons()).contains("new0 stays", "[MACHINES_FAIL]");
    }

    @Test
    void aSeriesShrinksFromItsEndAndGetsRemovedMachinesBack() {
        given("left normal left");
        series = Map.of("rack1", "m");
        assertThat(done()).isEqualTo("release m-5");
        assertThat(reasons()).contains("m-3 has no node, but m-4 must be released before it");
        machines.subList(2, 6).clear();
        cluster.hold(HoldReason.HOLD_REASON_VOTERS_DOWN, true);
        assertThat(done()).isEqualTo("ask for 5 machines in rack1");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            no pod is ordered              | false | ''                 | ''
            one that starts is released    | false | empty:5            | release m-3
            one that waits leaves first    | false | joining:20         | commit leave n4
            also one that is not ready     | false | joining:1          | commit leave n4
            also while joins are held      | true  | joining:20         | commit leave n4
            and is released after that     | true  | left               | release m-3
            a member stays                 | false | normal joining:20  | commit leave n5
            """)
    void aMemberWhosePodHasNoMachineGetsItBack(
            String situation, boolean holdsJoins, String beyondThree, String expected) {
        given(beyondThree);
        series = Map.of("rack1", "m");
        unschedulable = List.of("m-0");
        cluster.wanted.put("rack1", 6);
        cluster.hold(HoldReason.HOLD_REASON_NODE_DOWN, holdsJoins);
        assertThat(done()).as(situation).isEqualTo(expected);
    }

    @Test
    void theReplacementOfAnOverdueMemberJoinsAlthoughItsPodHasNoMachine() {
        given("joining:20");
        series = Map.of("rack1", "m");
        unschedulable = List.of("m-0");
        cluster.wanted.put("rack1", 4);
        cluster.overdue.add("n1");
        assertThat(done()).isEqualTo("commit join n4");
    }

    @Test
    void aNodeThatWasAdmittedWhileItsPodWasReleasedLeavesTheRing() {
        given("silent:20");
        series = Map.of("rack1", "m");
        machines.remove(3);
        cluster.hold(HoldReason.HOLD_REASON_NODE_DOWN, true);
        assertThat(done()).isEqualTo("commit leave n4");
        cluster.hold(HoldReason.HOLD_REASON_CHANGES_STAGED, true);
        assertThat(done()).as("the commit would include an operator's changes").isEmpty();
    }

    @Test
    void aMachineWithTheNameOfOneThatLeftGetsTimeToStart() {
        given("left");
        machines.remove(3);
        assertThat(done()).isEmpty();
        machines.add(new Machine("m-3", "m-3", "rack1", null, false));
        assertThat(done()).isEmpty();
    }

    @Test
    void eachRackGetsItsTotalAndSeveralDatacentersNeedAName() {
        given("");
        cluster.nodes.get(2).rack = "rack2";
        machines.set(2, new Machine("m-2", "m-2", "rack2", null, false));
        cluster.wanted.putAll(Map.of("rack1", 3, "rack2", 3));
        assertThat(done()).isEqualTo("ask for 3 machines in rack1; ask for 3 machines in rack2");
        cluster.add("far", MEMBER_STATUS_NORMAL).datacenter = "dc2";
        assertThat(reasons()).contains("--datacenter", "dc1, dc2");
        datacenter = "dc1";
        assertThat(done()).isEqualTo("ask for 3 machines in rack1; ask for 3 machines in rack2");
    }

    @Test
    void aPlanIsRefusedIfItDoesMoreThanWasAskedOrFillsADisk() {
        given("normal silent:20");
        ObservedState observed = observed();
        StagedChange leave = StagedChange.newBuilder()
                .setNode("n4")
                .setLeave(StagedChange.Leave.getDefaultInstance())
                .build();
        GetPlanResponse plan = cluster.plan(List.of(leave));
        assertThat(PlanCheck.objection(observed, List.of(leave), plan)).isEmpty();
        assertThat(PlanCheck.objection(observed, List.of(), plan)).contains("a change of n4 was staged meanwhile");

        GetPlanResponse.Builder checked = plan.toBuilder().setChecksDisks(true);
        checked.addOverfillsBuilder().setNode("n2").setPeakBytes(900).setDiskBytes(1000);
        assertThat(PlanCheck.objection(observed, List.of(leave), checked.build()))
                .contains("n2 would hold 900 B, more than 85 % of its 1000 B");

        cluster.nodes.get(4).died = null;
        assertThat(PlanCheck.objection(observed, List.of(leave), cluster.plan(List.of(leave))))
                .contains("the plan would give slots to n5 too");
        cluster.nodes.get(4).status = MEMBER_STATUS_NORMAL;
        assertThat(PlanCheck.objection(observed, List.of(leave), cluster.plan(List.of(leave))))
                .contains("n5 has changed meanwhile");
    }
}
