package dev.quorate.core.transfer;

import dev.quorate.core.antientropy.AntiEntropy;
import dev.quorate.core.antientropy.SlotCopy;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.ring.Move;
import dev.quorate.core.ring.RingState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One slot that this node copies as a new owner: it completes an exchange with each old owner, begun after that one stored the row (rules.md H2).
 * Nothing of it is stored, since a repeated exchange finds the copied records equal. Confined to the event loop.
 */
final class GrowMove {
    private final LocalReplica local;
    private final NodeContext node;
    private final Move move;
    private final long rowEpoch;
    private final List<NodeId> sourcesLeft;
    private @Nullable SlotCopy copy;
    private boolean running;
    private long retryAtNanos;
    private long fetchedKeys;
    private long fetchedBytes;
    private String problem = "";

    GrowMove(LocalReplica local, Move move) {
        this.local = local;
        this.node = local.node();
        this.move = move;
        RingState ring = node.ring().state();
        this.rowEpoch = ring.rowEpoch(move.slot());
        // All old owners, since any one of them may have missed a write (rules.md H2).
        this.sourcesLeft = new ArrayList<>(
                ring.table().owners(move.slot()).subList(0, ring.growth().sourcesOf(move.position())));
        // The first source sends nearly all the data, so the old owners take turns in being the first.
        Collections.rotate(sourcesLeft, move.slot() + move.position());
        this.retryAtNanos = node.clock().nanos();
    }

    Move move() {
        return move;
    }

    /** Only exchanges of the same attempt and under the same row count. */
    boolean continuesIn(RingState ring) {
        return move.equals(ring.growMove(move.slot(), move.to())) && ring.rowEpoch(move.slot()) == rowEpoch;
    }

    boolean isComplete() {
        return sourcesLeft.isEmpty() && !hasLeftovers();
    }

    private boolean hasLeftovers() {
        return local.moving().leftovers().containsKey(move.slot());
    }

    /** The old owner with which an exchange may begin now; null if there is none. */
    @Nullable
    NodeId nextSource() {
        if (running
                || hasLeftovers()
                || local.isErasing(move.slot())
                || retryAtNanos - node.clock().nanos() > 0) {
            return null;
        }
        for (NodeId source : sourcesLeft) {
            // An old owner that lacks the row may still take writes without the new owners (rules.md H2).
            boolean knowsRow = node.ring().state().isReachedBy(local.whole().ringOf(source), rowEpoch);
            if (node.reachable(source) && knowsRow) {
                return source;
            }
        }
        return null;
    }

    /** @param ended called once, unless the exchange is stopped */
    void copyFrom(NodeId source, AntiEntropy antiEntropy, Duration retry, Runnable ended) {
        running = true;
        SlotCopy begun = antiEntropy.copySlot(source, move.slot(), null, true, over -> {
            running = false;
            copy = null;
            fetchedKeys += over.fetchedKeys();
            fetchedBytes += over.fetchedBytes();
            sourcesLeft.remove(source);
            problem = over.isComplete() ? "" : "the copy from " + source + " is incomplete: " + over.problem();
            if (!over.isComplete()) {
                // The others go first: they may have the record that is damaged on this source.
                sourcesLeft.add(source);
                retryAtNanos = node.clock().nanos() + retry.toNanos();
            }
            ended.run();
        });
        copy = running ? begun : null;
    }

    void stop() {
        if (copy != null) {
            copy.cancel();
        }
        copy = null;
        running = false;
    }

    TransferStatus status() {
        boolean begun = running || isComplete() || !problem.isEmpty();
        List<NodeId> unreachable =
                sourcesLeft.stream().filter(source -> !node.reachable(source)).toList();
        return new TransferStatus(
                move.slot(),
                move.id(),
                move.attempt(),
                move.from(),
                move.to(),
                begun ? TransferStatus.State.RECEIVING : TransferStatus.State.WAITING,
                fetchedKeys + (copy == null ? 0 : copy.fetchedKeys()),
                fetchedBytes + (copy == null ? 0 : copy.fetchedBytes()),
                -1,
                -1,
                unreachable.isEmpty() ? problem : "the old owner " + unreachable.get(0) + " is not reachable");
    }
}
