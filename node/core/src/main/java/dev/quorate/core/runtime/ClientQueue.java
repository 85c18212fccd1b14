package dev.quorate.core.runtime;

import dev.quorate.core.model.Check;
import java.time.Duration;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * The calls of one connection that wait for their start, in their order. It decides whether the next operation starts, waits or is refused; {@link
 * ClientTurns} decides when it is asked.
 *
 * <p>An operation is refused after half of its timeout, since it would hardly end in the other half. The queue is then more than a burst, so its limit is
 * {@link #SHORT_WAIT} until it is empty: otherwise every later operation would wait for half of its timeout too. Confined to the event loop.
 */
public final class ClientQueue {
    /** The memory of a waiting operation beyond its encoded size. */
    public static final int OPERATION_BYTES = 128;

    /** Streams are read while less than this waits, so that the node sees pings and the age of operations. Beyond it, flow control stops the client. */
    static final long READ_AHEAD_BYTES = 4 << 20;

    public static final Duration SHORT_WAIT = Duration.ofMillis(50);

    /** One connection may always have so many keys in transactions: two of the largest, or as many small ones as plain operations. */
    static final int MIN_TRANSACTION_KEYS = 256;

    /** A shorter wait is not taken off the timeout, which is no more precise. */
    private static final long NO_WAIT_NANOS = 1_000_000;

    /** A loop that lacks processor time spends a sixth of its time or more on starts. Below a twentieth, it waits for something else. */
    private static final int SPARE_TIME_DIVISOR = 20;

    /** For a queue that keeps growing or refuses operations, whose limit must not stay low merely because other clients use some of the loop. */
    private static final int SPARE_TIME_DIVISOR_IN_NEED = 8;

    /** Where {@link ClientTurns} keeps a queue. */
    enum Place {
        /** It has no calls. */
        NONE,
        /** It has its turn, or waits for it. */
        IN_TURN,
        /** Its next operation waits for the end of an earlier one. */
        HELD_BACK
    }

    private final ClientTurns turns;
    private final Capacity capacity;
    private final MeasuredWindow operations;
    /** It counts keys. In one window with the other operations, a large transaction would hold up each get of its connection. */
    private final MeasuredWindow transactions;

    private final ArrayDeque<WaitingCall> calls = new ArrayDeque<>(2);
    /** Calls that wait for earlier ones of their kind to end, in their order. The streams of the connection go on meanwhile. */
    private final ArrayDeque<WaitingCall> overtaken = new ArrayDeque<>(0);

    /** Calls that each wait for a condition of their own. Each turn looks at the first, and each tick at all. */
    private final ArrayDeque<WaitingCall> alone = new ArrayDeque<>(0);

    private long waitingBytes;
    private boolean standing;

    Place place = Place.NONE;

    ClientQueue(ClientTurns turns, Capacity capacity) {
        this.turns = turns;
        this.capacity = capacity;
        this.operations = new MeasuredWindow(OperationWindow.LEAST);
        this.transactions = new MeasuredWindow(MIN_TRANSACTION_KEYS);
    }

    /**
     * For how long an operation may wait for its start.
     *
     * @param standing whether another one has waited for too long since its queue was last empty
     */
    public static Duration maxWait(Duration timeout, boolean standing) {
        Duration half = Duration.ofNanos(timeout.toNanos() / 2);
        return standing && SHORT_WAIT.compareTo(half) < 0 ? SHORT_WAIT : half;
    }

    /** The time from which the wait of a request counts that is read now: the loop's previous look at its sockets. */
    public long arrivalNanos() {
        return turns.sockets.arrivalNanos();
    }

    /** See {@link Standstill#unreadSinceNanos}. */
    public long unreadSinceNanos() {
        return turns.standstill.unreadSinceNanos();
    }

    /** See {@link Standstill#whenPongIsDue}. */
    public void whenPongIsDue(Runnable pong) {
        turns.standstill.whenPongIsDue(pong);
    }

    /** Call when the call has a next operation, and is not in the queue. If nothing else waits, its operations start before this returns. */
    public void add(WaitingCall call) {
        calls.add(call);
        turns.offer(this);
        if (!overtaken.isEmpty() || !alone.isEmpty()) {
            wake();
        }
    }

    /** Has no effect on a call that is not in the queue. */
    public void remove(WaitingCall call) {
        if (!calls.remove(call) && !overtaken.remove(call)) {
            alone.remove(call);
        }
    }

    /** Counts the memory of waiting operations, each with {@link #OPERATION_BYTES}; negative when they have left. The queue is empty when it holds none. */
    public void hold(long bytes) {
        waitingBytes += bytes;
        Check.state(waitingBytes >= 0, "more bytes left a queue than entered it");
        capacity.arrived(bytes);
        standing &= waitingBytes > 0;
        if (bytes < 0) {
            operations.backlog.left(waitingBytes);
            transactions.backlog.left(waitingBytes);
        }
    }

    public long waitingBytes() {
        return waitingBytes;
    }

    /** Whether a call must be refused for lack of memory. One may always wait. */
    public boolean isFull() {
        return waitingBytes > 0 && capacity.isExhaustedForArrivals(waitingBytes);
    }

    /** Whether a stream whose operations wait may read another message. */
    public boolean mayReadAhead() {
        return isWithinReadAhead() && !capacity.isExhaustedForArrivals(waitingBytes + READ_AHEAD_BYTES);
    }

    /** Whether so little waits that a message which was asked for may still arrive, however scarce memory has become since. */
    public boolean isWithinReadAhead() {
        return waitingBytes < READ_AHEAD_BYTES;
    }

    /** An operation for one key has started; {@link #ended} follows. Pages are not counted, since they may wait for long on purpose. */
    public void began() {
        operations.window.began(1);
    }

    public void ended(long tookNanos) {
        operations.ended(1, tookNanos);
    }

    /** A transaction has started; {@link #transactionEnded} follows. */
    public void transactionBegan(int keys) {
        transactions.window.began(keys);
    }

    public void transactionEnded(int keys, long tookNanos) {
        transactions.ended(keys, tookNanos);
    }

    /** Whether the next transaction has to wait, however many keys it has. */
    public boolean holdsBackTransactions() {
        return !capacity.transactionsPaused && transactions.window.holdsBack();
    }

    /** Call when {@link WaitingCall#isHeldBack} may have become false. */
    public void wake() {
        turns.wake(this);
    }

    void tick() {
        operations.window.tick();
        transactions.window.tick();
        long nowNanos = turns.clock.nanos();
        for (int left = alone.size(); left > 0; left--) {
            WaitingCall call = alone.remove();
            (isDue(call, nowNanos) ? calls : alone).add(call);
        }
    }

    /** Null if no call waits. */
    @Nullable
    WaitingCall first() {
        return !calls.isEmpty() ? calls.peek() : overtaken.isEmpty() ? alone.peek() : overtaken.peek();
    }

    /** Starts or refuses one operation. Returns false if there is none, or if it is held back. */
    boolean serveNext(long nowNanos) {
        WaitingCall oldest = overtaken.peek();
        if (oldest != null && isDue(oldest, nowNanos)) {
            calls.addFirst(overtaken.remove());
        } else if (!alone.isEmpty() && isDue(alone.element(), nowNanos)) {
            calls.addFirst(alone.remove());
        }
        WaitingCall call = calls.peek();
        if (call == null) {
            return false;
        }
        try {
            boolean hasNext = call.hasNext();
            if (hasNext && !serve(call, nowNanos)) {
                // Only the window holds back all calls alike.
                return call != oldest
                        && call.isHeldBack()
                        && leave(call)
                        && (call.waitsAlone() ? alone : overtaken).add(call);
            }
            if (!hasNext || !call.hasNext()) {
                leave(call);
            } else if (calls.size() > 1 && leave(call)) {
                // A stream that never runs out of operations must not keep the other calls of its connection waiting.
                calls.add(call);
            }
        } catch (RuntimeException defect) {
            leave(call);
            turns.defects.accept(defect);
        }
        return true;
    }

    /** Whether a call that was held back can be started or refused. */
    private boolean isDue(WaitingCall call, long nowNanos) {
        long waitedNanos = nowNanos - call.arrivedNanos();
        return !call.isHeldBack()
                || (waitedNanos >= NO_WAIT_NANOS && isTooLong(waitedNanos, turns.bounded(call.timeout())));
    }

    /** Returns false if the call has removed itself meanwhile. */
    private boolean leave(WaitingCall call) {
        return calls.peek() == call && calls.poll() != null;
    }

    private boolean serve(WaitingCall call, long nowNanos) {
        long waitedNanos = Math.max(0, nowNanos - call.arrivedNanos());
        Duration timeout = call.timeout();
        Duration allowed = waitedNanos < NO_WAIT_NANOS ? null : turns.bounded(timeout);
        // A timeout that was over on arrival is no matter of load, and fails as such at its start.
        if (allowed != null && allowed.compareTo(Duration.ZERO) > 0 && isTooLong(waitedNanos, allowed)) {
            // One operation with a tiny timeout does not show that the queue stands.
            standing |= waitedNanos > SHORT_WAIT.toNanos();
            capacity.queueWaits.left(nowNanos, waitedNanos, true);
            call.refuseNext();
            return true;
        }
        if (mayBeGivenUp(call, timeout)) {
            capacity.queueWaits.left(nowNanos, waitedNanos, true);
            call.refuseNext();
            return true;
        }
        if (call.isHeldBack() || operations.window.holdsBack()) {
            return false;
        }
        capacity.queueWaits.left(nowNanos, waitedNanos, false);
        call.startNext(allowed == null ? timeout : (timeout == null ? allowed : timeout).minusNanos(waitedNanos));
        return true;
    }

    /** A client that has named no timeout is still waiting. */
    private boolean mayBeGivenUp(WaitingCall call, @Nullable Duration timeout) {
        return timeout != null
                && timeout.compareTo(Duration.ZERO) > 0
                && turns.standstill.refusesWrite(call.writeUnreadSinceNanos(), timeout);
    }

    private boolean isTooLong(long waitedNanos, Duration timeout) {
        return waitedNanos > maxWait(timeout, standing).toNanos();
    }

    /** A window, with what the loop and this queue have done during its present round. */
    private final class MeasuredWindow {
        final OperationWindow window;
        final BacklogTrend backlog = new BacklogTrend();
        private long roundBeganNanos;
        private long startingBeforeRoundNanos;

        MeasuredWindow(int least) {
            this.window = new OperationWindow(least, turns.defaultTimeout.dividedBy(4));
            beginRound();
        }

        void ended(int weight, long tookNanos) {
            if (window.ended(weight, tookNanos)) {
                long roundNanos = turns.clock.nanos() - roundBeganNanos;
                int divisor = backlog.endRound() || standing ? SPARE_TIME_DIVISOR_IN_NEED : SPARE_TIME_DIVISOR;
                window.endRound(turns.startingNanos() - startingBeforeRoundNanos < roundNanos / divisor);
                beginRound();
            }
            wake();
        }

        private void beginRound() {
            roundBeganNanos = turns.clock.nanos();
            startingBeforeRoundNanos = turns.startingNanos();
        }
    }
}
