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
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Stands in front of {@link Registers}, and lets the requests for a locked key wait until its intent has gone. It has that intent settled if an older
 * transaction wants the key, or after the lock timeout (transactions.md M6). Safety needs nothing of this class but that a waiting request gets no answer from
 * the locked state. Confined to the event loop.
 */
public final class IntentWaits {
    /** Ends the intent of a run by its record. */
    public interface Settler {
        /** {@code done} learns whether the key is free of that run. */
        void settle(Key key, Intent.Run run, Consumer<Boolean> done);
    }

    /** Plain requests come first, and then the oldest lock. */
    private static final Comparator<Request> TURNS =
            Comparator.comparing(Request::run, Comparator.nullsFirst(Comparator.naturalOrder()));

    private final NodeContext node;
    private final Registers registers;
    private final Metrics.Counter waited;
    private final Metrics.Counter wounds;
    private final Metrics.Counter timeouts;

    // Only used for look-ups: its order is never visible.
    private final Map<KeyHash, AwaitedKey> lockedKeys = new HashMap<>();
    private Settler settler = (key, run, done) -> done.accept(false);

    IntentWaits(NodeContext node, Registers registers) {
        this.node = node;
        this.registers = registers;
        Metrics metrics = node.metrics();
        this.waited = metrics.counter("transaction_waits_total", "Times that a request has waited for a locked key");
        this.wounds = metrics.counter("transaction_wounds_total", "Locks ended for an older transaction");
        this.timeouts =
                metrics.counter("transaction_lock_timeouts_total", "Locks ended because requests had waited too long");
        metrics.gauge("transaction_awaited_keys", "Locked keys for which requests wait", lockedKeys::size);
    }

    void settleWith(Settler by) {
        settler = by;
    }

    /** As {@link Registers#submit}, but {@code done} gets no state for whose intent the operation waits. */
    void submit(RegisterOperation operation, Key key, KeyHash hash, Duration timeout, Consumer<Result<Chosen>> done) {
        new Request(operation, key, hash, node.clock().nanos() + timeout.toNanos(), done).start(timeout);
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
        private final RegisterOperation operation;
        private final Key key;
        private final KeyHash hash;
        private final long deadlineNanos;
        private final Consumer<Result<Chosen>> done;
        private DeadlineWheel.Handle timer = DeadlineWheel.Handle.NONE;

        Request(RegisterOperation operation, Key key, KeyHash hash, long deadlineNanos, Consumer<Result<Chosen>> done) {
            this.operation = operation;
            this.key = key;
            this.hash = hash;
            this.deadlineNanos = deadlineNanos;
            this.done = done;
        }

        /** Null for a plain request. */
        Intent.@Nullable Run run() {
            return operation instanceof RegisterOperation.ApplyStep take
                            && take.step() instanceof TransactionStep.Lock lock
                    ? lock.run()
                    : null;
        }

        void start(Duration timeout) {
            AwaitedKey locked = locked(hash);
            if (locked != null && operation.waitsFor(locked.intent)) {
                locked.add(this);
            } else {
                registers.submit(operation, key, hash, timeout, this);
            }
        }

        @Override
        public void accept(Result<Chosen> result) {
            if (!(result instanceof Result.Answered<Chosen> chosen)) {
                done.accept(result);
                return;
            }
            Intent intent = chosen.answer().state().intent();
            AwaitedKey known = locked(hash);
            if (known != null && (intent == null || !intent.run().equals(known.intent.run()))) {
                known.wake();
            }
            if (intent != null && operation.waitsFor(intent)) {
                lockedKeys
                        .computeIfAbsent(hash, none -> new AwaitedKey(key, hash, intent))
                        .add(this);
            } else {
                done.accept(result);
            }
        }

        void refuse() {
            timer.cancel();
            done.accept(Result.failed(stillLocked()));
        }
    }

    /** A key that was last seen with an intent. Its timer outlives the requests, or calls with short deadlines would never free the key. */
    private final class AwaitedKey {
        private final Key key;
        private final KeyHash hash;
        private final Intent intent;
        private final Set<Request> waiting = new LinkedHashSet<>();
        private DeadlineWheel.Handle timer;
        private boolean settling;

        AwaitedKey(Key key, KeyHash hash, Intent intent) {
            this.key = key;
            this.hash = hash;
            this.intent = intent.with(null);
            this.timer = node.timers().after(Duration.ofMillis(intent.timeoutMillis()), this::timeOut);
        }

        void add(Request request) {
            if (waiting.size() >= Registers.MAX_WAITING) {
                request.done.accept(Result.failed(registers.refusalOfFullQueue()));
                return;
            }
            waited.increment();
            waiting.add(request);
            request.timer = node.timers().after(node.timeUntil(request.deadlineNanos), () -> {
                waiting.remove(request);
                request.refuse();
            });
            Intent.Run run = request.run();
            if (run != null && run.compareTo(intent.run()) < 0) {
                settle(wounds);
            }
        }

        /** The waiting locks go back to their coordinators. Each one of a dead node would otherwise cost another timeout. */
        private void timeOut() {
            List<Request> locks =
                    waiting.stream().filter(request -> request.run() != null).toList();
            locks.forEach(waiting::remove);
            locks.forEach(Request::refuse);
            settle(timeouts);
        }

        private void settle(Metrics.Counter cause) {
            if (!settling) {
                settling = true;
                cause.increment();
                settler.settle(key, intent.run(), this::settled);
            }
        }

        private void settled(boolean free) {
            settling = false;
            if (lockedKeys.get(hash) != this) {
                return;
            }
            if (free || waiting.isEmpty()) {
                wake();
            } else {
                timer.cancel();
                timer = node.timers().after(Duration.ofMillis(intent.timeoutMillis()), this::timeOut);
            }
        }

        void wake() {
            lockedKeys.remove(hash);
            timer.cancel();
            for (Request request : waiting.stream().sorted(TURNS).toList()) {
                request.timer.cancel();
                request.start(node.timeUntil(request.deadlineNanos));
            }
        }
    }
}
