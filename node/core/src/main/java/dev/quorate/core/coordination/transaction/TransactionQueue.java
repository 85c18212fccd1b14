package dev.quorate.core.coordination.transaction;

import dev.quorate.core.fitness.FitnessMonitor;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.operation.ClientTransaction;
import dev.quorate.core.operation.ClientTransaction.KeyAction;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.peer.OwnerOrder;
import dev.quorate.core.runtime.Capacity;
import dev.quorate.core.runtime.ClientQueue;
import dev.quorate.core.runtime.DeadlineWheel;
import dev.quorate.core.runtime.Metrics;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Starts the transactions of one event loop in their order, while few enough keys are under way. The others are refused before they lock anything, by the
 * times of {@link ClientQueue}. If all were started, they would share the nodes' time, and none would end before its deadline (transactions.md M14).
 *
 * <p>A transaction first passes the lines of its own keys, and then that of the loop. So those that wait for one busy key take only a part of the loop's
 * limit. They wait only while {@link Capacity} is at most half used, since the steps of the others need the rest. Confined to the event loop.
 */
final class TransactionQueue {
    static final int MAX_LOAD_PERCENT = 50;

    private static final int MIN_KEY_LIMIT = 256;

    /** Those that want one key get a part of the loop's limit. */
    private static final int PARTS_OF_LIMIT = 4;

    /** A transaction that wants to start. Exactly one of its methods is called. */
    interface QueuedTransaction {
        /** @param ended has to run when its keys are no longer under way */
        void start(Duration left, Runnable ended);

        void refuse(Failure failure);
    }

    /** The readers of a key have a line of their own, since they seldom delay its writers. */
    private record LineName(Bytes key, boolean writes) {
        static LineName of(KeyAction action) {
            return new LineName(action.key(), action.write() != null);
        }
    }

    private final NodeContext node;
    private final Capacity capacity;
    private final FitnessMonitor monitor;
    private final Duration maxCounted;
    private final Metrics.Counter refused;
    private final Line ofLoop = new Line(1);
    // Equal keys of different buckets share a line. Only used for look-ups: its order is never visible.
    private final Map<LineName, Line> ofKeys = new HashMap<>();
    /** Transactions that have ended, and whose lines are still to move on. Those that start then may end at once. */
    private final ArrayDeque<TransactionPlace> ending = new ArrayDeque<>();

    private int waiting;

    /** @param maxCounted keys count no longer than this, so that a dead owner does not stop all transactions */
    TransactionQueue(NodeContext node, Capacity capacity, FitnessMonitor monitor, Duration maxCounted) {
        this.monitor = monitor;
        this.capacity = capacity;
        this.node = node;
        this.maxCounted = maxCounted;
        // The limit may have risen.
        monitor.onTick(ofLoop::moveOn);
        Metrics metrics = node.metrics();
        this.refused = metrics.counter(
                "transactions_refused_total", "Transactions refused before their start: too many keys under way");
        metrics.gauge("transaction_keys", "Keys of the transactions under way", () -> ofLoop.weight);
        metrics.gauge("transaction_key_limit", "Keys under way at which further transactions wait", this::keyLimit);
        metrics.gauge("transactions_waiting", "Transactions that wait for their start", () -> waiting);
    }

    /**
     * The lag of busy nodes grows with the keys under way. Above the noise, their peers take them for late in turn, and send steps to other owners. Those
     * become rivals for each key, which adds to the load.
     */
    private long keyLimit() {
        long nanos = Math.max(OwnerOrder.FLOOR_NANOS, monitor.congestionNanos());
        return Math.max(MIN_KEY_LIMIT, TransactionCoordinator.MAX_KEYS_UNDER_WAY * OwnerOrder.FLOOR_NANOS / nanos);
    }

    void add(ClientTransaction request, Duration timeout, QueuedTransaction transaction) {
        new TransactionPlace(
                        request.actions().subList(0, Math.min(request.actions().size(), request.weight())),
                        timeout,
                        transaction)
                .advance();
    }

    private void end(TransactionPlace place) {
        ending.add(place);
        if (ending.size() > 1) {
            return;
        }
        try {
            for (TransactionPlace next = place; next != null; next = ending.peek()) {
                next.leaveLines();
                ending.remove();
            }
        } finally {
            ending.clear();
        }
    }

