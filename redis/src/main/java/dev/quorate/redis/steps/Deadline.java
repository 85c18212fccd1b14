package dev.quorate.redis.steps;

import dev.quorate.redis.commands.Refusal;
import java.util.concurrent.TimeUnit;

/** The time by which a step, or a unit without a key, has to end. Workers read it too. */
final class Deadline {
    private final Loop loop;
    private final long lengthNanos;
    private final long endNanos;

    /** It counts from now. */
    Deadline(Loop loop, long lengthNanos) {
        this.loop = loop;
        this.lengthNanos = lengthNanos;
        this.endNanos = loop.nanos() + lengthNanos;
    }

    /** Negative once it has passed. */
    long leftNanos() {
        return endNanos - loop.nanos();
    }

    /** Each script may compute for a second, and a step or transaction can have thousands of them. */
    void requireTimeForScript() {
        if (leftNanos() <= 0) {
            throw new Refusal(
                    Refusal.Kind.BUSY,
                    "no time left for a script",
                    "the deadline of " + TimeUnit.NANOSECONDS.toMillis(lengthNanos)
                            + " ms passed before a script could begin; nothing was written");
        }
    }
}
