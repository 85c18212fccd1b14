package dev.quorate.core.transfer;

import dev.quorate.core.antientropy.AntiEntropy;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.node.NodeServices;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.ring.Move;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.runtime.Metrics;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Runs this shard's {@link GrowMove}s, within the node's limit for incoming transfers and unless transfers are paused. Confined to the event loop. */
final class GrowMoves {
    private final LocalReplica local;
    private final NodeContext node;
    private final TransferConfig config;
    private final AntiEntropy antiEntropy;
    private final MovePermits permits;
    private final Metrics.Counter copied;
    // By slot.
    private final SortedMap<Integer, GrowMove> moves = new TreeMap<>();
    private final List<GrowMove> running = new ArrayList<>();

    GrowMoves(LocalReplica local, TransferConfig config, AntiEntropy antiEntropy) {
        this.local = local;
        this.node = local.node();
        this.config = config;
        this.antiEntropy = antiEntropy;
        this.permits = new MovePermits(local, NodeServices.MoveSide.TARGET, config, running::size, this::advance);
        this.copied = node.metrics().counter("transfers_grown_total", "Slots copied here to raise the replicas");
    }

    void follow(RingState ring) {
        for (GrowMove move : List.copyOf(running)) {
            if (ring.paused() || !move.continuesIn(ring)) {
                move.stop();
                running.remove(move);
            }
        }
        moves.values().removeIf(move -> !move.continuesIn(ring));
        for (Move move : ring.moves()) {
            if (move.kind() == Move.MoveKind.GROW
                    && move.to().equals(node.self())
                    && local.ownership().isInRange(move.slot())
                    && ring.isUnderWay(move.slot(), move.id(), move.attempt())) {
                moves.computeIfAbsent(move.slot(), slot -> new GrowMove(local, move));
            }
        }
    }

    /** The slot is copied from all its old owners again. */
    void restart(int slot) {
        GrowMove former = moves.get(slot);
        if (former != null) {
            former.stop();
            running.remove(former);
            moves.put(slot, new GrowMove(local, former.move()));
        }
    }

    /** Begins the exchanges for which there is room. Call several times a second. */
    void advance() {
        permits.releaseUnused();
        if (node.ring().state().paused()) {
            return;
        }
        for (GrowMove move : moves.values()) {
            NodeId source = move.nextSource();
            if (source == null) {
                continue;
            }
            if (!permits.take()) {
                return;
            }
            running.add(move);
            move.copyFrom(source, antiEntropy, config.retry(), () -> ended(move));
        }
    }

    private void ended(GrowMove move) {
        running.remove(move);
        if (move.isComplete()) {
            copied.increment();
            local.recovering().copied(move.move().slot());
        }
        node.loop().execute(this::advance);
    }

    /** The moves that wait only for the ring to record their end. */
    List<Move> finished() {
        return moves.values().stream()
                .filter(GrowMove::isComplete)
                .map(GrowMove::move)
                .toList();
    }

    List<TransferStatus> status() {
        return moves.values().stream().map(GrowMove::status).toList();
    }
}
