package dev.quorate.core.coordination.request;

import dev.quorate.core.fitness.OwnerRanking;
import dev.quorate.core.model.Mode;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Result;
import dev.quorate.core.runtime.Metrics;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * Holds writes back while the owners that they need have stopped answering, but do not count as unreachable yet (limping.md K5). A write that
 * went out in this half second would have an unknown outcome, while one that waits can still be refused, and its client can go elsewhere. Held
 * writes count against the node's capacity like any other. Confined to the event loop.
 */
public final class QuietOwners {
    private static final Duration LOOK_INTERVAL = Duration.ofMillis(5);

    /** SDKs repeat some writes at another node after 500 ms. If the held attempt began later than that, it could undo the caller's next write. */
    private static final Duration LONGEST_WAIT = Duration.ofMillis(450);

    /**
     * The nodes that an operation needs.
     *
     * @param required so many of the owners; in a sloppy operation, other nodes may stand in
     */
    public record Need(List<NodeId> owners, int required, Mode mode) {}

    private final NodeContext node;
    private final OwnerRanking ranking;
    private final Metrics.Counter held;
    private final Metrics.Counter refused;

    public QuietOwners(NodeContext node, OwnerRanking ranking) {
        this.node = node;
        this.ranking = ranking;
        this.held = node.metrics().counter("operations_held_total", "Writes that waited for quiet owners");
        this.refused = node.metrics().counter("operations_held_refused_total", "Writes refused: owners stayed quiet");
    }

    /** Whether enough owners are reachable, but too few of them answer. With too few reachable ones, the operation itself refuses or falls back. */
    public boolean holdUp(Need need) {
        int reachable = 0;
        int answering = 0;
        for (NodeId owner : need.owners) {
            if (node.reachable(owner)) {
                reachable++;
                answering += answers(owner) ? 1 : 0;
            }
        }
        return reachable >= need.required && answering + standIns(need) < need.required;
    }

    /** Calls {@code begin} with the time that is left once the owners no longer hold the operation up, or else gives {@code done} a refusal. */
    public <A> void await(Need need, Duration timeout, Consumer<Duration> begin, Consumer<Result<A>> done) {
        held.increment();
        long nowNanos = node.clock().nanos();
        long waitNanos = Math.min(LONGEST_WAIT.toNanos(), timeout.toNanos() / 2);
        look(
                need,
                nowNanos + waitNanos,
                () -> begin.accept(node.timeUntil(nowNanos + timeout.toNanos())),
                failure -> done.accept(Result.failed(failure)));
    }

    private void look(Need need, long untilNanos, Runnable begin, Consumer<Failure> refuse) {
        node.timers().after(LOOK_INTERVAL, () -> {
            if (node.clock().nanos() - untilNanos >= 0) {
                refused.increment();
                refuse.accept(refusal(need));
            } else if (holdUp(need)) {
                look(need, untilNanos, begin, refuse);
            } else {
                begin.run();
            }
        });
    }

    /** Only a node that limps has reason to think that it is cut off. Otherwise the owners are slow, and another coordinator would fare no better. */
    private Failure refusal(Need need) {
        List<NodeId> quiet = need.owners.stream()
                .filter(owner -> !node.reachable(owner) || !answers(owner))
                .toList();
        if (!ranking.limps()) {
            return Failure.of(Failure.Kind.OVERLOADED)
                    .with("node", node.self())
                    .with("cause", "too few of the replicas " + need.owners + " answer in time");
        }
        return Failure.of(Failure.Kind.NOT_ENOUGH_REPLICAS_ALIVE)
                .with("required", need.required)
                .with("alive", need.owners.size() - quiet.size())
                .with("replicas", need.owners)
                .with("unreachable", quiet);
    }

    private int standIns(Need need) {
        if (need.mode == Mode.STRICT) {
            return 0;
        }
        int count = need.owners.contains(node.self()) ? 0 : 1;
        for (NodeId peer : ranking.watchedPeers()) {
            count += !need.owners.contains(peer) && node.reachable(peer) && answers(peer) ? 1 : 0;
        }
        return count;
    }

    private boolean answers(NodeId owner) {
        return owner.equals(node.self()) || !node.peers().isQuiet(owner);
    }
}