    /** Transactions pass whenever the limit is not reached, so that a heavy one is not starved. */
    private final class Line {
        private final int divisor;
        private @Nullable Set<TransactionPlace> places;
        private int weight;
        /** Whether a transaction has waited for too long since the line was last empty. */
        private boolean standing;

        Line(int divisor) {
            this.divisor = divisor;
        }

        boolean isEmpty() {
            return places == null || places.isEmpty();
        }

        boolean isFull() {
            return weight >= keyLimit() / divisor;
        }

        void add(TransactionPlace place) {
            places = places == null ? new LinkedHashSet<>() : places;
            places.add(place);
        }

        void remove(TransactionPlace place) {
            Objects.requireNonNull(places).remove(place);
            standing &= !places.isEmpty();
        }

        void moveOn() {
            while (!isEmpty() && !isFull()) {
                Objects.requireNonNull(places).iterator().next().takeTurn(this);
            }
        }
    }

    private final class TransactionPlace {
        private final List<KeyAction> actions;
        private final Duration timeout;
        private final QueuedTransaction transaction;
        private final long arrivedNanos = node.clock().nanos();
        private DeadlineWheel.Handle timer = DeadlineWheel.Handle.NONE;
        private boolean countsForKeys;
        private boolean countsForLoop;
        private boolean over;

        TransactionPlace(List<KeyAction> actions, Duration timeout, QueuedTransaction transaction) {
            this.actions = actions;
            this.timeout = timeout;
            this.transaction = transaction;
        }

        void advance() {
            if (!countsForKeys) {
                for (KeyAction action : actions) {
                    Line line = ofKeys.get(LineName.of(action));
                    if (line != null && line.isFull()) {
                        await(line);
                        return;
                    }
                }
                countsForKeys = true;
                for (KeyAction action : actions) {
                    ofKeys.computeIfAbsent(LineName.of(action), first -> new Line(PARTS_OF_LIMIT)).weight +=
                            actions.size();
                }
            }
            if (ofLoop.isFull() || !ofLoop.isEmpty()) {
                await(ofLoop);
            } else {
                start();
            }
        }

        private void start() {
            countsForLoop = true;
            ofLoop.weight += actions.size();
            timer = node.timers().after(maxCounted, this::endOnce);
            transaction.start(timeout.minus(waited()), this::endOnce);
        }

        private void await(Line line) {
            line.add(this);
            waiting++;
            if (capacity.load() > MAX_LOAD_PERCENT) {
                refuse(line);
                return;
            }
            Duration left = ClientQueue.maxWait(timeout, line.standing).minus(waited());
            timer = node.timers().after(left.isNegative() ? Duration.ZERO : left, () -> refuse(line));
        }

        void takeTurn(Line line) {
            if (waited().compareTo(ClientQueue.maxWait(timeout, line.standing)) > 0) {
                refuse(line);
                return;
            }
            stopWaiting(line);
            if (line == ofLoop) {
                start();
            } else {
                advance();
            }
        }

        private void stopWaiting(Line line) {
            timer.cancel();
            line.remove(this);
            waiting--;
        }

        private void refuse(Line line) {
            Duration waited = waited();
            // One transaction with a tiny timeout does not show that the line stands.
            line.standing |= waited.compareTo(ClientQueue.SHORT_WAIT) > 0;
            stopWaiting(line);
            refused.increment();
            transaction.refuse(Failure.of(Failure.Kind.OVERLOADED)
                    .with("node", node.self())
                    .with(
                            "cause",
                            "the transaction has waited for " + waited.toMillis() + " ms behind "
                                    + (line == ofLoop ? "others" : "others that want one of its keys") + ", which have "
                                    + line.weight + " keys under way"));
            endOnce();
        }

        private void endOnce() {
            if (!over && countsForKeys) {
                over = true;
                timer.cancel();
                end(this);
            }
        }

        void leaveLines() {
            ofLoop.weight -= countsForLoop ? actions.size() : 0;
            ofLoop.moveOn();
            for (KeyAction action : actions) {
                Line line = Objects.requireNonNull(ofKeys.get(LineName.of(action)));
                line.weight -= actions.size();
                line.moveOn();
                if (line.weight == 0) {
                    ofKeys.remove(LineName.of(action));
                }
            }
        }

        private Duration waited() {
            return Duration.ofNanos(node.clock().nanos() - arrivedNanos);
        }
    }
}
