package dev.quorate.core.transfer;

import dev.quorate.core.node.NodeServices;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.runtime.EventLoop;
import java.util.function.IntSupplier;

/**
 * One shard's part of the node's limit for moves at a time, on one side. With a single shard every permit within the limit is granted at once.
 *
 * <p>A shard holds permits only for running moves, and queues anew for each move, so shards take turns. A permit that comes later is used at once or
 * given back. The source keeps its permit while its request waits at the target, so the turns of both nodes meet.
 */
final class MovePermits {
    private final NodeServices whole;
    private final EventLoop loop;
    private final NodeServices.MoveSide side;
    private final int limit;
    private final IntSupplier running;
    private final Runnable beginMove;
    private int held;
    private boolean asking;
    private boolean acquiring;
    private boolean offering;

    /**
     * @param running counts the shard's moves that need a permit
     * @param beginMove runs when a permit comes later, and calls {@link #take} if a move still waits
     */
    MovePermits(
            LocalReplica local,
            NodeServices.MoveSide side,
            TransferConfig config,
            IntSupplier running,
            Runnable beginMove) {
        this.whole = local.whole();
        this.loop = local.node().loop();
        this.side = side;
        this.limit = side == NodeServices.MoveSide.SOURCE ? config.outgoing() : config.incoming();
        this.running = running;
        this.beginMove = beginMove;
    }

    /** Whether one more move may begin now. */
    boolean take() {
        int moves = running.getAsInt();
        releaseAbove(moves);
        // Moves that were resumed after a restart run without a permit, so more than one may be missing.
        while (moves < limit && held <= moves && !asking) {
            asking = true;
            acquiring = true;
            whole.acquireMovePermit(side, this::granted);
            acquiring = false;
        }
        return held > moves;
    }

    private void granted() {
        if (acquiring) {
            asking = false;
            held++;
        } else {
            // The release that has caused this may be in the middle of a step of this shard.
            loop.execute(this::offer);
        }
    }

    private void offer() {
        asking = false;
        held++;
        offering = true;
        beginMove.run();
        offering = false;
        releaseUnused();
    }

    void releaseUnused() {
        if (held > 0) {
            releaseAbove(running.getAsInt());
        }
    }

    private void releaseAbove(int moves) {
        while (held > moves && !offering) {
            held--;
            whole.releaseMovePermit(side);
        }
    }
}
