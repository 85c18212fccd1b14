package dev.quorate.redis.server;

import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.gateway.server.Budget;
import dev.quorate.gateway.server.Resources;
import dev.quorate.gateway.steps.Loop;
import dev.quorate.redis.commands.KeyState;
import dev.quorate.redis.commands.RefusalReplies;
import dev.quorate.redis.protocol.Reply;
import dev.quorate.redis.scripts.ScriptCommands;
import dev.quorate.redis.steps.Listings;
import dev.quorate.redis.steps.Plans;
import dev.quorate.redis.steps.Scans;
import java.util.concurrent.Executor;

/** What the connections of one gateway share. Confined to the loop. */
record Services(
        GatewaySettings settings,
        Resources<KeyState> resources,
        Plans plans,
        Scans scans,
        ScriptCommands scripts,
        Counts counts) {

    /** Current clients try this at each connect, and do without it. A warning or an alert about it would never end. */
    private static final String HARMLESS = "CLIENT MAINT_NOTIFICATIONS";

    static final class Counts {
        long commands;
        long readingPauses;
        long runningTasks;
    }

    /** @param readers read the pages of scans */
    static Services of(GatewaySettings settings, Resources<KeyState> resources, Listings listings, Executor readers) {
        Plans plans = new Plans(resources.steps(), settings.buckets(), settings.independentKeys());
        Scans scans = new Scans(
                listings,
                plans,
                resources.loop(),
                readers,
                settings.server().capacity().valueBytes());
        return new Services(settings, resources, plans, scans, new ScriptCommands(), new Counts());
    }

    Loop loop() {
        return resources.loop();
    }

    Budget requests() {
        return resources.requests();
    }

    Budget replies() {
        return resources.replies();
    }

    /** Counts and logs the refusal, and returns its reply. */
    Reply refuse(Refusal refusal) {
        if (!refusal.subject().equals(HARMLESS)) {
            resources.refusals().record(refusal);
        }
        return RefusalReplies.of(refusal);
    }
}
