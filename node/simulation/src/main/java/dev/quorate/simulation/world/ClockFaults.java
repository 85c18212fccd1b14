package dev.quorate.simulation.world;

import dev.quorate.core.membership.Timekeeper;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.ring.Member;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.runtime.ClusterClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Makes wall clocks wrong. Single wrong clocks stay within what the nodes promise to bear: they are a minority of the members in every ring, all nodes
 * run a release that agrees on the time, and no node waits so long for the time that it assumes one. The operator corrects them before any of that ends.
 */
final class ClockFaults {
    private static final long SECOND = 1_000_000_000L;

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
    private boolean watching;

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
        if (allWrong || settings.goesByOwnClocks()) {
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
        if (!watching) {
            watching = true;
            watchStarts(0);
        }
    }

    /** @param secondsUnknown for how long some node has not known the time */
    private void watchStarts(int secondsUnknown) {
        boolean unknown = room.machines().stream()
                .map(SimMachine::process)
                .anyMatch(process -> process != null
                        && process.core().whole().timekeeper().status().trust() == ClusterClock.Trust.UNKNOWN);
        if (secondsUnknown >= Timekeeper.PATIENCE.toSeconds() * 3 / 4) {
            correctAll();
        }
        calendar.after(SECOND, () -> watchStarts(unknown ? secondsUnknown + 1 : 0));
    }

    void setAllWrong(Fault fault) {
        allWrong = true;
        room.machines().forEach(machine -> machine.clock().setError(errorMillis(fault)));
        calendar.later(fault, this::correctAll);
    }

    /** Call when a machine has got another release. */
    void keepBearable() {
        if (!allWrong && !isBearable()) {
            correctAll();
        }
    }

    private boolean isBearable() {
        return room.machines().stream().allMatch(machine -> machine.supportedLevel() == Feature.LATEST_LEVEL)
                && rings.stream().map(ring -> ring.table().members()).allMatch(this::hasRightMajority);
    }

    private boolean hasRightMajority(List<Member> members) {
        long wrong = members.stream()
                .filter(member -> room.machine(member.id().number()).clock().isWrong())
                .count();
        return 2 * wrong < members.size();
    }

    void heal() {
        if (allWrong) {
            correctAll();
        }
    }

    private void correctAll() {
        room.machines().forEach(machine -> machine.clock().setError(0));
    }
}
