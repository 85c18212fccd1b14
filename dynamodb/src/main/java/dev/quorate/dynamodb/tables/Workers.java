package dev.quorate.dynamodb.tables;

import dev.quorate.dynamodb.requests.DynamoException;
import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.gateway.refusals.Refusals;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Runs one kind of background work in steps, at most once for each table with an unfinished change. It repeats a step that has failed. If that does not help,
 * it rests and then ends, and the next read of the definition starts the work again. Confined to the loop.
 */
@SuppressWarnings("UndefinedEquals") // Waiters are told apart by their identity.
final class Workers<W extends Workers.Work> {
    /** The gateway that has stored a change has usually finished it by then. */
    private static final Duration HEAD_START = Duration.ofMillis(500);

    private static final Duration MIN_PAUSE = Duration.ofMillis(5);
    private static final Duration MAX_PAUSE = Duration.ofSeconds(1);
    private static final Duration REST = Duration.ofSeconds(30);
    private static final int MAX_FAILURES_IN_A_ROW = 30;

    interface Work {
        /** Each step begins with a read of the definition. */
        CompletableFuture<Next> step();
    }

    /** When the next step begins. */
    record Next(Kind kind, long pauseNanos) {
        enum Kind {
            PAUSE,
            POLL,
            DONE
        }

        static final Next NOW = after(0);

        /** After a pause that grows, while the work waits for the nodes. */
        static final Next POLL = new Next(Kind.POLL, 0);

        static final Next DONE = new Next(Kind.DONE, 0);

        static Next after(long pauseNanos) {
            return new Next(Kind.PAUSE, pauseNanos);
        }
    }

    private final Namespace namespace;
    private final Function<String, W> works;
    private final Map<String, Worker> running = new HashMap<>();
    private long failedSteps;

    Workers(Namespace namespace, Function<String, W> works) {
        this.namespace = namespace;
        this.works = works;
    }

    int size() {
        return running.size();
    }

    long failedSteps() {
        return failedSteps;
    }

    /** For a change that any gateway may have stored. */
    void notice(String table) {
        if (!running.containsKey(table)) {
            Worker worker = running.computeIfAbsent(table, Worker::new);
            worker.schedule(HEAD_START.toNanos(), worker::step);
        }
    }

    /** For a change that this gateway has stored. The future completes when the work ends, or the patience does. */
    CompletableFuture<W> start(String table, Duration patience) {
        Worker worker = running.computeIfAbsent(table, Worker::new);
        CompletableFuture<W> waiter = new CompletableFuture<>();
        worker.waiters.add(waiter);
        namespace.loop().after(patience.toNanos(), () -> {
            worker.waiters.remove(waiter);
            waiter.complete(worker.work);
        });
        worker.wake();
        return waiter;
    }

    private final class Worker {
        final String table;
        final W work;
        final Set<CompletableFuture<W>> waiters = new LinkedHashSet<>();
        private long pollNanos = MIN_PAUSE.toNanos();
        private int failures;
        private boolean stepping;

        /** Whether the running step may have read the definition before its last change. */
        private boolean outdated;

        /** Only the latest timer counts. */
        private long timers;

        Worker(String table) {
            this.table = table;
            this.work = works.apply(table);
        }

        void wake() {
            pollNanos = MIN_PAUSE.toNanos();
            failures = 0;
            outdated = stepping;
            if (!stepping) {
                schedule(0, this::step);
            }
        }

        void schedule(long pauseNanos, Runnable task) {
            long timer = ++timers;
            namespace.loop().after(pauseNanos, () -> {
                if (timer == timers) {
                    task.run();
                }
            });
        }

        void step() {
            stepping = true;
            outdated = false;
            var unused = work.step().whenComplete((next, failure) -> {
                stepping = false;
                if (outdated) {
                    schedule(0, this::step);
                } else if (failure == null) {
                    succeeded(next);
                } else {
                    failed(Refusals.unwrapped(failure));
                }
            });
        }

        private void succeeded(Next next) {
            failures = 0;
            switch (next.kind()) {
                case PAUSE -> schedule(next.pauseNanos(), this::step);
                case POLL -> poll();
                case DONE -> end();
            }
        }

        private void poll() {
            schedule(pollNanos, this::step);
            pollNanos = Math.min(pollNanos + pollNanos / 2, MAX_PAUSE.toNanos());
        }

        private void failed(Throwable failure) {
            failedSteps++;
            boolean denied = failure instanceof Refusal refusal && refusal.kind() == Refusal.Kind.DENIED;
            if (!denied && ++failures < MAX_FAILURES_IN_A_ROW) {
                poll();
                return;
            }
            // Only the reason of a failed read or write, since its message may quote a key.
            String cause = failure instanceof Refusal refusal && refusal.isFromCluster()
                    ? refusal.subject()
                    : failure instanceof DynamoException
                            ? failure.getMessage()
                            : Refusals.of(failure).getMessage();
            namespace
                    .log()
                    .accept("warning: this gateway cannot finish the change of the table " + table + ": " + cause
                            + ". Any gateway that reads the table's definition tries again, this one after "
                            + REST.toSeconds() + " s");
            schedule(REST.toNanos(), this::end);
        }

        private void end() {
            running.remove(table);
            List.copyOf(waiters).forEach(waiter -> waiter.complete(work));
        }
    }
}
