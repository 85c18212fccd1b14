package dev.quorate.core.coordination.linearizable;

import dev.quorate.core.consensus.Chosen;
import dev.quorate.core.consensus.RegisterOperation;
import dev.quorate.core.consensus.Registers;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Result;
import dev.quorate.core.operation.TransactionStep;
import dev.quorate.core.runtime.DeadlineWheel;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.version.Intent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Stands in front of {@link Registers}, and lets the requests for a locked key wait until its intent has gone. It has that intent settled if an older
 * transaction wants the key, or after the lock timeout (transactions.md M6). A late lock leaves its turn to those that are not. Safety needs nothing of
 * this class but that a waiting request gets no answer from the locked state. Confined to the event loop.
 */
public final class IntentWaits {
    /** Ends the intent of a run by its record. */
    public interface Settler {
        /**
         * @param abandoned whether its timeout has passed, so that the other keys of a commit would each cost another one
         * @param done learns whether the key is free of that run
         */
        void settle(Key key, Intent.Run run, boolean abandoned, Consumer<Boolean> done);
    }

    private static final String BUSY_KEY = "transactions";

    /** Fewer requests show no overload. They have met a stall, or a transaction that is large. */
    private static final int MIN_WAITING_TO_SHED = 8;

    /** Plain requests come first, and then the oldest lock. */
    private static final Comparator<Request> TURNS = Comparator.comparing(
                    Request::age, Comparator.nullsFirst(Comparator.<Intent.Age>naturalOrder()))
            .thenComparingLong(request -> request.number);

    private final NodeContext node;
    private final Registers registers;
    private final Metrics.Counter waited;
    private final Metrics.Counter wounds;
    private final Metrics.Counter timeouts;
    private final Metrics.Counter shed;

    // Only used for look-ups: its order is never visible.
    private final Map<KeyHash, AwaitedKey> lockedKeys = new HashMap<>();
    private Settler settler = (key, run, abandoned, done) -> done.accept(false);
    private long requests;

    IntentWaits(NodeContext node, Registers registers) {
        this.node = node;
        this.registers = registers;
        Metrics metrics = node.metrics();
        this.waited = metrics.counter("transaction_waits_total", "Times that a request has waited for a locked key");
        this.wounds = metrics.counter("transaction_wounds_total", "Locks ended for an older transaction");
        this.timeouts =
                metrics.counter("transaction_lock_timeouts_total", "Locks ended because requests had waited too long");
        this.shed =
                metrics.counter("transaction_locks_shed_total", "Late locks refused for others with more time left");
        metrics.gauge("transaction_awaited_keys", "Locked keys for which requests wait", lockedKeys::size);
    }

    /** Whether a lock was refused because it was late. Sent again, it would be refused again. */
    public static boolean hasLostItsTurn(Failure failure) {
        return BUSY_KEY.equals(failure.details().get(Registers.WAITING));
    }

    void settleWith(Settler by) {
        settler = by;
    }

    /** As {@link Registers#submit}, but {@code done} gets no state for whose intent the operation waits. */
    void submit(RegisterOperation operation, Key key, KeyHash hash, Duration timeout, Consumer<Result<Chosen>> done) {
        new Request(operation, key, hash, timeout, done).start(timeout);
    }

    private @Nullable AwaitedKey locked(KeyHash hash) {
        return lockedKeys.isEmpty() ? null : lockedKeys.get(hash);
    }

    /** Its detail keeps the request from going to a rival owner. */
    private Failure stillLocked() {
        return Failure.of(Failure.Kind.OVERLOADED)
                .with("node", node.self())
                .with(Registers.WAITING, "transaction")
                .with("cause", "the key is locked by a transaction");
    }

    private final class Request implements Consumer<Result<Chosen>> {
        private final long number = ++requests;
        private final RegisterOperation operation;
        private final Key key;
        private final KeyHash hash;
        private final long deadlineNanos;

        /** A lock is back at its coordinator before that gives this owner up, and makes another one its rival. It is then sent again. */
        private final long endOfWaitNanos;

        private final Consumer<Result<Chosen>> done;
        private DeadlineWheel.Handle timer = DeadlineWheel.Handle.NONE;

        Request(RegisterOperation operation, Key key, KeyHash hash, Duration timeout, Consumer<Result<Chosen>> done) {
            this.operation = operation;
            this.key = key;
            this.hash = hash;
            this.deadlineNanos = node.clock().nanos() + timeout.toNanos();
            this.endOfWaitNanos = deadlineNanos - (lock() == null ? 0 : timeout.toNanos() / 4);
            this.done = done;
        }

        /** Null for a plain request. */
        TransactionStep.@Nullable Lock lock() {
            return operation instanceof RegisterOperation.ApplyStep take
                            && take.step() instanceof TransactionStep.Lock lock
                    ? lock
                    : null;
        }

        Intent.@Nullable Run run() {
            TransactionStep.Lock lock = lock();
            return lock == null ? null : lock.run();
        }

        Intent.@Nullable Age age() {
            TransactionStep.Lock lock = lock();
            return lock == null ? null : lock.age();
        }

        void start(Duration timeout) {
            AwaitedKey locked = locked(hash);
            if (locked != null && locked.intent != null && operation.waitsFor(locked.intent)) {
                locked.add(this);
            } else {
                registers.submit(operation, key, hash, timeout, this);
            }
        }

        void startAgain() {
            timer.cancel();
            start(node.timeUntil(deadlineNanos));
        }

