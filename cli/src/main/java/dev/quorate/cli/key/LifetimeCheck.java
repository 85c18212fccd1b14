package dev.quorate.cli.key;

import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.DurationConverter;
import dev.quorate.proto.kv.v1.BucketType;
import java.time.Duration;

/** Checks the life that an option asks for against the bucket. */
final class LifetimeCheck {
    private LifetimeCheck() {}

    /** Refuses a life that the cluster would round up to seconds. */
    static void requireKept(String option, Duration lifetime, BucketType type) {
        if (lifetime.toNanosPart() != 0 && type != BucketType.BUCKET_TYPE_LINEARIZABLE) {
            throw CommandFailure.usage(option + " must be whole seconds from 1s to 3650d, not "
                    + DurationConverter.text(lifetime) + ", unless the bucket is linearizable; nothing was written");
        }
    }
}
