package dev.quorate.core.coordination.transaction;

import dev.quorate.core.consensus.Registers;
import dev.quorate.core.coordination.linearizable.IntentWaits;
import dev.quorate.core.coordination.request.Forwarder;
import dev.quorate.core.model.Key;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Result;
import dev.quorate.core.operation.TransactionStep;
import dev.quorate.core.operation.TransactionStep.StepAnswer;
import dev.quorate.core.peer.OwnNode;
import dev.quorate.core.replica.Keyspace;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.runtime.TaskWindow;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Brings steps to the owners of their registers, and repeats them after temporary failures. Confined to the event loop. */
final class StepSender {
    /** With more steps under way, those that end a transaction are not repeated. The sweep, or a request that waits, does their work later. */
    private static final int MAX_OPEN = 65_536;

    /**
     * Of one transaction. A thousand steps at once would keep their first owners busy for so long that the steps went to the next ones too, and all owners
     * became rivals for each key (transactions.md M14).
     */
    private static final int MAX_OPEN_OF_A_TRANSACTION = 128;

    private static final long MIN_PAUSE_NANOS = 2_000_000;
    private static final long MAX_PAUSE_NANOS = 200_000_000;

    /** The time for a step that ends a transaction, in default timeouts. No client's deadline limits it. */
    private static final int RELEASE_TIMEOUTS = 5;

    private final LocalReplica local;
    private final NodeContext node;
    private final Forwarder forwarder;
    private final OwnNode own;
    private final Metrics.Counter repeated;
    private int open;

    StepSender(LocalReplica local, Forwarder forwarder, OwnNode own) {
        this.local = local;
        this.node = local.node();
        this.forwarder = forwarder;
        this.own = own;
        this.repeated = node.metrics().counter("transaction_steps_repeated_total", "Steps of transactions sent again");
        node.metrics().gauge("transaction_steps", "Steps of transactions under way", () -> open);
    }

    /** Whether another try soon would meet the same obstacle, so that the client should hear of it at once. */
    static boolean lasts(Failure failure) {
        return switch (failure.kind()) {
            case OVERLOADED -> IntentWaits.hasLostItsTurn(failure);
            case QUORUM_NOT_MET, DEADLINE, NODE_STARTING, NODE_DRAINING, OUTCOME_UNKNOWN -> false;
            default -> true;
        };
    }

    static TaskWindow newWindow() {
        return new TaskWindow(MAX_OPEN_OF_A_TRANSACTION);
    }

    int open() {
        return open;
    }

    /** For the steps before the decision. {@code done} is called once. */
    void send(
            Key key,
            TransactionStep step,
            long deadlineNanos,
            BooleanSupplier wanted,
            Consumer<Result<StepAnswer>> done) {
        open++;
        new OpenStep(key, step, deadlineNanos, wanted, done).send();
    }

    /** For the steps that end a transaction, which go on after its client has left. */
    void release(Key key, TransactionStep step, Consumer<Result<StepAnswer>> done) {
        long deadlineNanos = node.clock().nanos()
                + RELEASE_TIMEOUTS * local.config().defaultTimeout().toNanos();
        send(key, step, deadlineNanos, () -> open <= MAX_OPEN, done);
    }

    /** As {@link #send}, for one of many keys. {@code done} is not called if the step is no longer wanted at its turn. */
    void send(
            TaskWindow window,
            Key key,
            TransactionStep step,
            long deadlineNanos,
            BooleanSupplier wanted,
            Consumer<Result<StepAnswer>> done) {
        window.add(ended -> {
            if (wanted.getAsBoolean()) {
                send(key, step, deadlineNanos, wanted, done.andThen(result -> ended.run()));
            } else {
                ended.run();
            }
        });
    }

    /** As {@link #release}, for one of many keys. */
    void release(TaskWindow window, Key key, TransactionStep step, Consumer<Result<StepAnswer>> done) {
        window.add(ended -> release(key, step, done.andThen(result -> ended.run())));
    }

    private final class OpenStep {
        private final Key key;
        private final TransactionStep step;
        private final long deadlineNanos;
        private final BooleanSupplier wanted;
        private final Consumer<Result<StepAnswer>> done;
        private long patienceNanos = local.config().defaultTimeout().toNanos();
        private long pauseNanos = MIN_PAUSE_NANOS;

        OpenStep(
                Key key,
                TransactionStep step,
                long deadlineNanos,
                BooleanSupplier wanted,
                Consumer<Result<StepAnswer>> done) {
            this.key = key;
            this.step = step;
            this.deadlineNanos = deadlineNanos;
            this.wanted = wanted;
            this.done = done;
        }

        void send() {
            Keyspace keyspace = local.keyspace();
            if (keyspace.isDropped(key)) {
                end(
                        step instanceof TransactionStep.Resolve
                                ? Result.of(TransactionStep.StepDone.INSTANCE)
                                : Result.failed(Failure.of(Failure.Kind.BUCKET_NOT_FOUND)
                                        .with("buckets", keyspace.names())));
            } else if (!keyspace.knowsBucketOf(key)) {
                // It may be new, and then its intent is still there.
                failed(Failure.of(Failure.Kind.NODE_STARTING)
                        .with("node", node.self())
                        .with("cause", "it does not know the bucket of a key yet"));
            } else {
                Duration timeout = Duration.ofNanos(
                        Math.min(patienceNanos, node.timeUntil(deadlineNanos).toNanos()));
                forwarder.stepInOrder(key, step, own, timeout, this::answered);
            }
        }

        private void answered(Result<StepAnswer> result) {
            if (result instanceof Result.Failed<StepAnswer> failed) {
                failed(failed.failure());
            } else {
                end(result);
            }
        }

        private void failed(Failure failure) {
            boolean repeats = step.releases()
                    || local.keyspace().isDropped(key)
                    || !(lasts(failure) || failure.kind() == Failure.Kind.OUTCOME_UNKNOWN);
            Duration pause =
                    Duration.ofNanos((long) (pauseNanos * (1 + node.random().nextDouble()) / 2));
            if (!repeats || node.timeUntil(deadlineNanos).compareTo(pause) <= 0) {
                end(Result.failed(failure));
                return;
            }
            // A lock that has only waited for its key keeps its turn short.
            if (!failure.details().containsKey(Registers.WAITING)) {
                pauseNanos = Math.min(MAX_PAUSE_NANOS, 2 * pauseNanos);
                patienceNanos =
                        Math.min(2 * patienceNanos, local.config().maxTimeout().toNanos());
            }
            node.loop().after(pause, () -> {
                if (wanted.getAsBoolean()) {
                    repeated.increment();
                    send();
                } else {
                    end(Result.failed(failure));
                }
            });
        }

        private void end(Result<StepAnswer> result) {
            open--;
            done.accept(result);
        }
    }
}