        @Override
        public void accept(Result<Chosen> result) {
            Intent intent = result.match(chosen -> chosen.state().intent(), failure -> null);
            AwaitedKey known = locked(hash);
            if (known != null && (result instanceof Result.Answered || known.next == this)) {
                known.saw(intent, this);
            }
            if (intent == null || !operation.waitsFor(intent)) {
                done.accept(result);
                return;
            }
            lockedKeys
                    .computeIfAbsent(hash, none -> new AwaitedKey(key, hash, intent))
                    .add(this);
        }

        void refuse(Failure failure) {
            timer.cancel();
            done.accept(Result.failed(failure));
        }
    }

    /**
     * A key that was last seen with an intent, or that the next lock is taking. Its timer outlives the requests, or calls with short deadlines would never free
     * the key.
     */
    private final class AwaitedKey {
        private final Key key;
        private final KeyHash hash;
        private final NavigableSet<Request> waiting = new TreeSet<>(TURNS);

        // One of these two is null.
        private @Nullable Intent intent;
        private @Nullable Request next;

        private DeadlineWheel.Handle timer = DeadlineWheel.Handle.NONE;
        private boolean settling;

        AwaitedKey(Key key, KeyHash hash, Intent intent) {
            this.key = key;
            this.hash = hash;
            lockedBy(intent);
        }

        private void lockedBy(Intent holder) {
            await(holder, holder.millisLeft(node.clock().wallMillis()));
        }

        private void await(Intent holder, long millis) {
            intent = holder.with(null);
            next = null;
            settling = false;
            timer = node.timers().after(Duration.ofMillis(millis), this::timeOut);
        }

        /** A request has ended on a state with this intent. If it is the next lock, it may also have failed. */
        void saw(@Nullable Intent seen, Request by) {
            if (seen == null) {
                if (intent != null) {
                    passOn();
                } else if (by == next) {
                    wakeAll();
                }
            } else if (next != null && seen.run().equals(next.run())) {
                lockedBy(seen);
                startLocksOf(seen.run());
            } else if (intent == null || !seen.run().equals(intent.run())) {
                wakeAll();
            }
        }

        /** Those of other attempts are younger, and so had their places further back. */
        private void startLocksOf(Intent.Run holder) {
            List<Request> sharing = waiting.stream()
                    .filter(request -> holder.equals(request.run()))
                    .toList();
            sharing.forEach(waiting::remove);
            sharing.forEach(Request::startAgain);
        }

        void add(Request request) {
            if (waiting.size() >= Registers.MAX_WAITING) {
                request.refuse(registers.refusalOfFullQueue());
                return;
            }
            if (sheds(request)) {
                return;
            }
            waited.increment();
            waiting.add(request);
            request.timer = node.timers().after(node.timeUntil(request.endOfWaitNanos), () -> {
                waiting.remove(request);
                request.refuse(stillLocked());
            });
            Intent.Age age = request.age();
            if (age != null && intent != null && age.compareTo(intent.age()) < 0) {
                wounds.add(settle(false) ? 1 : 0);
            }
        }

        /** If more transactions arrive than the key can serve, each would otherwise get its turn just before its deadline, and none would commit. */
        private boolean sheds(Request request) {
            long nowMillis = node.clock().wallMillis();
            TransactionStep.Lock lock = request.lock();
            TransactionStep.Lock youngest =
                    waiting.size() < MIN_WAITING_TO_SHED ? null : waiting.last().lock();
            if (lock == null
                    || nowMillis < lock.lateMillis()
                    || youngest == null
                    || nowMillis >= youngest.lateMillis()) {
                return false;
            }
            shed.increment();
            request.refuse(
                    stillLocked()
                            .with(Registers.WAITING, BUSY_KEY)
                            .with(
                                    "cause",
                                    "more transactions want this key than it can serve, and this one has waited for half of its timeout"));
            return true;
        }

        /** The waiting locks go back to their coordinators. Each one of a dead node would otherwise cost another timeout. */
        private void timeOut() {
            List<Request> locks =
                    waiting.stream().filter(request -> request.run() != null).toList();
            locks.forEach(waiting::remove);
            locks.forEach(request -> request.refuse(stillLocked()));
            timeouts.add(settle(true) ? 1 : 0);
        }

        /** Returns false if that is under way already. */
        private boolean settle(boolean abandoned) {
            Intent held = intent;
            if (settling || held == null) {
                return false;
            }
            settling = true;
            settler.settle(key, held.run(), abandoned, free -> settled(held, free));
            return true;
        }

        private void settled(Intent held, boolean free) {
            if (lockedKeys.get(hash) != this || intent != held) {
                return;
            }
            if (free || waiting.isEmpty()) {
                passOn();
            } else {
                timer.cancel();
                await(held, held.timeoutMillis());
            }
        }

        /** Starts the plain requests and the locks of the oldest run. The other locks stay, since each turn would otherwise cost as much as the queue is long. */
        private void passOn() {
            timer.cancel();
            intent = null;
            List<Request> due = new ArrayList<>();
            while (!waiting.isEmpty()
                    && (next == null || Objects.equals(waiting.first().run(), next.run()))) {
                Request request = Objects.requireNonNull(waiting.pollFirst());
                if (!sheds(request)) {
                    due.add(request);
                    next = next == null && request.run() != null ? request : next;
                }
            }
            if (waiting.isEmpty()) {
                lockedKeys.remove(hash);
            }
            due.forEach(Request::startAgain);
        }

        /** After a lock that has failed, the conditions of the others may fail as well, and one round can tell that of all. */
        private void wakeAll() {
            lockedKeys.remove(hash);
            timer.cancel();
            List.copyOf(waiting).forEach(Request::startAgain);
        }
    }
}
