package dev.quorate.core.coordination.transaction;

import dev.quorate.core.coordination.linearizable.RegisterCoordinator;
import dev.quorate.core.coordination.request.ClientGate;
import dev.quorate.core.coordination.request.Forwarder;
import dev.quorate.core.fitness.FitnessMonitor;
import dev.quorate.core.operation.ClientTransaction;
import dev.quorate.core.operation.ClientTransaction.TransactionAnswer;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Result;
import dev.quorate.core.peer.OwnNode;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.runtime.Capacity;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.version.StoredRecord;
import java.time.Duration;
import java.util.function.Consumer;

/** The transactions that one event loop coordinates, whichever nodes and shards have their keys. Confined to the event loop. */
public final class TransactionCoordinator {
    /** A transaction starts only while fewer keys are under way. Congestion lowers that limit. */
    public static final int MAX_KEYS_UNDER_WAY = 1024;

    // Used by all attempts.
    final LocalReplica local;
    final ClientGate gate;
    final Capacity capacity;
    final StepSender steps;
    final Settlement settlement;
    final RecordHealth health;
    final Metrics.Counter committed;
    final Metrics.Counter failed;
    final Metrics.Counter aborted;
    final Metrics.Counter lockedChecks;

    private final ActionChecks checks;
    private final TransactionPause pause;

    public TransactionCoordinator(
            LocalReplica local,
            ClientGate gate,
            Capacity capacity,
            Forwarder forwarder,
            RegisterCoordinator registers,
            OwnNode own,
            FitnessMonitor monitor) {
        this.local = local;
        this.gate = gate;
        this.capacity = capacity;
        this.steps = new StepSender(local, forwarder, own);
        this.settlement = new Settlement(local, steps);
        this.health = new RecordHealth(local);
        this.checks = new ActionChecks(local, gate);
        this.pause = new TransactionPause(
                local.node(),
                capacity,
                new TransactionQueue(
                        local.node(), capacity, monitor, local.config().defaultTimeout()));
        registers.settleWith(settlement::settle);
        Metrics metrics = local.node().metrics();
        this.committed = metrics.counter(
                "transactions_committed_total", "Transactions answered as committed, atomic reads included");
        this.failed = metrics.counter("transactions_failed_total", "Transactions refused by a condition or an action");
        this.aborted = metrics.counter(
                "transactions_aborted_total", "Runs of transactions that were aborted, and mostly begun again");
        this.lockedChecks = metrics.counter(
                "transaction_checks_locked_total",
                "Times that checks or atomic reads have met a writer, and locked their keys");
    }

    /** {@code done} is called exactly once, at the latest when {@code timeout} has passed. */
    public void transact(ClientTransaction request, Duration timeout, Consumer<Result<TransactionAnswer>> done) {
        pause.add(request, timeout, new TransactionQueue.QueuedTransaction() {
            @Override
            public void start(Duration left, Runnable ended) {
                try {
                    new TransactionAttempt(TransactionCoordinator.this, checked(request), left, done, ended).start();
                } catch (ClientGate.RefusedException refused) {
                    refuse(refused.failure());
                    ended.run();
                }
            }

            @Override
            public void refuse(Failure failure) {
                done.accept(Result.failed(failure));
            }
        });
    }

    private CheckedTransaction checked(ClientTransaction request) throws ClientGate.RefusedException {
        if (local.clockGate().refusesWrites()) {
            throw new ClientGate.RefusedException(local.clockGate().failure());
        }
        return checks.check(request);
    }

    public TransactionPause pause() {
        return pause;
    }

    /** Those that end a transaction go on after its client has the answer. */
    public int openSteps() {
        return steps.open();
    }

    /** Settles a locked key, or finishes a commit. Returns false if its transaction has started since that second, and so may still be under way. */
    public boolean sweeps(StoredRecord unsettled, int ripeSeconds) {
        return settlement.sweeps(unsettled, ripeSeconds);
    }
}
