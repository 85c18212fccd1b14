package dev.quorate.core.operation;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Mode;
import java.time.Duration;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * An unchecked read request of a client. {@code r} overrides the level; {@code pr} is the minimum of owners among the
 * answers.
 *
 * @param mode null for the bucket's default
 * @param touch the life that each expiring value shall have left; null for a plain read
 * @param blockingRepair whether the answer waits until the replicas that were read hold it
 */
public record ClientGet(
        String bucket,
        Bytes key,
        Consistency consistency,
        OptionalInt r,
        OptionalInt pr,
        @Nullable Mode mode,
        @Nullable Duration touch,
        boolean blockingRepair) {
    /** With the bucket's read repair. */
    public ClientGet(
            String bucket,
            Bytes key,
            Consistency consistency,
            OptionalInt r,
            OptionalInt pr,
            @Nullable Mode mode,
            @Nullable Duration touch) {
        this(bucket, key, consistency, r, pr, mode, touch, false);
    }

    /** A plain read. */
    public ClientGet(
            String bucket, Bytes key, Consistency consistency, OptionalInt r, OptionalInt pr, @Nullable Mode mode) {
        this(bucket, key, consistency, r, pr, mode, null);
    }
}
