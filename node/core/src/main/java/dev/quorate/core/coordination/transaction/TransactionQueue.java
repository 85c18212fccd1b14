package dev.quorate.core.coordination.transaction;

import dev.quorate.core.node.NodeContext;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.runtime.Capacity;
import dev.quorate.core.runtime.ClientQueue;
import dev.quorate.core.runtime.DeadlineWheel;
import dev.quorate.core.runtime.Metrics;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Starts the transactions of one event loop in their order, while few enough keys are under way. The others are refused before they lock anything, by the
 * times of {@link ClientQueue}. If all were started, they would share the nodes' time, and none would end before its deadline (transactions.md M14).
 * {@link Capacity} bounds how many wait. Confined to the event loop.
 */
final class TransactionQueue {
    /** A transaction that wants to start. Exactly one of its methods is called. */
    interface QueuedTransaction {
        /** @param ended has to run when its keys are no longer under way */
        void start(Duration left, Runnable ended);

        void refuse(Failure failure);
    }

    private final NodeContext node;
    private final Duration maxCounted;
    private final Metrics.Counter refused;
    private final Set<Place> waiting = new LinkedHashSet<>();
    private int keys;
    /** Whether a transaction has waited for too long since the queue was last empty. */
    private boolean standing;

    private boolean starting;

    /** @param maxCounted keys count no longer than this, so that a dead owner does not stop all transactions */
    TransactionQueue(NodeContext node, Duration maxCounted) {
        this.node = node;
        this.maxCounted = maxCounted;
        Metrics metrics = node.metrics();
        this.refused = metrics.counter(
                "transactions_refused_total", "Transactions refused before their start: too many keys under way");
        metrics.gauge("transaction_keys", "Keys of the transactions under way", () -> keys);
        metrics.gauge("transactions_waiting", "Transactions that wait for their start", waiting::size);
    }

    /** It starts whenever the limit is not reached, so that a heavy one is not starved. */
    void add(int weight, Duration timeout, QueuedTransaction transaction) {
        Place place = new Place(weight, timeout, transaction);
        if (waiting.isEmpty() && keys < TransactionCoordinator.MAX_KEYS_UNDER_WAY) {
            place.start(timeout);
        } else {
            place.await();
        }
    }

    private void startWaiting() {
        // A transaction may end at its start.
        if (starting) {
            return;
        }
        starting = true;
        try {
            while (!waiting.isEmpty() && keys < TransactionCoordinator.MAX_KEYS_UNDER_WAY) {
                waiting.iterator().next().takeTurn();
            }
        } finally {
            starting = false;
        }
    }

    private final class Place {
        private final int weight;
        private final Duration timeout;
        private final QueuedTransaction transaction;
        private long arrivedNanos;
        private DeadlineWheel.Handle timer = DeadlineWheel.Handle.NONE;
        private boolean counts;

        Place(int weight, Duration timeout, QueuedTransaction transaction) {
            this.weight = weight;
            this.timeout = timeout;
            this.transaction = transaction;
        }

        void await() {
            arrivedNanos = node.clock().nanos();
            waiting.add(this);
            timer = node.timers().after(ClientQueue.maxWait(timeout, standing), this::refuse);
        }

        void takeTurn() {
            Duration waited = waited();
            if (waited.compareTo(ClientQueue.maxWait(timeout, standing)) > 0) {
                refuse();
            } else {
                leave();
                start(timeout.minus(waited));
            }
        }

        void start(Duration left) {
            keys += weight;
            counts = true;
            timer = node.timers().after(maxCounted, this::end);
            transaction.start(left, this::end);
        }

        private void end() {
            if (counts) {
                counts = false;
                timer.cancel();
                keys -= weight;
                startWaiting();
            }
        }

        private void refuse() {
            Duration waited = waited();
            // One transaction with a tiny timeout does not show that the queue stands.
            standing |= waited.compareTo(ClientQueue.SHORT_WAIT) > 0;
            leave();
            refused.increment();
            transaction.refuse(Failure.of(Failure.Kind.OVERLOADED)
                    .with("node", node.self())
                    .with(
                            "cause",
                            "the transaction has waited for " + waited.toMillis()
                                    + " ms behind others, and the node starts one only while fewer than "
                                    + TransactionCoordinator.MAX_KEYS_UNDER_WAY + " keys are under way"));
        }

        private void leave() {
            timer.cancel();
            waiting.remove(this);
            standing &= !waiting.isEmpty();
        }

        private Duration waited() {
            return Duration.ofNanos(node.clock().nanos() - arrivedNanos);
        }
    }
}
