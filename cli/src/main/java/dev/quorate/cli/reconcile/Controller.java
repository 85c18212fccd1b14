package dev.quorate.cli.reconcile;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * What a {@link Reconciler} drives. Methods fail as those of {@link dev.quorate.cli.machines.Machines} do.
 *
 * @param <O> all that it sees at one moment
 */
public interface Controller<O> {
    /** Observing, as an imperative for the log. */
    String observation();

    /** Also updates what the controller remembers. */
    O observe() throws IOException, InterruptedException;

    /** Before an action that cannot be undone. */
    default O observeAgain() throws IOException, InterruptedException {
        return observe();
    }

    /** A pure function of the observation and of what the controller remembers. The actions are in the order in which to try them. */
    List<Action> plan(O observed);

    /** Is told the first plan of each round, and returns what the log says about the state. */
    Optional<String> planned(O observed, List<Action> plan);

    /** Returns the action as it was applied, or a wait that says why it was not. */
    Action apply(O observed, Action action) throws IOException, InterruptedException;
}
