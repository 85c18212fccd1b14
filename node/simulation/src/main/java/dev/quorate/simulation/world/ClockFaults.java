package dev.quorate.simulation.world;

import dev.quorate.core.membership.Timekeeper;
import dev.quorate.core.ring.Member;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.runtime.ClusterClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Makes wall clocks wrong. Single wrong clocks stay within what the nodes promise to bear: they are a minority of the members in every ring,
 * and no node waits so long for the time that it assumes its wrong one. The operator corrects them before any of that ends.
 */
final class ClockFaults {
    private static final long WATCH_NANOS = 250_000_000L;

    /** Clearly more than the second by which a clock may be off and still be used, and than the skew of the right ones. */
    private static final double LEAST_MILLIS = 3_000;

    private static final double MOST_MILLIS = (double) Duration.ofDays(3650).toMillis();

    private final NodeSettings settings;
    private final ChaosCalendar calendar;
    private final MachineRoom room;
    private final Situations situations;
    // A node that was away may start with any of them.
    private final List<RingState> rings = new ArrayList<>();
    private boolean allWrong;

    ClockFaults(
            NodeSettings settings, ChaosCalendar calendar, MachineRoom room, AgreedRing ring, Situations situations) {
        this.settings = settings;
        this.calendar = calendar;
        this.room = room;
        this.situations = situations;
        rings.add(settings.genesis());
        ring.onChange(next -> {
            rings.add(next);
            keepBearable();
        });
    }

    /** Half of the errors are below ten minutes, and one in eighteen is over a year. */
    private static long errorMillis(Fault fault) {
        long millis = (long)
                (LEAST_MILLIS * StrictMath.pow(MOST_MILLIS / LEAST_MILLIS, fault.intensity() * fault.intensity()));
        return fault.pick() % 2 == 0 ? millis : -millis;
    }

    void setOneWrong(SimMachine machine, Fault fault) {
        if (allWrong || settings.goesByOwnClocks() || isUnconfirmed(machine)) {
            return;
        }
        machine.clock().setError(errorMillis(fault));
        if (!isBearable()) {
            machine.clock().setError(0);
            return;
        }
        situations.happened(Situation.CLOCK_WRONG);
        if (fault.pick() % 3 != 0) {
            calendar.later(fault, () -> machine.clock().setError(0));
        }
        watchStarts(machine, 0);
    }

    private static boolean isUnconfirmed(SimMachine machine) {
        SimProcess process = machine.process();
        return process != null && process.core().whole().timekeeper().status().trust() != ClusterClock.Trust.AGREED;
    }

    /** @param unconfirmedNanos for how long the machine's node has not known the time */
    private void watchStarts(SimMachine machine, long unconfirmedNanos) {
        if (allWrong || !machine.clock().isWrong()) {
            return;
        }
        if (unconfirmedNanos >= Timekeeper.PATIENCE.toNanos() * 3 / 4) {
            machine.clock().setError(0);
            return;
        }
        long next = isUnconfirmed(machine) ? unconfirmedNanos + WATCH_NANOS : 0;
        calendar.after(WATCH_NANOS, () -> watchStarts(machine, next));
    }

    void setAllWrong(Fault fault) {
        allWrong = true;
        room.machines().forEach(machine -> machine.clock().setError(errorMillis(fault)));
        calendar.later(fault, this::correctAll);
    }

    private void keepBearable() {
        if (!allWrong && !isBearable()) {
            correctAll();
        }
    }

    private boolean isBearable() {
        return rings.stream().map(ring -> ring.table().members()).allMatch(this::hasRightMajority);
    }

    private boolean hasRightMajority(List<Member> members) {
        long wrong = members.stream()
                .filter(member -> room.machine(member.id().number()).clock().isWrong())
                .count();
        return 2 * wrong < members.size();
    }

    /** No start is watched from here on. */
    void heal() {
        room.machines().stream()
                .filter(machine -> allWrong || machine.process() == null || isUnconfirmed(machine))
                .forEach(machine -> machine.clock().setError(0));
    }

    private void correctAll() {
        room.machines().forEach(machine -> machine.clock().setError(0));
    }
}
