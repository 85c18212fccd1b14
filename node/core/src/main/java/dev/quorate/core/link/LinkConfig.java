package dev.quorate.core.link;

import dev.quorate.core.model.Check;
import java.time.Duration;

/**
 * Settings of the links to other clusters. All times derive from two, so that the simulation can shorten them in proportion.
 *
 * @param bytesPerSecond that a node sends over one link
 * @param marksInMemory of a node, over all links; further marks are only on disk
 * @param retry the first pause after a failure
 * @param compareInterval between two comparisons
 */
public record LinkConfig(long bytesPerSecond, int marksInMemory, Duration retry, Duration compareInterval) {
    public static final LinkConfig DEFAULTS =
            new LinkConfig(16L << 20, 100_000, Duration.ofSeconds(1), Duration.ofMinutes(10));

    public LinkConfig {
        Check.argument(bytesPerSecond > 0, "bytesPerSecond %d is not positive", bytesPerSecond);
        Check.argument(marksInMemory > 0, "marksInMemory %d is not positive", marksInMemory);
    }

    public LinkConfig withBytesPerSecond(long limit) {
        return new LinkConfig(limit, marksInMemory, retry, compareInterval);
    }

    /** Between two looks at the state of a link. */
    Duration tick() {
        return Duration.ofNanos(retry.toNanos() / 4);
    }

    /** Within this time a write normally arrives. */
    Duration settle() {
        return Duration.ofNanos(retry.toNanos() * 2);
    }

    Duration callTimeout() {
        return Duration.ofNanos(retry.toNanos() * 15);
    }

    /** The longest pause after failures, and the shortest one between comparisons of many keys. */
    Duration longPause() {
        return compareInterval.dividedBy(10);
    }

    /** For so long a lag postpones comparisons. */
    Duration patience() {
        return Duration.ofNanos(compareInterval.toNanos() * 6);
    }
}
