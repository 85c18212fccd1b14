package dev.quorate.core.transfer;

import dev.quorate.core.node.NodeServices;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.runtime.Clock;
import java.util.function.IntPredicate;

/**
 * One shard's part of the node's limit for moves at a time, on one side. With a single shard every permit within the limit is granted at once.
 *
 * <p>A move needs permits on two nodes at the same time, and shards take turns on both. So a shard keeps a permit for a while even if no move runs: a target
 * until the source has tried again, a source until the target's shard has had its turn.
 *
 * <p>A target gives a permit back at once if it comes after the request was refused. The source has gone on to another slot, whose shard would
 * otherwise get the permit too late as well, and so on for ever.
 */
final class MovePermits {
    private static final int TARGET_KEEPS_RETRIES = 3;
    private static final int SOURCE_KEEPS_RETRIES = 20;

    private final NodeServices whole;
    private final Clock clock;
    private final NodeServices.MoveSide side;
    private final int limit;
    private final long keptNanos;
    private final IntPredicate needsMoreThan;
    private int held;
    private boolean taking;
    private boolean asking;
    private long grantedAtNanos;

    /** @param needsMoreThan whether the shard still has a use for more than so many permits */
    MovePermits(LocalReplica local, NodeServices.MoveSide side, TransferConfig config, IntPredicate needsMoreThan) {
        boolean source = side == NodeServices.MoveSide.SOURCE;
        this.whole = local.whole();
        this.clock = local.node().clock();
        this.side = side;
        this.needsMoreThan = needsMoreThan;
        this.limit = source ? config.outgoing() : config.incoming();
        this.keptNanos = (source ? SOURCE_KEEPS_RETRIES : TARGET_KEEPS_RETRIES)
                * config.retry().toNanos();
    }

    /** Whether one more move may begin now, beside so many of this shard. If not, the caller tries again later. */
    boolean take(int running) {
        taking = true;
        releaseUnused(running);
        // Moves that were resumed after a restart run without a permit, so more than one may be missing.
        while (running < limit && held <= running && !asking) {
            asking = true;
            whole.acquireMovePermit(side, this::granted);
        }
        taking = false;
        return held > running;
    }

    private void granted() {
        asking = false;
        if (taking || needsMoreThan.test(held)) {
            held++;
            grantedAtNanos = clock.nanos();
        } else {
            whole.releaseMovePermit(side);
        }
    }

    void releaseUnused(int running) {
        while (held > running && clock.nanos() - grantedAtNanos > keptNanos) {
            held--;
            whole.releaseMovePermit(side);
        }
    }
}
