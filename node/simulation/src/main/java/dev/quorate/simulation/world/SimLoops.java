package dev.quorate.simulation.world;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The event loops of one process, each a lane of the world. A task from one to another takes a random time, and never overtakes an earlier one. */
public final class SimLoops {
    public static final int MAX = 4;

    /** More than there are machines, so that no two loops share a lane. */
    private static final int LANE_STEP = 16;

    private final SimWorld world;
    private final SimRandom random;
    private final int machine;
    private final List<SimEventLoop> all = new ArrayList<>();
    // By sender and receiver.
    private final List<ArrayDeque<Runnable>> inboxes = new ArrayList<>();
    private @Nullable SimEventLoop running;

    SimLoops(SimWorld world, SimClock clock, SimRandom random, int machine, int count) {
        this.world = world;
        this.random = random;
        this.machine = machine;
        for (int index = 0; index < count; index++) {
            all.add(new SimEventLoop(world, clock, machine + LANE_STEP * index, count == 1 ? null : this));
        }
        for (int pair = 0; pair < count * count; pair++) {
            inboxes.add(new ArrayDeque<>());
        }
    }

    List<SimEventLoop> all() {
        return all;
    }

    /** Null while the world itself acts. */
    @Nullable
    SimEventLoop running() {
        return running;
    }

    void run(SimEventLoop loop, Runnable task) {
        SimEventLoop outer = running;
        running = loop;
        try {
            task.run();
        } finally {
            running = outer;
        }
    }

    /** Mostly microseconds; now and then the receiver was not scheduled for a while. */
    void pass(SimEventLoop from, SimEventLoop to, Runnable task) {
        ArrayDeque<Runnable> inbox = inboxes.get(from.index() * all.size() + to.index());
        inbox.add(task);
        long delayNanos = random.betweenByMagnitude(1_000, random.chance(0.05) ? 20_000_000 : 200_000);
        world.after(
                delayNanos,
                machine + LANE_STEP * to.index(),
                SimWorld.EventKind.TASK,
                () -> to.run(() -> inbox.remove().run()));
    }
}
