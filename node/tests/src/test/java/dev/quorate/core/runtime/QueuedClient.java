package dev.quorate.core.runtime;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One connection to a {@link BusyLoop}. Each of its operations costs time at its start, waits for its replicas, and costs time at its end. */
final class QueuedClient {
    private static final Duration RETRY_AFTER = Duration.ofMillis(100);

    private final BusyLoop loop;
    private final String user;

    final ClientQueue queue;
    final List<@Nullable Duration> timeoutsAtStart = new ArrayList<>();

    /** From sending to the answer. */
    final List<Duration> answeredAfter = new ArrayList<>();

    Duration startCost = Duration.ofNanos(100_000);
    Duration endCost = Duration.ZERO;
    Supplier<Duration> replicas = () -> Duration.ofMillis(1);
    Runnable afterOutcome = () -> {};

    @Nullable
    Duration timeout;

    boolean writes;
    int refused;

    /** Whether the operations that are read now wait for something besides their turn. */
    BooleanSupplier heldBack = () -> false;

    QueuedClient(BusyLoop loop, String user) {
        this.loop = loop;
        this.user = user;
        this.queue = loop.turns.newQueue();
    }

    void send(int operations) {
        for (int i = 0; i < operations; i++) {
            sendAfter(Duration.ZERO);
        }
    }

    void sendSteadily(int perSecond, Duration time) {
        for (long nanos = 0; nanos < time.toNanos(); nanos += 1_000_000_000 / perSecond) {
            sendAfter(Duration.ofNanos(nanos));
        }
    }

    void keepInFlight(int operations) {
        afterOutcome = () -> send(1);
        send(operations);
    }

    void sendAfter(Duration delay) {
        long sentNanos = loop.nanos() + delay.toNanos();
        loop.arrive(delay, () -> read(sentNanos));
    }

    /** As on a stream, all operations of the message count as waiting until the last one has started. */
    void sendMessageAfter(Duration delay, int operations) {
        long sentNanos = loop.nanos() + delay.toNanos();
        long bytes = (long) operations * ClientQueue.OPERATION_BYTES;
        loop.arrive(delay, () -> {
            queue.hold(bytes);
            for (int number = 1; number <= operations; number++) {
                queue.add(new Operation(sentNanos, number == operations ? bytes : 0));
            }
        });
    }

    WaitingCall read(long sentNanos) {
        Operation operation = new Operation(sentNanos, ClientQueue.OPERATION_BYTES);
        queue.hold(ClientQueue.OPERATION_BYTES);
        queue.add(operation);
        return operation;
    }

    int started() {
        return timeoutsAtStart.size();
    }

    Duration slowest() {
        return answeredAfter.stream().max(Duration::compareTo).orElseThrow();
    }

    void forget() {
        timeoutsAtStart.clear();
        answeredAfter.clear();
        refused = 0;
    }

    private final class Operation implements WaitingCall {
        private final long sentNanos;
        private final long releasedBytes;
        private final long arrivedNanos = queue.arrivalNanos();
        private final long writeUnreadSinceNanos = writes ? queue.unreadSinceNanos() : Standstill.NONE;
        private final @Nullable Duration ownTimeout = timeout;
        private final BooleanSupplier ownHold = heldBack;
        private boolean waiting = true;

        Operation(long sentNanos, long releasedBytes) {
            this.releasedBytes = releasedBytes;
            this.sentNanos = sentNanos;
        }

        @Override
        public String user() {
            return user;
        }

        @Override
        public boolean hasNext() {
            return waiting;
        }

        @Override
        public boolean isHeldBack() {
            return ownHold.getAsBoolean();
        }

        @Override
        public long arrivedNanos() {
            return arrivedNanos;
        }

        @Override
        public long writeUnreadSinceNanos() {
            return writeUnreadSinceNanos;
        }

        @Override
        public @Nullable Duration timeout() {
            return ownTimeout;
        }

        @Override
        public void startNext(@Nullable Duration left) {
            leave();
            timeoutsAtStart.add(left);
            long startNanos = loop.nanos();
            loop.work(startCost);
            loop.arrive(replicas.get(), () -> {
                loop.work(endCost);
                queue.ended(loop.nanos() - startNanos);
                answeredAfter.add(Duration.ofNanos(loop.nanos() - sentNanos));
                afterOutcome.run();
            });
            queue.began();
        }

        @Override
        public void refuseNext() {
            leave();
            loop.work(startCost.dividedBy(10));
            refused++;
            loop.arrive(RETRY_AFTER, afterOutcome);
        }

        private void leave() {
            waiting = false;
            queue.hold(-releasedBytes);
        }
    }
}
