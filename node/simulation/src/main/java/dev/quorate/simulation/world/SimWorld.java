package dev.quorate.simulation.world;

import java.util.Optional;
import java.util.PriorityQueue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Virtual time. Events run in the order of time, then of a random number for each lane, then of their creation. A lane
 * is a node, a client or the world itself. Every event is hashed into the trace, so that two runs are the same exactly
 * if their hashes are equal.
 */
public final class SimWorld {
    /** The lane of faults and of the phases of a run. Nodes are lanes 1 and up, clients {@link #CLIENT_LANES} and up. */
    public static final int WORLD_LANE = 0;

    public static final int CLIENT_LANES = 100;

    /** An event at a certain time. */
    public static final class Event implements Comparable<Event> {
        private final long time;
        private final long tie;
        private final long sequence;
        private final int lane;
        private final int kind;
        private final Runnable task;
        private boolean cancelled;

        private Event(long time, long tie, long sequence, int lane, int kind, Runnable task) {
            this.time = time;
            this.tie = tie;
            this.sequence = sequence;
            this.lane = lane;
            this.kind = kind;
            this.task = task;
        }

        void cancel() {
            cancelled = true;
        }

        @Override
        public int compareTo(Event other) {
            if (time != other.time) {
                return time < other.time ? -1 : 1;
            }
            if (tie != other.tie) {
                return tie < other.tie ? -1 : 1;
            }
            return Long.compare(sequence, other.sequence);
        }
    }

    /** The kind of an event, for the trace. */
    public enum EventKind {
        TASK,
        TIMER,
        REQUEST,
        REPLY,
        LINK,
        DISK,
        CLIENT,
        FAULT
    }

    private final long seed;
    private final PriorityQueue<Event> queue = new PriorityQueue<>(256);
    private long now;
    private long sequence;
    private long events;
    private @Nullable Throwable defect;
    private long trace = 0x51ed_270b_7a1f_3c55L;

    public SimWorld(long seed) {
        this.seed = seed;
    }

    public long seed() {
        return seed;
    }

    /** Nanoseconds since the beginning. */
    public long now() {
        return now;
    }

    /** Events run so far. */
    public long events() {
        return events;
    }

    /** The hash of all events so far. */
    public long trace() {
        return trace;
    }

    /** The stream of that name in this world. */
    public SimRandom random(String name, long number) {
        return SimRandom.fork(seed, name, number);
    }

    Event at(long time, int lane, EventKind kind, Runnable task) {
        long when = Math.max(time, now);
        // This number does not depend on earlier ones, so removing an event does not change the order of the others.
        long tie = SimRandom.mix(seed + when * 31 + lane);
        Event event = new Event(when, tie, sequence++, lane, kind.ordinal(), task);
        queue.add(event);
        return event;
    }

    public Event after(long delayNanos, int lane, EventKind kind, Runnable task) {
        return at(now + delayNanos, lane, kind, task);
    }

    /** Ends the run with this exception, where it would otherwise be lost. The first one counts. */
    public void defect(Throwable found) {
        if (defect == null) {
            defect = found;
        }
    }

    /** Adds a fact to the trace. */
    public void note(int lane, long fact) {
        trace = SimRandom.mix(trace ^ (now * 0x9e3779b97f4a7c15L) ^ ((long) lane << 48) ^ fact);
    }

    /** Runs one event; returns false if none is left. */
    public boolean step() {
        while (true) {
            Event event = queue.poll();
            if (event == null) {
                return false;
            }
            if (event.cancelled) {
                continue;
            }
            now = event.time;
            events++;
            note(event.lane, event.kind + 1);
            event.task.run();
            Throwable found = defect;
            if (found != null) {
                throw new IllegalStateException("an unexpected exception", found);
            }
            return true;
        }
    }

    /** Runs everything up to and including that instant. */
    public void runUntil(long time) {
        while (isDueBy(time)) {
            step();
        }
        now = Math.max(now, time);
    }

    /** Lets so much time pass. */
    public void pass(long nanos) {
        runUntil(now + nanos);
    }

    /** Lets time pass in steps until the problem is gone or the limit is reached. Returns the problem that remains. */
    public Optional<String> passWhile(Supplier<Optional<String>> problem, long stepNanos, long limitNanos) {
        long giveUpNanos = now + limitNanos;
        Optional<String> found = problem.get();
        while (found.isPresent() && now < giveUpNanos) {
            pass(stepNanos);
            found = problem.get();
        }
        return found;
    }

    /** Whether an event is due at that instant or before. */
    boolean isDueBy(long time) {
        Event next = queue.peek();
        while (next != null && next.cancelled) {
            queue.poll();
            next = queue.peek();
        }
        return next != null && next.time <= time;
    }
}
