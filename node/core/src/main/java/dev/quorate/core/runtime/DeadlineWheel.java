package dev.quorate.core.runtime;

import dev.quorate.core.model.Check;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Many timeouts at the cost of one timer a tick: tasks are in buckets of {@link #TICK_NANOS} and run at most one tick
 * late, never early. Most timeouts are cancelled soon; a cancelled one is unlinked at once, so that it is garbage at
 * once and not after seconds, and a tick that has lost all its tasks is skipped. Confined to the event loop.
 */
public final class DeadlineWheel {
    static final long TICK_NANOS = 4_000_000;
    private static final int RECENT_TICKS = 64;

    /** One scheduled task. */
    public static final class Handle {
        public static final Handle NONE = new Handle(null, null);

        private final @Nullable Tick bucket;
        private @Nullable Runnable task;
        private @Nullable Handle before;
        private @Nullable Handle after;

        private Handle(@Nullable Tick bucket, @Nullable Runnable task) {
            this.bucket = bucket;
            this.task = task;
        }

        /** Has no effect once the task has run. */
        public void cancel() {
            if (task != null && bucket != null) {
                task = null;
                bucket.unlink(this);
            }
        }
    }

    /** Tasks of one tick, in the order in which they were scheduled. */
    private final class Tick {
        private final long number;
        private @Nullable Handle first;
        private @Nullable Handle last;

        Tick(long number) {
            this.number = number;
        }

        Handle add(Runnable task) {
            Handle handle = new Handle(this, task);
            Handle tail = last;
            handle.before = tail;
            if (tail == null) {
                first = handle;
            } else {
                tail.after = handle;
            }
            last = handle;
            kept++;
            return handle;
        }

        void unlink(Handle handle) {
            Handle before = handle.before;
            Handle after = handle.after;
            if (before == null) {
                first = after;
            } else {
                before.after = after;
            }
            if (after == null) {
                last = before;
            } else {
                after.before = before;
            }
            handle.before = null;
            handle.after = null;
            Check.state(kept > 0, "a timeout ended twice");
            kept--;
        }
    }

    private final Clock clock;
    private final EventLoop loop;
    private final TreeMap<Long, Tick> buckets = new TreeMap<>();
    // Recently used buckets, by the low bits of their numbers. Operations have few different timeouts, so most need no
    // search.
    private final @Nullable Tick[] recent = new Tick[RECENT_TICKS];
    private long armedFor = Long.MAX_VALUE;
    private EventLoop.@Nullable Timer timer;
    private int kept;

    public DeadlineWheel(Clock clock, EventLoop loop) {
        this.clock = clock;
        this.loop = loop;
    }

    public Handle after(Duration delay, Runnable task) {
        // Rounded up, and one tick more because the present time is inside its tick.
        long tick = Math.floorDiv(clock.nanos() + Math.max(0, delay.toNanos()), TICK_NANOS) + 1;
        int place = Math.floorMod(tick, RECENT_TICKS);
        Tick bucket = recent[place];
        // A bucket that has run is of the past, so its number cannot match.
        if (bucket == null || bucket.number != tick) {
            bucket = buckets.computeIfAbsent(tick, Tick::new);
            recent[place] = bucket;
            arm();
        }
        return bucket.add(task);
    }

    /** Timeouts that have neither run nor been cancelled. */
    public int size() {
        return kept;
    }

    /** Sets a timer for the first bucket, unless an earlier or equal one is set. */
    private void arm() {
        if (buckets.isEmpty() || buckets.firstKey() >= armedFor) {
            return;
        }
        long tick = buckets.firstKey();
        armedFor = tick;
        if (timer != null) {
            timer.cancel();
        }
        timer = loop.after(Duration.ofNanos(Math.max(0, tick * TICK_NANOS - clock.nanos())), this::fire);
    }

    private void fire() {
        armedFor = Long.MAX_VALUE;
        timer = null;
        long nowTick = Math.floorDiv(clock.nanos(), TICK_NANOS);
        List<Tick> due = new ArrayList<>();
        while (!buckets.isEmpty() && buckets.firstKey() <= nowTick) {
            due.add(buckets.pollFirstEntry().getValue());
        }
        dropEmptyBuckets();
        arm();
        runAll(due);
    }

    /** Otherwise the cancelled timeouts of a few hundred operations a second would wake the loop at every tick. */
    private void dropEmptyBuckets() {
        while (!buckets.isEmpty() && buckets.firstEntry().getValue().first == null) {
            Tick empty = buckets.pollFirstEntry().getValue();
            int place = Math.floorMod(empty.number, RECENT_TICKS);
            if (recent[place] == empty) {
                recent[place] = null;
            }
        }
    }

    /** Runs all of them, even after one that throws: otherwise the other operations would never end. */
    private static void runAll(List<Tick> due) {
        RuntimeException defect = null;
        for (Tick bucket : due) {
            for (Handle handle = bucket.first; handle != null; handle = bucket.first) {
                Runnable task = handle.task;
                handle.task = null;
                bucket.unlink(handle);
                try {
                    if (task != null) {
                        task.run();
                    }
                } catch (RuntimeException thrown) {
                    if (defect == null) {
                        defect = thrown;
                    } else {
                        defect.addSuppressed(thrown);
                    }
                }
            }
        }
        if (defect != null) {
            throw defect;
        }
    }
}
