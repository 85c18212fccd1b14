package dev.quorate.simulation.world;

/**
 * Runs faults, their ends and changes by operators at their times. After everything has healed, nothing on it runs any
 * more: the late end of a fault must not affect what follows.
 */
final class ChaosCalendar {
    private final SimWorld world;
    private Runnable observer = () -> {};
    private boolean healed;

    ChaosCalendar(SimWorld world) {
        this.world = world;
    }

    /** It runs before and after each step. */
    void observe(Runnable aroundSteps) {
        observer = aroundSteps;
    }

    void after(long delayNanos, Runnable step) {
        world.after(delayNanos, SimWorld.WORLD_LANE, SimWorld.EventKind.FAULT, () -> {
            if (!healed) {
                observer.run();
                step.run();
                observer.run();
            }
        });
    }

    /** Schedules the end of the fault that begins now. */
    void later(Fault fault, Runnable end) {
        after(fault.durationNanos(), end);
    }

    void heal() {
        healed = true;
    }

    boolean isHealed() {
        return healed;
    }
}
