package dev.quorate.simulation.world;

import dev.quorate.core.runtime.EventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An event loop of one process. A paused loop queues all tasks; that of an ended process drops them. */
public final class SimEventLoop implements EventLoop {
    private final SimWorld world;
    private final SimClock clock;
    private final int lane;
    private final @Nullable SimLoops group;
    private final List<Runnable> backlog = new ArrayList<>();
    private boolean paused;
    private boolean dead;
    private boolean running;

    /** The only loop of its process. */
    public SimEventLoop(SimWorld world, SimClock clock, int lane) {
        this(world, clock, lane, null);
    }

    SimEventLoop(SimWorld world, SimClock clock, int lane, @Nullable SimLoops group) {
        this.group = group;
        this.world = world;
        this.clock = clock;
        this.lane = lane;
    }

    @Override
    public void execute(Runnable task) {
        if (group != null && current() != this) {
            group.pass(current(), this, task);
            return;
        }
        world.after(0, lane, SimWorld.EventKind.TASK, () -> run(task));
    }

    @Override
    public Timer after(Duration delay, Runnable task) {
        return new Alarm(Math.max(0, delay.toNanos()), task);
    }

    /** A timer, which waits longer if the clock stands still meanwhile. */
    private final class Alarm implements Timer {
        private final long dueNanos;
        private final Runnable task;
        private SimWorld.Event event;

        Alarm(long delayNanos, Runnable task) {
            this.dueNanos = clock.nanos() + delayNanos;
            this.task = task;
            this.event = schedule();
        }

        private SimWorld.Event schedule() {
            return world.after(
                    clock.worldNanos(dueNanos - clock.nanos()), lane, SimWorld.EventKind.TIMER, () -> run(this::ring));
        }

        private void ring() {
            if (clock.stoodStillNanos() > 0 && clock.nanos() < dueNanos) {
                event = schedule();
            } else {
                task.run();
            }
        }

        @Override
        public void cancel() {
            event.cancel();
        }
    }

    /** Runs a task from outside on this loop, now. */
    public void run(Runnable task) {
        if (dead) {
            return;
        }
        if (paused) {
            backlog.add(task);
            return;
        }
        boolean nested = running;
        running = true;
        try {
            if (group == null) {
                task.run();
            } else {
                group.run(this, task);
            }
        } finally {
            running = nested;
        }
    }

    boolean runningNow() {
        return running;
    }

    @Override
    public boolean isCurrent() {
        return current() == this;
    }

    /** The loop of this process that runs now; this one if none does. */
    public SimEventLoop current() {
        SimEventLoop other = group == null ? null : group.running();
        return other == null ? this : other;
    }

    /** All loops of its process. */
    public List<SimEventLoop> siblings() {
        return group == null ? List.of(this) : group.all();
    }

    public int index() {
        return group == null ? 0 : group.all().indexOf(this);
    }

    void pause() {
        paused = true;
    }

    /** Runs all queued tasks at once. */
    void resume() {
        paused = false;
        List<Runnable> waiting = List.copyOf(backlog);
        backlog.clear();
        for (Runnable task : waiting) {
            execute(task);
        }
    }

    public void die() {
        dead = true;
        backlog.clear();
    }

    boolean dead() {
        return dead;
    }

    public boolean paused() {
        return paused;
    }
}
