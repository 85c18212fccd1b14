package dev.quorate.cli.reconcile;

import dev.quorate.cli.machines.Machines;
import dev.quorate.cli.reconcile.Event.Kind;
import dev.quorate.cli.terminal.CommandFailure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Observes, plans and applies for one {@link Controller}. No error of a node or a provider ends it: the next round begins with a new observation. */
public final class Reconciler<O> {
    private record Planned<O>(O observed, List<Action> actions) {}

    private final Controller<O> controller;
    private final boolean acts;
    private final ControllerMetrics metrics;
    private final Journal journal;

    /** @param acts false to only say what would be done */
    public Reconciler(Controller<O> controller, boolean acts, Consumer<Event> log, ControllerMetrics metrics) {
        this.controller = controller;
        this.acts = acts;
        this.metrics = metrics;
        this.journal = new Journal(log, metrics::error);
    }

    /**
     * Takes one round, and returns false after an error.
     *
     * @throws CommandFailure only for an {@link Action.Exit}
     */
    public boolean reconcile() throws InterruptedException {
        journal.beginRound();
        Planned<O> planned =
                journal.attempt(controller.observation(), this::plan).orElse(null);
        if (planned != null) {
            carryOut(planned);
        }
        metrics.waits(controller.observation(), journal.waits());
        return !journal.hasFailed();
    }

    private Planned<O> plan() throws IOException, InterruptedException {
        O observed = controller.observe();
        List<Action> actions = controller.plan(observed);
        controller.planned(observed, actions).ifPresent(state -> journal.report(Kind.SEES, state));
        return new Planned<>(observed, actions);
    }

    private void carryOut(Planned<O> planned) throws InterruptedException {
        List<Action> applied = new ArrayList<>();
        for (Action action : planned.actions()) {
            if (action instanceof Action.Exit exit) {
                throw CommandFailure.precondition(exit.words(), exit.nextStep());
            } else if (action instanceof Action.Wait wait) {
                journal.report(wait);
            } else if (!acts) {
                journal.report(Kind.WOULD, action.words());
            } else if (applied.stream().noneMatch(action::isSupersededBy)) {
                journal.attempt(action.command(), () -> apply(planned.observed(), action))
                        .ifPresent(applied::add);
            }
        }
    }

    private Action apply(O observed, Action action) throws IOException, InterruptedException {
        if (action.isIrreversible()
                && !controller.plan(controller.observeAgain()).contains(action)) {
            throw new Machines.NotYet("a second look does not confirm it");
        }
        if (action.mayTakeLong()) {
            journal.report(Kind.DOES, action.words());
        }
        Action outcome = controller.apply(observed, action);
        if (outcome instanceof Action.Wait wait) {
            journal.report(wait);
        } else {
            journal.report(Kind.DOES, outcome.words());
        }
        return outcome;
    }
}
