package dev.quorate.cli.autoscale;

import dev.quorate.cli.autoscale.ObservedState.Disks;
import dev.quorate.cli.cluster.DiskRemovals;
import dev.quorate.cli.machines.Inventory;
import dev.quorate.cli.machines.Machine;
import dev.quorate.cli.machines.Machines;
import dev.quorate.cli.reconcile.Action;
import dev.quorate.cli.reconcile.Action.Wait;
import dev.quorate.cli.reconcile.Controller;
import dev.quorate.cli.reconcile.ControllerMetrics;
import dev.quorate.cli.reconcile.WaitReason;
import dev.quorate.proto.admin.v1.CheckDiskRemovalResponse;
import dev.quorate.proto.admin.v1.GetAutoscaleResponse;
import dev.quorate.proto.admin.v1.GetClusterResponse;
import dev.quorate.proto.admin.v1.GetPlanResponse;
import dev.quorate.proto.admin.v1.Member;
import dev.quorate.proto.admin.v1.MemberStatus;
import dev.quorate.proto.admin.v1.StagedChange;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The autoscaler: it observes the provider and the cluster, and applies what {@link Plan} decides. */
final class ScalingController implements Controller<ObservedState> {
    /** @param datacenter see {@link ObservedState} */
    record Settings(Timing timing, @Nullable String datacenter) {}

    private final ScaledCluster cluster;
    private final Machines machines;
    private final Settings settings;
    private final Supplier<Instant> clock;
    private final ControllerMetrics metrics;

    private ControllerState state = ControllerState.NONE;

    ScalingController(
            ScaledCluster cluster,
            Machines machines,
            Settings settings,
            Supplier<Instant> clock,
            ControllerMetrics metrics) {
        this.cluster = cluster;
        this.machines = machines;
        this.settings = settings;
        this.clock = clock;
        this.metrics = metrics;
    }

    @Override
    public String observation() {
        return "look";
    }

    @Override
    public ObservedState observe() throws IOException, InterruptedException {
        return remembered(read());
    }

    /** The members are confirmed last, since a node may have joined from a machine that is about to be released. */
    @Override
    public ObservedState observeAgain() throws IOException, InterruptedException {
        ObservedState observed = read();
        return remembered(observed.with(cluster.confirmedMembers()));
    }

    private ObservedState read() throws IOException, InterruptedException {
        Inventory inventory = machines.list();
        GetClusterResponse members = cluster.members();
        ObservedState observed =
                new ObservedState(inventory, members, cluster.decision(), settings.datacenter(), clock.get());
        return observed.with(disksOf(observed, cluster), members.getMoves() > 0 ? cluster.lostKeys() : List.of());
    }

    /** Asks about the machines whose last member is out of the ring. */
    static Disks disksOf(ObservedState observed, ScaledCluster cluster) {
        Map<String, CheckDiskRemovalResponse> byCluster = new TreeMap<>();
        Map<String, CheckDiskRemovalResponse> byOwnNode = new TreeMap<>();
        for (Machine machine : observed.inventory().machines()) {
            Member last = observed.lastOn(machine).orElse(null);
            if (last != null && observed.activeOn(machine).isEmpty()) {
                byCluster.put(last.getId(), cluster.checkDisk(last));
                if (observed.hadReplacedMember(machine)) {
                    cluster.checkOwnDisk(last, last.getStatus())
                            .ifPresent(verdict -> byOwnNode.put(last.getId(), verdict));
                }
            }
        }
        return new Disks(byCluster, byOwnNode);
    }

    private ObservedState remembered(ObservedState observed) {
        metrics.looked(observed.inventory().machines().size(), observed.now());
        state = state.after(observed);
        return observed;
    }

    @Override
    public List<Action> plan(ObservedState observed) {
        return Plan.after(observed, state, settings.timing());
    }

    @Override
    public Optional<String> planned(ObservedState observed, List<Action> plan) {
        metrics.keeps(plan.stream()
                .filter(action -> action instanceof Wait wait && wait.reason() == WaitReason.DISK)
                .count());
        GetAutoscaleResponse decision = observed.decision();
        return Optional.of(decision.getNodes() + " nodes, " + decision.getNeeded() + " needed, " + decision.getWanted()
                + " wanted; " + observed.inventory().machines().size() + " machines");
    }

    @Override
    public Action apply(ObservedState observed, Action action) throws IOException, InterruptedException {
        if (action instanceof ScalingAction.Order order) {
            machines.total(order.rack(), order.total());
        } else if (action instanceof ScalingAction.Release release) {
            machines.release(release.machine());
            state = state.released(release.machine());
            failed(release.failed() ? 1 : 0);
        } else {
            return commit(observed, (ScalingAction.Commit) action);
        }
        return action;
    }

    private Action commit(ObservedState observed, ScalingAction.Commit commit) {
        GetPlanResponse plan = cluster.plan(commit.changes());
        Optional<String> objection = PlanCheck.objection(observed, commit.changes(), plan)
                .or(() -> objectionToLeaves(observed, commit))
                .or(() -> objectionToJoins(commit));
        if (objection.isPresent()) {
            return new Wait(WaitReason.SCALING, "does not " + commit.command() + ": " + objection.get());
        }
        cluster.commit(plan.getPlanId(), commit.changes());
        failed(commit.failures());
        return new ScalingAction.Commit(
                commit.changes(), commit.failures(), commit.because() + "; " + plan.getMovesCount() + " moves");
    }

    /** A node that has left stops, so it is asked about its disk before. */
    private Optional<String> objectionToLeaves(ObservedState observed, ScalingAction.Commit commit) {
        for (Member member : changed(observed.cluster(), commit, StagedChange::hasLeave)) {
            CheckDiskRemovalResponse verdict = cluster.checkOwnDisk(member, MemberStatus.MEMBER_STATUS_LEFT)
                    .orElse(null);
            if (verdict != null) {
                state = state.heard(member.getId(), verdict);
                if (!DiskRemovals.isSafe(verdict)) {
                    return Optional.of(DiskRemovals.words(verdict));
                }
            } else if (!ObservedState.isJoining(member) || Plan.isHeard(member)) {
                // A node that died before its join is let go, since it would hold up the joins of the same plan.
                return Optional.of(member.getId() + " does not answer at " + member.getAdminAddress()
                        + ", and may have rescued writes");
            }
        }
        return Optional.empty();
    }

    /** Calls to the provider may have taken minutes since the observation. */
    private Optional<String> objectionToJoins(ScalingAction.Commit commit) {
        boolean allHeard = commit.changes().stream().noneMatch(StagedChange::hasJoin)
                || changed(cluster.members(), commit, StagedChange::hasJoin).stream()
                        .allMatch(Plan::isHeard);
        return allHeard ? Optional.empty() : Optional.of("a node that should get slots has fallen silent");
    }

    private static List<Member> changed(
            GetClusterResponse members, ScalingAction.Commit commit, Predicate<StagedChange> kind) {
        List<String> ids = commit.changes().stream()
                .filter(kind)
                .map(StagedChange::getNode)
                .toList();
        return members.getMembersList().stream()
                .filter(member -> ids.contains(member.getId()))
                .toList();
    }

    private void failed(int machineCount) {
        state = state.failed(machineCount, clock.get());
        metrics.failed(machineCount);
    }
}
