package dev.quorate.simulation.world;

import java.util.ArrayList;
import java.util.List;

/**
 * The strength, rhythm and directions of a fault that leaves its machine half alive. All follow from the fault's
 * intensity and pick. With pick 0, the fault is steady and affects both directions to all peers.
 */
public record Limp(Fault fault) {
    /** The faults that leave a machine half alive. A freeze is a long {@link Fault.Kind#PAUSE}. */
    public static final List<Fault.Kind> KINDS = List.of(
            Fault.Kind.SLOW_SYNCS,
            Fault.Kind.STALLED_DISK,
            Fault.Kind.SHORT_PAUSES,
            Fault.Kind.PAUSE,
            Fault.Kind.SLOW_LINKS,
            Fault.Kind.CUT_FROM_PEERS);

    private static final long MILLI = 1_000_000;

    /** A time in which the fault has its effect, counted from its start. */
    public record Spell(long fromNanos, long untilNanos) {}

    /** What a sync or a message takes longer, or the length of a pause: from 5 to 500 ms. */
    public long strengthNanos() {
        return (long) (5 * MILLI * StrictMath.pow(100, fault.intensity()));
    }

    /** Whether the fault has its effect without a break. */
    public boolean isSteady() {
        return switch (fault.kind()) {
            case SHORT_PAUSES -> false;
            case PAUSE -> true;
            default -> fault.pick() % 3 != 2;
        };
    }

    public List<Spell> spells() {
        if (isSteady()) {
            return List.of(new Spell(0, fault.durationNanos()));
        }
        SimRandom random = new SimRandom(fault.pick());
        long onNanos = fault.kind() == Fault.Kind.SHORT_PAUSES
                ? strengthNanos()
                : random.betweenByMagnitude(30 * MILLI, 1_500 * MILLI);
        long offNanos = random.betweenByMagnitude(50 * MILLI, 1_000 * MILLI);
        List<Spell> spells = new ArrayList<>();
        for (long from = 0; from < fault.durationNanos(); from += onNanos + offNanos) {
            spells.add(new Spell(from, Math.min(from + onNanos, fault.durationNanos())));
        }
        return spells;
    }

    /** Whether a fault of the network affects the links to all peers. Otherwise it affects that to the fault's other machine. */
    public boolean affectsAllPeers() {
        return fault.pick() / 12 % 4 != 3 || fault.other() == fault.machine();
    }

    /** Whether its machine has no other of these faults, which could hide its effect. */
    public boolean isAlone(List<Fault> faults) {
        return faults.stream().allMatch(other -> other.equals(fault) || other.machine() != fault.machine());
    }

    /** The directions that a fault of the network affects: from its machine, to it, or both. */
    List<Partition.Cut> directions(int machines) {
        int way = fault.pick() / 3 % 4;
        return Partition.around(List.of(fault.machine()), machines).stream()
                .filter(each -> way < 2 || fault.machine() == (way == 2 ? each.from() : each.to()))
                .filter(each -> affectsAllPeers() || each.from() == fault.other() || each.to() == fault.other())
                .toList();
    }
}
