package dev.quorate.gateway.steps;

import dev.quorate.gateway.refusals.Limits;
import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.gateway.store.Store;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * Runs units against the cluster, each at one moment between its submission and its outcome. Units that share a key run in the order of their submission. The
 * connections bound the number of units. Confined to the loop.
 *
 * @param <S> the state of one key
 */
public final class Steps<S extends State<S>> {
    /** A step applies no further unit once its answers have this size. */
    public static final int MAX_ANSWER_BYTES = 16 << 20;

    public static final Refusal CALLER_GONE =
            new Refusal(Refusal.Kind.BUSY, "a closed connection", "the connection is closed");

    /** A step has one deadline for each so many keys. */
    private static final int KEYS_OF_DEADLINE = 256;

    /** Since the start. */
    public static final class Counts {
        long started;
        long transactions;
        long atomicReads;
        long separations;
        long conflicts;
        long repeatedReads;
        long answeredReads;

        public long started() {
            return started;
        }

        public long transactions() {
            return transactions;
        }

        public long atomicReads() {
            return atomicReads;
        }

        public long separations() {
            return separations;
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
    }

    private final Store store;
    private final State.Source<S> states;
    private final Loop loop;
    private final Executor workers;
    private final RandomGenerator random;
    private final long deadlineNanos;
    private final HeldValues values;
    private final KeyQueues<S> queues = new KeyQueues<>();
    private final Counts counts = new Counts();
    private boolean startScheduled;
    private int running;
    private int runningKeys;

    /**
     * @param workers run the units that need one, and get at most one task for each running step
     * @param deadline of a step of up to 256 keys. A unit waits at most as long for its step
     * @param valueBytes the memory for the values of running steps
     */
    public Steps(
            Store store,
            State.Source<S> states,
            Loop loop,
            Executor workers,
            RandomGenerator random,
            Duration deadline,
            long valueBytes) {
        this.values = new HeldValues(valueBytes);
        this.store = store;
        this.states = states;
        this.loop = loop;
        this.workers = workers;
        this.random = random;
        this.deadlineNanos = deadline.toNanos();
    }

    /** The caller is told later, never during this call. */
    public <A> void submit(Unit<S, A> unit, Caller<A> caller) {
        long keyBytes = unit.keys().stream().mapToLong(key -> key.name().length).sum();
        Refusal excess = Limits.excessOfKeys(unit.keys().size(), keyBytes);
        if (excess == null) {
            queues.add(new Submission<>(unit, caller, loop.nanos()));
            scheduleStart();
        } else {
            loop.execute(() -> caller.ended(Outcome.refused(excess)));
        }
    }

    public int running() {
        return running;
    }

    /** Steps whose keys are free, and that wait because the most are running. */
    public int waiting() {
        return queues.ready();
    }

    public long valueBytes() {
        return values.heldBytes();
    }

    public Counts counts() {
        return counts;
    }

    /** Ends the unit if its connection is broken. */
    static boolean isWanted(Submission<?, ?> unit) {
        boolean gone = unit.caller.isGone();
        if (gone) {
            unit.refused(CALLER_GONE).deliver();
        }
        return !gone;
    }

    /** @param pauseNanos before the next step of any of its keys */
    void ended(Turn<S> turn, long pauseNanos) {
        running--;
        runningKeys -= weightOf(turn);
        if (pauseNanos > 0) {
            loop.after(pauseNanos, () -> release(turn));
            scheduleStart();
        } else {
            release(turn);
        }
    }

    HeldValues values() {
        return values;
    }

    Store store() {
        return store;
    }

    State.Source<S> states() {
        return states;
    }

    Loop loop() {
        return loop;
    }

    Executor workers() {
        return workers;
    }

    RandomGenerator random() {
        return random;
    }

    long deadlineNanosFor(int keys) {
        return deadlineNanos * Math.max(1, (keys + KEYS_OF_DEADLINE - 1) / KEYS_OF_DEADLINE);
    }

    /** A step of more keys reads them in one call, whose answer has a limit of its own. */
    private static int weightOf(Turn<?> turn) {
        return Math.max(1, Math.min(turn.keys(), Turn.MAX_SHARED_KEYS));
    }

    private void release(Turn<S> turn) {
        queues.release(turn);
        scheduleStart();
    }

    /** Not at once, so that the requests of one pipeline share a step. */
    private void scheduleStart() {
        if (!startScheduled && queues.ready() > 0) {
            startScheduled = true;
            loop.execute(this::start);
        }
    }

    private void start() {
        startScheduled = false;
        while (runningKeys < values.mostKeys() && queues.ready() > 0) {
            Turn<S> turn = queues.take();
            running++;
            runningKeys += weightOf(turn);
            counts.started++;
            new Step<>(this, turn, turn.units().stream().filter(this::isInTime).toList()).attempt();
        }
    }

    /** Ends the unit if it has waited too long. */
    private boolean isInTime(Submission<S, ?> unit) {
        long waitedNanos = loop.nanos() - unit.arrivalNanos;
        if (waitedNanos > deadlineNanos) {
            unit.refused(waitedTooLong(waitedNanos)).deliver();
        }
        return waitedNanos <= deadlineNanos;
    }

    private Refusal waitedTooLong(long nanos) {
        return new Refusal(
                Refusal.Kind.BUSY,
                "the wait for earlier requests",
                "the request has waited " + TimeUnit.NANOSECONDS.toMillis(nanos) + " ms for earlier ones, more than "
                        + TimeUnit.NANOSECONDS.toMillis(deadlineNanos) + " ms; nothing was written");
    }
}
