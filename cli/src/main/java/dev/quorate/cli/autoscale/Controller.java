package dev.quorate.cli.autoscale;

import dev.quorate.certificates.PemException;
import dev.quorate.cli.machines.Inventory;
import dev.quorate.cli.machines.Machine;
import dev.quorate.cli.machines.Machines;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.proto.admin.v1.GetClusterResponse;
import dev.quorate.proto.admin.v1.GetPlanResponse;
import dev.quorate.proto.admin.v1.StagedChange;
import java.io.IOException;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Looks, asks {@link Step}, and carries its actions out. No error of a node or a provider ends it: the next step begins with a new look. */
final class Controller {
    private final ScaledCluster cluster;
    private final Machines machines;
    private final SoleWrites soleWrites;
    private final Settings settings;
    private final Supplier<Instant> clock;
    private final Consumer<Event> log;
    private final ControllerMetrics metrics = new ControllerMetrics();

    private Memory memory = Memory.NONE;
    /** Those of the last step, which are not logged again. */
    private Set<Event> former = Set.of();

    private Set<Event> events = new HashSet<>();

    /**
     * @param datacenter see {@link Look}
     * @param acts false to only say what would be done
     */
    record Settings(Timing timing, @Nullable String datacenter, boolean acts) {}

    record Event(Kind kind, String text) {
        enum Kind {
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
        this.log = log;
    }

    ControllerMetrics metrics() {
        return metrics;
    }

    /** @return false after an error */
    boolean step() throws InterruptedException {
        former = events;
        events = new HashSet<>();
        attempt("look", () -> {
            Inventory inventory = machines.list();
            GetClusterResponse members = cluster.members();
            Look look = new Look(inventory, members, cluster.decision(), settings.datacenter(), clock.get());
            metrics.looked(inventory.machines().size(), look.now());
            memory = memory.after(look);
            report(
                    Event.Kind.SEES,
                    look.decision().getNodes() + " nodes, " + look.decision().getNeeded() + " needed, "
                            + look.decision().getWanted() + " wanted; "
                            + inventory.machines().size() + " machines");
            if (members.getMoves() > 0) {
                cluster.lostKeys().forEach(warning -> report(Event.Kind.WAITS, warning));
            }
            carryOut(look, decide(look));
            return true;
        });
        return events.stream().noneMatch(event -> event.kind() == Event.Kind.FAILS);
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
                report(Event.Kind.WAITS, action.because());
            } else if (!settings.acts()) {
                report(Event.Kind.WOULD, action.words() + ": " + action.because());
            } else if (action instanceof Action.Release release) {
                released |= attempt(action.words(), () -> release(look, release));
            } else if (action instanceof Action.Order order && !released) {
                // After a release, the provider must see the lower number first, or it keeps the machine.
                attempt(action.words(), () -> order(order));
            } else if (action instanceof Action.Commit commit && !committed) {
                committed = attempt(action.words(), () -> commit(look, commit));
            }
        }
    }

    private boolean order(Action.Order order) throws IOException, InterruptedException {
        // Before the call, which may take a minute.
        report(Event.Kind.DOES, order.words() + ": " + order.because());
        machines.total(order.rack(), order.total());
        return true;
    }

    private boolean release(Look look, Action.Release release) throws IOException, InterruptedException {
        Machine machine = release.machine();
        GetClusterResponse confirmed = cluster.confirmedMembers();
        Look again = new Look(look.inventory(), confirmed, look.decision(), look.datacenter(), look.now());
        if (!again.activeOn(machine).isEmpty()) {
            report(Event.Kind.WAITS, machine.name() + " stays: a node has joined from it meanwhile");
            return false;
        }
        Optional<String> objection = soleWrites.objectionToRelease(again, release);
        if (objection.isPresent()) {
            report(Event.Kind.WAITS, machine.name() + " stays: " + objection.get());
            return false;
        }
        machines.release(machine);
        memory = memory.released(machine);
        failed(release.failed() ? 1 : 0);
        report(Event.Kind.DOES, release.words() + ": " + release.because());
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
            report(Event.Kind.WAITS, "does not " + commit.words() + ": " + objection);
            return false;
        }
        cluster.commit(plan.getPlanId(), commit.changes());
        failed(commit.failures());
        report(Event.Kind.DOES, commit.words() + ": " + commit.because() + "; " + plan.getMovesCount() + " moves");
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

    private interface Attempt {
        boolean make() throws IOException, InterruptedException;
    }

    private boolean attempt(String what, Attempt attempt) throws InterruptedException {
        try {
            return attempt.make();
        } catch (Machines.NotYet later) {
            report(Event.Kind.WAITS, "cannot " + what + " yet: " + later.getMessage());
        } catch (CommandFailure failure) {
            if (failure.text().contains("[PLAN_STALE]")) {
                report(Event.Kind.WAITS, "cannot " + what + " yet: the ring has changed since the plan");
            } else {
                error(what, failure.text() + (failure.nextStep() == null ? "" : "; next: " + failure.nextStep()));
            }
        } catch (PemException e) {
            error(what, String.valueOf(e.getMessage()));
        } catch (IOException | RuntimeException e) {
            error(what, e.toString());
        }
        return false;
    }

    private void error(String what, String cause) {
        metrics.error();
        report(Event.Kind.FAILS, "cannot " + what + ": " + cause);
    }

    private void report(Event.Kind kind, String text) {
        Event event = new Event(kind, text);
        if (events.add(event) && !former.contains(event)) {
            log.accept(event);
        }
    }
}
