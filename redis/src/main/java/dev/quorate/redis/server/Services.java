package dev.quorate.redis.server;

import dev.quorate.redis.scripts.ScriptCommands;
import dev.quorate.redis.steps.Loop;
import dev.quorate.redis.steps.Scans;
import dev.quorate.redis.steps.Steps;
import dev.quorate.redis.steps.Store;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** What the connections of one gateway share. Confined to the loop. */
record Services(
        GatewaySettings settings,
        int databases,
        Loop loop,
        Steps steps,
        Scans scans,
        ScriptCommands scripts,
        Budget requests,
        Budget replies,
        RefusalLog refusals,
        Counts counts) {

    static final class Counts {
        long connections;
        long commands;
        long readingPauses;
        long runningTasks;
    }

    /**
     * @param workers run scripts
     * @param readers read the pages of scans
     */
    static Services of(
            GatewaySettings settings,
            Store store,
            Loop loop,
            Executor workers,
            Executor readers,
            RandomGenerator random,
            Consumer<String> log) {
        Steps steps = new Steps(
                store,
                loop,
                workers,
                random,
                settings.deadline(),
                settings.capacity().valueBytes());
        return new Services(
                settings,
                store.databases(),
                loop,
                steps,
                new Scans(store, steps, loop, readers),
                new ScriptCommands(),
                new Budget(settings.capacity().requestBytes()),
                new Budget(settings.capacity().replyBytes()),
                new RefusalLog(loop, log),
                new Counts());
    }
}
