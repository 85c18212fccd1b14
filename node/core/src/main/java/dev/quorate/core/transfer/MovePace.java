package dev.quorate.core.transfer;

import dev.quorate.core.runtime.Clock;
import java.time.Duration;
import java.util.function.IntUnaryOperator;
import java.util.function.LongSupplier;

/**
 * Limits the moves that a busy node begins, so that they leave its time to clients. Even an empty slot costs all nodes together about ten
 * milliseconds of processor time, which no pace of keys and bytes counts. Confined to the event loop.
 */
final class MovePace {
    /** The moves of a period begin together, so they share a change of the ring. */
    static final Duration PERIOD = Duration.ofSeconds(3);

    static final int MOVES_WHILE_BUSY = 4;

    /** Reads and writes of a replica in a period. Below it, a node has time to spare. */
    static final int BUSY_OPERATIONS = 3_000;

    private final Clock clock;
    private final LongSupplier operations;
    private final int moves;
    private final int busyOperations;
    private long periodBeganNanos;
    private long operationsBefore;
    private boolean busy;
    private int begun;

    /**
     * @param operations of clients since the start
     * @param share gives this loop's part of a number of the node
     */
    MovePace(Clock clock, LongSupplier operations, IntUnaryOperator share) {
        this.clock = clock;
        this.operations = operations;
        this.moves = share.applyAsInt(MOVES_WHILE_BUSY);
        this.busyOperations = share.applyAsInt(BUSY_OPERATIONS);
        this.periodBeganNanos = clock.nanos();
    }

    /** Call several times in a period, also while nothing moves. */
    boolean allowsAnother() {
        if (clock.nanos() - periodBeganNanos >= PERIOD.toNanos()) {
            busy = operations.getAsLong() - operationsBefore >= busyOperations;
            operationsBefore = operations.getAsLong();
            periodBeganNanos = clock.nanos();
            begun = 0;
        }
        return !busy || begun < moves;
    }

    void began() {
        begun++;
    }

    boolean isLimiting() {
        return busy && begun >= moves;
    }
}
