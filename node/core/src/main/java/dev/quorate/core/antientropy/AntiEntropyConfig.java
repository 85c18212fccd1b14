package dev.quorate.core.antientropy;

import dev.quorate.core.model.Check;
import java.time.Duration;

/**
 * Settings of anti-entropy.
 *
 * @param enabled if false, there are no exchanges, and a node trusts an empty disk at its start
 * @param interval between two exchanges with one peer, varied by a tenth
 * @param settle between the two comparisons of one exchange, so that writes under way do not count as differences; also after which the turn of a silent exchange lapses
 * @param retry after an exchange that was not completed
 * @param callTimeout of one message
 * @param sessions exchanges that this node leads at a time
 * @param keysPerSecond compared, over all exchanges that this node leads; a busy node keeps a tenth of it
 * @param bytesPerSecond of records fetched or sent by them
 * @param scrubPeriod in which every record is read and every leaf is computed once
 * @param recoveryKeysPerSecond replaces {@code keysPerSecond} while reads wait for the exchanges; a busy node keeps a quarter of it
 * @param recoveryBytesPerSecond replaces {@code bytesPerSecond} in the same way
 */
public record AntiEntropyConfig(
        boolean enabled,
        Duration interval,
        Duration settle,
        Duration retry,
        Duration callTimeout,
        int sessions,
        int keysPerSecond,
        long bytesPerSecond,
        Duration scrubPeriod,
        int recoveryKeysPerSecond,
        long recoveryBytesPerSecond) {
    private static final int RECOVERY_SPEEDUP = 4;

    public static final AntiEntropyConfig DEFAULTS = new AntiEntropyConfig(
            true,
            Duration.ofMinutes(10),
            Duration.ofSeconds(2),
            Duration.ofSeconds(1),
            Duration.ofSeconds(10),
            4,
            1_000_000,
            32L << 20,
            Duration.ofDays(14),
            200_000,
            128L << 20);

    public AntiEntropyConfig {
        Check.argument(sessions > 0, "sessions %s is not positive", sessions);
        Check.argument(
                keysPerSecond > 0 && bytesPerSecond > 0,
                "keysPerSecond %s or bytesPerSecond %s is not positive",
                keysPerSecond,
                bytesPerSecond);
        Check.argument(
                recoveryKeysPerSecond > 0 && recoveryBytesPerSecond > 0,
                "the recovery rate of %s keys or %s bytes is not positive",
                recoveryKeysPerSecond,
                recoveryBytesPerSecond);
    }

    /** With a recovery that is four times as fast as other exchanges. */
    public AntiEntropyConfig(
            boolean enabled,
            Duration interval,
            Duration settle,
            Duration retry,
            Duration callTimeout,
            int sessions,
            int keysPerSecond,
            long bytesPerSecond,
            Duration scrubPeriod) {
        this(
                enabled,
                interval,
                settle,
                retry,
                callTimeout,
                sessions,
                keysPerSecond,
                bytesPerSecond,
                scrubPeriod,
                RECOVERY_SPEEDUP * keysPerSecond,
                RECOVERY_SPEEDUP * bytesPerSecond);
    }

    /** For tests of other features. */
    public static AntiEntropyConfig disabled() {
        AntiEntropyConfig d = DEFAULTS;
        return new AntiEntropyConfig(
                false,
                d.interval,
                d.settle,
                d.retry,
                d.callTimeout,
                d.sessions,
                d.keysPerSecond,
                d.bytesPerSecond,
                d.scrubPeriod);
    }
}
