package dev.quorate.core.runtime;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Shares the time of one event loop among clients. Users take turns, and so do the connections of each user. After {@link #TURN} of starting operations,
 * the loop reads its sockets and runs its timers, so begun operations and the requests of peers come first.
 *
 * <p>A loop that started all that it reads would need longer for each pass than for the one before, once more arrives than it can do. An operation takes
 * several passes of several nodes, so all of them would time out, and the nodes would find each other silent. Confined to the event loop.
 */
public final class ClientTurns {
    static final Duration TURN = Duration.ofMillis(2);

    /** Operations of one connection in a row while others wait. Changing after each would cost a tenth of a quick read. */
    static final int IN_A_ROW = 8;

    // For the queues.
    final Clock clock;
    final SocketWait sockets;
    final Standstill standstill;
    final Duration defaultTimeout;
    final Consumer<RuntimeException> defects;

    private final EventLoop loop;
    private final Capacity capacity;
    private final Duration maxTimeout;

    /** By user, in the order of their turns. */
    private final Map<String, ArrayDeque<ClientQueue>> ready = new LinkedHashMap<>();

    private final Set<ClientQueue> heldBack = new LinkedHashSet<>();
    private long startingNanos;
    private long startingBeforeTurnNanos;
    private boolean serving;

    /** Whether a task or a timer will serve the ready queues. */
    private boolean scheduled;

    /** @param defects takes what a call throws; that call leaves its queue, and the others go on */
    public ClientTurns(
            Clock clock,
            EventLoop loop,
            Capacity capacity,
            Duration defaultTimeout,
            Duration maxTimeout,
            Consumer<RuntimeException> defects,
            Metrics metrics) {
        this.clock = clock;
        this.loop = loop;
        this.capacity = capacity;
        this.defaultTimeout = defaultTimeout;
        this.maxTimeout = maxTimeout;
        this.defects = defects;
        this.sockets = new SocketWait(clock, loop, this::tick);
        this.standstill = new Standstill(clock, loop, metrics);
        metrics.gauge(
                "load_share_served_percent",
                "Operations started in the last second; the others had waited too long",
                () -> capacity.queueWaits.servedPercent(clock.nanos()));
        metrics.gauge(
                "client_queue_wait_nanos",
                "Average wait of operations for their start, in the last second",
                () -> capacity.queueWaits.averageNanos(clock.nanos()));
    }

    /** That of this loop. */
    public Standstill standstill() {
        return standstill;
    }

    /** For a new connection. A queue without calls needs no closing. */
    public ClientQueue newQueue() {
        return new ClientQueue(this, capacity);
    }

    /** All time that was spent on starting and refusing operations. */
    long startingNanos() {
        return startingNanos;
    }

    Duration bounded(@Nullable Duration timeout) {
        return timeout == null ? defaultTimeout : timeout.compareTo(maxTimeout) > 0 ? maxTimeout : timeout;
    }

    /** The queue has a new call. */
    void offer(ClientQueue queue) {
        if (queue.place != ClientQueue.Place.NONE) {
            return;
        }
        if (serving || scheduled || !hasTime()) {
            line(queue);
            schedule();
        } else {
            queue.place = ClientQueue.Place.IN_TURN;
            serve(queue);
        }
    }

    /** Serves the queue in a later task, so that the operations for all places that become free in this pass start together. */
    void wake(ClientQueue queue) {
        if (queue.place == ClientQueue.Place.HELD_BACK) {
            heldBack.remove(queue);
            line(queue);
            schedule();
        }
    }

    private boolean hasTime() {
        return startingNanos - startingBeforeTurnNanos < TURN.toNanos();
    }

    private void line(ClientQueue queue) {
        WaitingCall first = queue.first();
        queue.place = first == null ? ClientQueue.Place.NONE : ClientQueue.Place.IN_TURN;
        if (first != null) {
            ready.computeIfAbsent(first.user(), user -> new ArrayDeque<>(2)).add(queue);
        }
    }

    private void schedule() {
        if (serving || scheduled || ready.isEmpty()) {
            return;
        }
        scheduled = true;
        if (hasTime()) {
            loop.execute(this::resume);
        } else {
            // The loop reads its sockets between timers, but not between tasks.
            loop.after(Duration.ZERO, () -> {
                startingBeforeTurnNanos = startingNanos;
                resume();
            });
        }
    }

    private void resume() {
        scheduled = false;
        serve(next());
    }

    private void serve(@Nullable ClientQueue first) {
        serving = true;
        for (ClientQueue queue = first; queue != null; queue = hasTime() ? next() : null) {
            giveTurn(queue);
        }
        serving = false;
        schedule();
    }

    private void giveTurn(ClientQueue queue) {
        long nowNanos = clock.nanos();
        for (int served = 0; hasTime() && (served < IN_A_ROW || ready.isEmpty()); served++) {
            if (!queue.serveNext(nowNanos)) {
                setAside(queue);
                return;
            }
            long beforeNanos = nowNanos;
            nowNanos = clock.nanos();
            startingNanos += nowNanos - beforeNanos;
        }
        line(queue);
    }

    private void setAside(ClientQueue queue) {
        if (queue.first() == null) {
            queue.place = ClientQueue.Place.NONE;
        } else {
            queue.place = ClientQueue.Place.HELD_BACK;
            heldBack.add(queue);
            sockets.keepTicking();
        }
    }

    private @Nullable ClientQueue next() {
        if (ready.isEmpty()) {
            return null;
        }
        Iterator<Map.Entry<String, ArrayDeque<ClientQueue>>> users =
                ready.entrySet().iterator();
        Map.Entry<String, ArrayDeque<ClientQueue>> first = users.next();
        String user = first.getKey();
        ArrayDeque<ClientQueue> queues = first.getValue();
        users.remove();
        ClientQueue queue = queues.remove();
        if (!queues.isEmpty()) {
            ready.put(user, queues);
        }
        return queue;
    }

    private void tick() {
        if (!scheduled) {
            // The sockets were read, so a loop with time to spare never reaches the end of a turn.
            startingBeforeTurnNanos = startingNanos;
        }
        // Operations that are held back must be refused in time as well.
        for (ClientQueue queue : List.copyOf(heldBack)) {
            queue.tick();
            wake(queue);
        }
    }
}
