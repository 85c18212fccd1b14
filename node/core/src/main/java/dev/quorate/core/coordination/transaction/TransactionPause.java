package dev.quorate.core.coordination.transaction;

import dev.quorate.core.coordination.transaction.TransactionQueue.QueuedTransaction;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.operation.ClientPause;
import dev.quorate.core.operation.ClientTransaction;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.runtime.Capacity;
import dev.quorate.core.runtime.DeadlineWheel;
import dev.quorate.core.runtime.Metrics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The entrance of a {@link TransactionQueue}, at which a backup can hold back the transactions that change a key (changes.md X16). They take no place in the
 * queue meanwhile, so atomic reads and checks pass. They wait only while {@link Capacity} is at most half used, so plain calls go on too. Confined to the event loop.
 */
public final class TransactionPause {
    /** A transaction that started with less time would hardly end, and its outcome would be unknown. */
    private static final Duration TIME_TO_COMMIT = Duration.ofMillis(250);

    /** Further callers are answered at once. */
    private static final int MAX_AWAITING = 64;

    private final NodeContext node;
    private final Capacity capacity;
    private final TransactionQueue queue;
    private final Metrics.Counter refused;
    private final Metrics.Histogram pauseNanos;
    private final Set<PausedTransaction> paused = new LinkedHashSet<>();
    private final List<Runnable> awaitingIdle = new ArrayList<>();
    private DeadlineWheel.Handle timer = DeadlineWheel.Handle.NONE;
    // 0 without a pause.
    private long id;
    private long beganNanos;
    private int writing;

    TransactionPause(NodeContext node, Capacity capacity, TransactionQueue queue) {
        this.node = node;
        this.capacity = capacity;
        this.queue = queue;
        Metrics metrics = node.metrics();
        this.refused = metrics.counter(
                "transactions_pause_refused_total", "Transactions refused: no time or room to wait for a backup");
        this.pauseNanos = metrics.histogram("transaction_pause_nanos", "Duration of backups' pauses of transactions");
        metrics.gauge("transactions_paused", "Transactions that wait for the end of a backup's pause", paused::size);
    }

    /**
     * Takes the place of a present pause, but never makes that longer than {@link ClientPause#MAX_DURATION}.
     *
     * @param idle runs once, when no transaction that changes a key is under way, or after {@code patience}
     */
    public void begin(long pauseId, Duration duration, Duration patience, Runnable idle) {
        beganNanos = id == 0 ? node.clock().nanos() : beganNanos;
        id = pauseId;
        capacity.pauseTransactions(true);
        timer.cancel();
        Duration allowed = node.timeUntil(beganNanos + ClientPause.MAX_DURATION.toNanos());
        timer = node.timers().after(Collections.min(List.of(duration, allowed)), () -> end(pauseId));
        if (writing == 0 || awaitingIdle.size() == MAX_AWAITING) {
            idle.run();
            return;
        }
        awaitingIdle.add(idle);
        node.timers().after(patience, () -> {
            if (awaitingIdle.remove(idle)) {
                idle.run();
            }
        });
    }

    /** Has no effect on the pause of another backup. */
    public void end(long pauseId) {
        if (id != 0 && id == pauseId) {
            id = 0;
            capacity.pauseTransactions(false);
            timer.cancel();
            pauseNanos.record(node.clock().nanos() - beganNanos);
            List.copyOf(paused).forEach(PausedTransaction::resume);
        }
    }

    void add(ClientTransaction request, Duration timeout, QueuedTransaction transaction) {
        if (request.actions().stream().allMatch(action -> action.write() == null)) {
            queue.add(request, timeout, transaction);
        } else if (id == 0) {
            queue.add(request, timeout, new WritingTransaction(request, transaction));
        } else if (capacity.load() > TransactionQueue.MAX_LOAD_PERCENT) {
            refuse(transaction, "too many transactions wait");
        } else {
            paused.add(new PausedTransaction(request, timeout, transaction));
        }
    }

    private void refuse(QueuedTransaction transaction, String cause) {
        refused.increment();
        transaction.refuse(Failure.of(Failure.Kind.OVERLOADED)
                .with("node", node.self())
                .with(
                        "cause",
                        cause + " for the end of a backup, which pauses transactions for at most "
                                + ClientPause.MAX_DURATION.toSeconds() + " s"));
    }

    private void writeEnded() {
        if (--writing == 0 && !awaitingIdle.isEmpty()) {
            List<Runnable> all = List.copyOf(awaitingIdle);
            awaitingIdle.clear();
            all.forEach(Runnable::run);
        }
    }

    private final class WritingTransaction implements QueuedTransaction {
        private final ClientTransaction request;
        private final QueuedTransaction transaction;

        WritingTransaction(ClientTransaction request, QueuedTransaction transaction) {
            this.request = request;
            this.transaction = transaction;
        }

        @Override
        public void start(Duration left, Runnable ended) {
            if (id != 0) {
                // It was in the queue when the pause began.
                add(request, left, transaction);
                ended.run();
                return;
            }
            writing++;
            transaction.start(left, () -> {
                ended.run();
                writeEnded();
            });
        }

        @Override
        public void refuse(Failure failure) {
            transaction.refuse(failure);
        }
    }

    private final class PausedTransaction {
        private final ClientTransaction request;
        private final QueuedTransaction transaction;
        private final long deadlineNanos;
        private final DeadlineWheel.Handle refusal;

        PausedTransaction(ClientTransaction request, Duration timeout, QueuedTransaction transaction) {
            this.request = request;
            this.transaction = transaction;
            this.deadlineNanos = node.clock().nanos() + timeout.toNanos();
            Duration wait = timeout.minus(Collections.min(List.of(TIME_TO_COMMIT, timeout.dividedBy(4))));
            this.refusal = node.timers().after(wait, () -> giveUp(wait));
        }

        void resume() {
            refusal.cancel();
            paused.remove(this);
            add(request, node.timeUntil(deadlineNanos), transaction);
        }

        private void giveUp(Duration waited) {
            paused.remove(this);
            refuse(transaction, "the transaction has waited for " + waited.toMillis() + " ms");
        }
    }
}
