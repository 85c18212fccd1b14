package dev.quorate.cli.autoscale;

import dev.quorate.cli.machines.Inventory;
import dev.quorate.cli.machines.Machine;
import dev.quorate.cli.machines.Machines;
import dev.quorate.proto.admin.v1.GetClusterResponse;
import dev.quorate.proto.admin.v1.GetPlanResponse;
import dev.quorate.proto.admin.v1.StagedChange;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Looks, asks {@link Step}, and carries its actions out. No error of a node or a provider ends it: the next step begins with a new look. */
public final class Controller {
    private final ScaledCluster cluster;
    private final Machines machines;
    private final SoleWrites soleWrites;
    private final Settings settings;
    private final Supplier<Instant> clock;
    private final Journal journal;
    private final ControllerMetrics metrics = new ControllerMetrics();

    private Memory memory = Memory.NONE;

    /**
     * @param datacenter see {@link Look}
     * @param acts false to only say what would be done
     */
    record Settings(Timing timing, @Nullable String datacenter, boolean acts) {}

    public record Event(Kind kind, String text) {
        public enum Kind {
            SEES,
            DOES,
            WOULD,
            WAITS,
            FAILS
        }
    }

    Controller(
            ScaledCluster cluster, Machines machines, Settings settings, Supplier<Instant> clock, Consumer<Event> log) {
        this.cluster = cluster;
        this.soleWrites = new SoleWrites(cluster, settings.timing());
        this.machines = machines;
        this.settings = settings;
        this.clock = clock;
        this.journal = new Journal(log, metrics::error);
    }

    ControllerMetrics metrics() {
        return metrics;
    }

    /** @return false after an error */
    boolean step() throws InterruptedException {
        journal.beginStep();
        journal.attempt("look", () -> {
            Inventory inventory = machines.list();
            GetClusterResponse members = cluster.members();
            Look look = new Look(inventory, members, cluster.decision(), settings.datacenter(), clock.get());
            metrics.looked(inventory.machines().size(), look.now());
            memory = memory.after(look);
            journal.report(
                    Event.Kind.SEES,
                    look.decision().getNodes() + " nodes, " + look.decision().getNeeded() + " needed, "
                            + look.decision().getWanted() + " wanted; "
                            + inventory.machines().size() + " machines");
            if (members.getMoves() > 0) {
                cluster.lostKeys().forEach(warning -> journal.report(Event.Kind.WAITS, warning));
            }
            carryOut(look, decide(look));
            return true;
        });
        return !journal.hasFailed();
    }

    /** A machine that has to stay changes the total of an order, so the step is then decided again. */
    private List<Action> decide(Look look) {
        List<Action> actions = Step.after(look, memory, settings.timing());
        Map<String, String> kept = soleWrites.objectionsToReleases(look, actions);
        metrics.keeps(kept.size());
        return kept.isEmpty() ? actions : Step.after(look, memory, settings.timing(), kept);
    }

    private void carryOut(Look look, List<Action> actions) throws InterruptedException {
        boolean released = false;
        boolean committed = false;
        for (Action action : actions) {
            if (action instanceof Action.Wait) {
                journal.report(Event.Kind.WAITS, action.because());
            } else if (!settings.acts()) {
                journal.report(Event.Kind.WOULD, action.words() + ": " + action.because());
            } else if (action instanceof Action.Release release) {
                released |= journal.attempt(action.words(), () -> release(look, release));
            } else if (action instanceof Action.Order order && !released) {
                // After a release, the provider must see the lower number first, or it keeps the machine.
                journal.attempt(action.words(), () -> order(order));
            } else if (action instanceof Action.Commit commit && !committed) {
                committed = journal.attempt(action.words(), () -> commit(look, commit));
            }
        }
    }

    private boolean order(Action.Order order) throws IOException, InterruptedException {
        // Before the call, which may take a minute.
        journal.report(Event.Kind.DOES, order.words() + ": " + order.because());
        machines.total(order.rack(), order.total());
        return true;
    }

    private boolean release(Look look, Action.Release release) throws IOException, InterruptedException {
        Machine machine = release.machine();
        GetClusterResponse confirmed = cluster.confirmedMembers();
        Look again = new Look(look.inventory(), confirmed, look.decision(), look.datacenter(), look.now());
        if (!again.activeOn(machine).isEmpty()) {
            journal.report(Event.Kind.WAITS, machine.name() + " stays: a node has joined from it meanwhile");
            return false;
        }
        Optional<String> objection = soleWrites.objectionToRelease(again, release);
        if (objection.isPresent()) {
            journal.report(Event.Kind.WAITS, machine.name() + " stays: " + objection.get());
            return false;
        }
        machines.release(machine);
        memory = memory.released(machine);
        failed(release.failed() ? 1 : 0);
        journal.report(Event.Kind.DOES, release.words() + ": " + release.because());
        return true;
    }

    private boolean commit(Look look, Action.Commit commit) {
        GetPlanResponse plan = cluster.plan(commit.changes());
        String objection = PlanCheck.objection(look, commit.changes(), plan)
                .or(() -> soleWrites.objectionToLeaves(look, commit.changes()))
                .orElse(null);
        if (objection == null && !stillHeard(commit)) {
            objection = "a node that should get slots has fallen silent";
        }
        if (objection != null) {
            journal.report(Event.Kind.WAITS, "does not " + commit.words() + ": " + objection);
            return false;
        }
        cluster.commit(plan.getPlanId(), commit.changes());
        failed(commit.failures());
        journal.report(
                Event.Kind.DOES, commit.words() + ": " + commit.because() + "; " + plan.getMovesCount() + " moves");
        return true;
    }

    /** Calls to the provider may have taken minutes since the look. */
    private boolean stillHeard(Action.Commit commit) {
        Set<String> joining = commit.changes().stream()
                .filter(StagedChange::hasJoin)
                .map(StagedChange::getNode)
                .collect(Collectors.toSet());
        return joining.isEmpty()
                || cluster.members().getMembersList().stream()
                        .filter(member -> joining.contains(member.getId()))
                        .allMatch(Step::isHeard);
    }

    private void failed(int machineCount) {
        memory = memory.failed(machineCount, clock.get());
        metrics.failed(machineCount);
    }
}
