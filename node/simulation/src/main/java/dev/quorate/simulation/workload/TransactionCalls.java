package dev.quorate.simulation.workload;

import dev.quorate.core.model.Decimal;
import dev.quorate.core.operation.ClientTransaction;
import dev.quorate.core.operation.ClientTransaction.TransactionAnswer;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Result;
import dev.quorate.core.runtime.Watched;
import dev.quorate.simulation.check.TransactionHistory;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimEventLoop;
import dev.quorate.simulation.world.SimProcess;
import dev.quorate.simulation.world.SimRandom;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Sends transactions to random nodes of the first cluster, and repeats and hedges them as the SDKs do. */
final class TransactionCalls {
    private static final long MILLI = 1_000_000;

    /** The numbers of the clients' connections, which choose the nodes' event loops. */
    private static final int CONNECTIONS = 4;

    private final Stage stage;
    private final SimCluster cluster;
    private final SimRandom random;
    private final String user;
    private final Duration minTimeout;
    private long requests;

    TransactionCalls(Stage stage, String user) {
        this(stage, user, Duration.ofMillis(30));
    }

    /** @param minTimeout at most 2.5 seconds, which is the longest */
    TransactionCalls(Stage stage, String user, Duration minTimeout) {
        this.minTimeout = minTimeout;
        this.stage = stage;
        this.cluster = stage.fleet().first();
        this.random = stage.world().random(user + " calls", 0);
        // A restored cluster has the records of the original.
        this.user = user + cluster.ring().latest().version().generation();
    }

    /** {@code then} gets the first final answer, or a failure once all attempts have ended. It says that nothing was written only if they all have. */
    void write(List<ClientTransaction.KeyAction> actions, Consumer<Result<TransactionAnswer>> then) {
        long startMillis = cluster.nowMillis(anyMachine());
        new Request(new ClientTransaction(actions, false, user, Decimal.text(++requests), startMillis), then).start();
    }

    void read(List<ClientTransaction.KeyAction> actions, Consumer<Result<TransactionAnswer>> then) {
        new Request(ClientTransaction.reading(actions), then).start();
    }

    private int anyMachine() {
        return 1 + random.nextInt(cluster.machineCount());
    }

    private final class Request {
        private final ClientTransaction transaction;
        private final Consumer<Result<TransactionAnswer>> then;
        private int attemptsLeft = 1 + random.nextInt(4);
        private int open;
        private boolean inDoubt;
        private @Nullable Result<TransactionAnswer> outcome;

        Request(ClientTransaction transaction, Consumer<Result<TransactionAnswer>> then) {
            this.transaction = transaction;
            this.then = then;
        }

        /** Otherwise each attempt is a call of its own. */
        private boolean writes() {
            return transaction.actions().stream().anyMatch(action -> action.write() != null);
        }

        void start() {
            stage.calls().countOperation();
            attempt();
            if (attemptsLeft > 0 && random.chance(0.3)) {
                stage.calls().later(random.betweenByMagnitude(MILLI / 10, 200 * MILLI), () -> {
                    if (outcome == null && attemptsLeft > 0) {
                        stage.calls().met("transaction_hedges");
                        attempt();
                    }
                });
            }
        }

        private void attempt() {
            attemptsLeft--;
            open++;
            send(this::ended);
        }

        private void send(Consumer<Result<TransactionAnswer>> ended) {
            Duration timeout = Duration.ofMillis(random.betweenByMagnitude(minTimeout.toMillis(), 2_500));
            int machine = anyMachine();
            SimProcess process = cluster.process(machine);
            ArrayDeque<Consumer<Result<TransactionAnswer>>> once = new ArrayDeque<>(List.of(ended));
            Consumer<Result<TransactionAnswer>> first =
                    result -> Optional.ofNullable(once.poll()).ifPresent(each -> each.accept(result));
            if (process == null || !cluster.hearsClients(machine)) {
                stage.calls().later(MILLI, () -> first.accept(Result.failed(Failure.of(Failure.Kind.NODE_STARTING))));
                return;
            }
            stage.calls()
                    .later(
                            timeout.toNanos() + 10 * MILLI,
                            () -> first.accept(Result.failed(Failure.of(Failure.Kind.DEADLINE))));
            SimEventLoop loop = process.loop(random.nextInt(CONNECTIONS));
            loop.run(() ->
                    Watched.whenComplete(process.router().transact(transaction, timeout), loop, (result, never) -> {
                        if (result != null
                                && !cluster.diesBeforeAnswering(process, writes() && result instanceof Result.Answered)
                                && cluster.reachesClients(machine)) {
                            stage.calls().later(0, () -> first.accept(result));
                        }
                    }));
        }

        private void ended(Result<TransactionAnswer> result) {
            open--;
            if (outcome != null) {
                compare(outcome, result);
                return;
            }
            Failure failure = result.match(answer -> null, failed -> failed);
            inDoubt |= failure != null && !failure.kind().nothingWritten();
            if (failure == null || isFinal(failure)) {
                conclude(result);
            } else if (open == 0 && attemptsLeft > 0) {
                attempt();
            } else if (open == 0) {
                conclude(Result.failed(inDoubt ? Failure.of(Failure.Kind.OUTCOME_UNKNOWN) : failure));
            }
        }

        private static boolean isFinal(Failure failure) {
            return failure.kind() == Failure.Kind.PRECONDITION_FAILED || failure.kind() == Failure.Kind.REQUEST_INVALID;
        }

        private void conclude(Result<TransactionAnswer> result) {
            outcome = result;
            stage.calls()
                    .met("transactions_"
                            + result.match(
                                    answer -> "committed",
                                    failure -> isFinal(failure)
                                            ? "refused"
                                            : failure.kind().nothingWritten() ? "not_begun" : "unknown"));
            then.accept(result);
            if (writes() && result.match(answer -> true, Request::isFinal) && random.chance(0.15)) {
                // Some of these come after the record has gone.
                stage.calls().met("transaction_late_attempts");
                stage.calls()
                        .later(random.betweenByMagnitude(10, 4_000) * MILLI, () -> send(late -> compare(result, late)));
            }
        }

        /** All final answers to a request are equal. */
        private void compare(Result<TransactionAnswer> first, Result<TransactionAnswer> later) {
            if (writes() && later.match(answer -> true, Request::isFinal) && !first.equals(later)) {
                stage.findings()
                        .violated(
                                TransactionHistory.SERIALIZABLE,
                                "",
                                "one request has got both " + first + " and " + later);
            }
        }
    }
}
