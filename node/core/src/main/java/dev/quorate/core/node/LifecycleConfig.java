package dev.quorate.core.node;

import dev.quorate.core.model.Check;
import java.time.Duration;

/**
 * When stored data is removed. The times are no settings; only tests shorten them.
 *
 * @param ripening from the end of a record to its collection, so that hints and repairs have usually reached all owners
 * @param takeOver after so much longer, any node that holds the record leads: the first owner may not reach a member that this one reaches
 * @param interval between two looks at what is due
 * @param floorDelay how long all members have had a ring before it becomes the floor; far longer than any request lives
 * @param floorInterval the floor rises this often even if nothing is deleted, so that old copies of disks are noticed
 * @param grace after a bucket's longest life, before nodes forget alone; twice the difference between clocks that is tolerated (rules.md E6)
 * @param unfoldedShares a cluster folds a counter that has more of its shares than this (rules.md N4)
 * @param maxChangeLogBytes of a node's change log; 0 for a twentieth of its storage
 * @param chunkKeys a node gathers so many keys before it asks about them, and has at most three such chunks in memory
 * @param spanBits queries pass ended keys in spans of about two to the power of this many (queries.md Q10)
 */
public record LifecycleConfig(
        Duration ripening,
        Duration takeOver,
        Duration interval,
        Duration floorDelay,
        Duration floorInterval,
        Duration grace,
        int unfoldedShares,
        long maxChangeLogBytes,
        int chunkKeys,
        int spanBits) {
    public static final LifecycleConfig DEFAULTS = new LifecycleConfig(
            Duration.ofMinutes(10),
            Duration.ofMinutes(30),
            Duration.ofMinutes(1),
            Duration.ofMinutes(2),
            Duration.ofHours(1),
            Duration.ofMinutes(10));

    public LifecycleConfig {
        Check.argument(
                grace.compareTo(ripening) <= 0,
                "a record must be forgettable when it is looked at: grace %s exceeds %s",
                grace,
                ripening);
    }

    /** With the usual numbers of shares and keys. */
    public LifecycleConfig(
            Duration ripening,
            Duration takeOver,
            Duration interval,
            Duration floorDelay,
            Duration floorInterval,
            Duration grace) {
        this(ripening, takeOver, interval, floorDelay, floorInterval, grace, 16, 0, 500_000, 6);
    }

    public LifecycleConfig withUnfoldedShares(int most) {
        return new LifecycleConfig(
                ripening,
                takeOver,
                interval,
                floorDelay,
                floorInterval,
                grace,
                most,
                maxChangeLogBytes,
                chunkKeys,
                spanBits);
    }

    public LifecycleConfig withMaxChangeLogBytes(long most) {
        return new LifecycleConfig(
                ripening,
                takeOver,
                interval,
                floorDelay,
                floorInterval,
                grace,
                unfoldedShares,
                most,
                chunkKeys,
                spanBits);
    }

    public LifecycleConfig withChunkKeys(int most) {
        return new LifecycleConfig(
                ripening,
                takeOver,
                interval,
                floorDelay,
                floorInterval,
                grace,
                unfoldedShares,
                maxChangeLogBytes,
                most,
                spanBits);
    }

    public LifecycleConfig withSpanBits(int bits) {
        return new LifecycleConfig(
                ripening,
                takeOver,
                interval,
                floorDelay,
                floorInterval,
                grace,
                unfoldedShares,
                maxChangeLogBytes,
                chunkKeys,
                bits);
    }

    /** A transaction gets an outcome only so close to its start time: five minutes by default (transactions.md M8). */
    public Duration transactionWindow() {
        return ripening.dividedBy(2);
    }

    /** Both are Unix times. */
    public boolean isInTransactionWindow(long startMillis, long nowMillis) {
        return Math.abs(nowMillis - startMillis) <= transactionWindow().toMillis();
    }

    /** From the start of a transaction to the expiry of its record. Clocks would have to differ by two windows to let a request run twice. */
    public Duration transactionRecordLife() {
        return transactionWindow().multipliedBy(3);
    }

    /** For how long a run gathers keys: six minutes by default. A run that needs all of it works for much longer than it waits for the floor. */
    public Duration maxScan() {
        return floorDelay.multipliedBy(3);
    }

    /**
     * From the end of a record to its removal, if nothing holds that up: 25 minutes by default. A record that has ripened may have to wait for the
     * run under way and then for its own, and each waits for the floor.
     */
    public Duration longestCollection() {
        return ripening.plus(interval).plus(floorDelay.multipliedBy(7));
    }

    /** A member that is away for longer is taken not to be restarting, and no run begins until it is back: two minutes by default. */
    public Duration maxRestart() {
        return floorDelay;
    }

    /** For how long a phase of a run waits for absent members: four minutes by default. */
    public Duration maxWaitForMember() {
        return floorDelay.multipliedBy(2);
    }

    /** From an unanswered poll of a member to the next: five seconds by default. */
    public Duration pollRetry() {
        return floorDelay.dividedBy(24);
    }

    /** Between two looks at the floor, by those who wait for it and by the voter that raises it. */
    public Duration floorTick() {
        return floorDelay.dividedBy(8);
    }
}
