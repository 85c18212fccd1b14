package dev.quorate.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.gateway.steps.Caller;
import dev.quorate.gateway.steps.Outcome;
import java.util.function.Consumer;

/** A caller that keeps its outcome, and checks that it gets only one. */
public final class Waiter<A> implements Caller<A> {
    public boolean gone;

    private final Consumer<Outcome<A>> then;
    private Outcome<A> outcome;

    public Waiter(Consumer<Outcome<A>> then) {
        this.then = then;
    }

    /** Null until it has ended. */
    public Outcome<A> outcome() {
        return outcome;
    }

    @Override
    public boolean isGone() {
        return gone;
    }

    @Override
    public void ended(Outcome<A> given) {
        assertThat(outcome).as("an earlier outcome").isNull();
        outcome = given;
        then.accept(given);
    }
}
