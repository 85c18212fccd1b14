package dev.quorate.redis.steps;

import dev.quorate.redis.commands.KeyState;
import dev.quorate.redis.commands.Plan;
import dev.quorate.redis.commands.Refusal;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a queue of units for each key, and runs one {@link Step} after the other on it. The connections bound the number of units. Confined to the loop.
 */
public final class Steps {
    private static final int MOST_UNITS_OF_STEP = 256;

    static final Refusal CALLER_GONE =
            new Refusal(Refusal.Kind.BUSY, "a closed connection", "the connection is closed");

    private final Store store;
    private final Loop loop;
    private final Executor workers;
    private final RandomGenerator random;
    private final long deadlineNanos;
    private final HeldValues values;
    private final Map<DatabaseKey, KeyQueue> queues = new HashMap<>();
    private final Deque<KeyQueue> ready = new ArrayDeque<>();
    private boolean startScheduled;
    private int running;
    private long started;
    private long conflicts;
    private long repeatedReads;
    private long answeredReads;

    /**
     * @param workers run scripts
     * @param deadline of a step. A unit waits at most as long for its step
     * @param valueBytes the memory for the values of running steps
     */
    public Steps(Store store, Loop loop, Executor workers, RandomGenerator random, Duration deadline, long valueBytes) {
        this.values = new HeldValues(valueBytes);
        this.store = store;
        this.loop = loop;
        this.workers = workers;
        this.random = random;
        this.deadlineNanos = deadline.toNanos();
    }

    /** @param key null if no part has one */
    void submit(@Nullable DatabaseKey key, List<Plan.Part> parts, Caller caller) {
        Unit unit = new Unit(parts, caller, loop.nanos());
        if (key == null) {
            KeyState state = KeyState.withoutKey(loop.wallMillis());
            Deadline deadline = new Deadline(loop, deadlineNanos);
            loop.when(
                    CompletableFuture.supplyAsync(
                            () -> unit.applyTo(state, deadline), unit.hasScript() ? workers : Runnable::run),
                    caller::ended,
                    defect -> caller.ended(Outcome.of(defect)));
            return;
        }
        KeyQueue queue = queues.get(key);
        if (queue == null) {
            queue = new KeyQueue(key, new ArrayDeque<>(2));
            queues.put(key, queue);
            makeReady(queue);
        }
        queue.waiting().add(unit);
    }

    public int running() {
        return running;
    }

    /** Keys that wait because the most steps are running. */
    public int waitingKeys() {
        return ready.size();
    }

    public long valueBytes() {
        return values.heldBytes();
    }

    public long started() {
        return started;
    }

    public long conflicts() {
        return conflicts;
    }

    public long repeatedReads() {
        return repeatedReads;
    }

    public long answeredReads() {
        return answeredReads;
    }

    /** Ends the unit if its connection is closed. */
    static boolean isWanted(Unit unit) {
        boolean gone = unit.caller().isGone();
        if (gone) {
            unit.caller().ended(Outcome.of(CALLER_GONE));
        }
        return !gone;
    }

    /** @param pauseNanos before the key's next step */
    void ended(KeyQueue queue, long pauseNanos) {
        running--;
        if (pauseNanos > 0) {
            loop.after(pauseNanos, () -> proceed(queue));
        } else {
            proceed(queue);
        }
        scheduleStart();
    }

    void conflicted() {
        conflicts++;
    }

    void readIsRepeated() {
        repeatedReads++;
    }

    void readIsAnswered() {
        answeredReads++;
    }

    HeldValues values() {
        return values;
    }

    Store store() {
        return store;
    }

    Executor workers() {
        return workers;
    }

    RandomGenerator random() {
        return random;
    }

    long deadlineNanos() {
        return deadlineNanos;
    }

    private void proceed(KeyQueue queue) {
        if (queue.waiting().isEmpty()) {
            queues.remove(queue.key());
        } else {
            makeReady(queue);
        }
    }

    private void makeReady(KeyQueue queue) {
        ready.add(queue);
        scheduleStart();
    }

    /** Not at once, so that the commands of one pipeline share a step. */
    private void scheduleStart() {
        if (!startScheduled && !ready.isEmpty()) {
            startScheduled = true;
            loop.execute(this::start);
        }
    }

    private void start() {
        startScheduled = false;
        while (running < values.mostSteps() && !ready.isEmpty()) {
            KeyQueue queue = ready.remove();
            running++;
            started++;
            new Step(this, loop, queue, take(queue)).attempt();
        }
    }

    private List<Unit> take(KeyQueue queue) {
        List<Unit> units = new ArrayList<>();
        long nowNanos = loop.nanos();
        while (units.size() < MOST_UNITS_OF_STEP && !queue.waiting().isEmpty()) {
            Unit unit = queue.waiting().remove();
            if (nowNanos - unit.arrivalNanos() <= deadlineNanos) {
                units.add(unit);
            } else {
                unit.caller().ended(Outcome.of(waitedTooLong(nowNanos - unit.arrivalNanos())));
            }
        }
        return units;
    }

    private Refusal waitedTooLong(long nanos) {
        return new Refusal(
                Refusal.Kind.BUSY,
                "the wait for earlier commands",
                "the command has waited " + TimeUnit.NANOSECONDS.toMillis(nanos) + " ms for earlier ones, more than "
                        + TimeUnit.NANOSECONDS.toMillis(deadlineNanos) + " ms; nothing was written");
    }
}
