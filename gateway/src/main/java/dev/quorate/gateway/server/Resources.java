package dev.quorate.gateway.server;

import dev.quorate.gateway.steps.Loop;
import dev.quorate.gateway.steps.State;
import dev.quorate.gateway.steps.Steps;
import dev.quorate.gateway.store.Store;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * What the connections of any gateway share. Confined to the loop.
 *
 * @param requests the memory of requests that are not answered yet
 * @param replies the memory of replies that are not sent yet
 */
public record Resources<S extends State<S>>(
        ServerSettings settings,
        Store store,
        Loop loop,
        Steps<S> steps,
        Budget requests,
        Budget replies,
        RefusalLog refusals) {

    /** @param workers run the units that need one */
    public static <S extends State<S>> Resources<S> of(
            ServerSettings settings,
            Store store,
            State.Source<S> states,
            Loop loop,
            Executor workers,
            RandomGenerator random,
            Consumer<String> log) {
        Capacity capacity = settings.capacity();
        return new Resources<>(
                settings,
                store,
                loop,
                new Steps<>(store, states, loop, workers, random, settings.deadline(), capacity.valueBytes()),
                new Budget(capacity.requestBytes()),
                new Budget(capacity.replyBytes()),
                new RefusalLog(loop, log));
    }
}
