package dev.quorate.core.scaling;

import dev.quorate.core.peer.Work;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.ScalingSettings;
import dev.quorate.core.ring.SlotTable;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;

/** The announced work of the members that are up, and the nodes that it needs. Only sums count, so a hot key adds no nodes. Pure. */
final class Demand {
    private static final double DISK_TARGET = 0.7;

    /** Keeps a sum that fits exactly from asking for one more node. */
    private static final double TOLERANCE = 0.001;

    /** A node above this part of its capacity does what it can, not what it is asked. */
    private static final double SATURATED = 0.9;

    record Known(ScalingMember member, Work work) {}

    private final ScalingSettings settings;
    private final List<Known> known = new ArrayList<>();
    private final double meanWeight;
    private final double downShare;

    /** @param replicas how many of each slot these members hold together */
    Demand(RingState ring, List<ScalingMember> members, int replicas) {
        this.settings = ring.scaling();
        SlotTable table = ring.table();
        double downSlots = members.stream()
                .filter(ScalingMember::isDown)
                .mapToInt(member -> table.slotsOf(member.id()))
                .sum();
        this.downShare = downSlots / table.slots() / replicas;
        for (ScalingMember member : members) {
            Work work = member.work();
            if (work != null && !member.isDown()) {
                known.add(new Known(member, work));
            }
        }
        // New nodes are expected to be like the present ones.
        this.meanWeight =
                members.stream().mapToDouble(ScalingMember::weight).average().orElse(1);
    }

    List<Known> known() {
        return known;
    }

    long sum(ToLongFunction<Work> figure) {
        long sum = 0;
        for (Known node : known) {
            sum += figure.applyAsLong(node.work);
        }
        return sum;
    }

    /** Of the nodes that are up and stay; 0 if the setting is missing. */
    long capacity() {
        return Math.round(settings.capacity()
                * known.stream()
                        .map(Known::member)
                        .filter(ScalingMember::stays)
                        .mapToDouble(ScalingMember::weight)
                        .sum());
    }

    /** The rate of the median node for a weight of 1; of two in the middle, the lower. */
    double median(ToLongFunction<Work> rate) {
        double[] rates = known.stream()
                .mapToDouble(node -> rate.applyAsLong(node.work) / node.member.weight())
                .sorted()
                .toArray();
        return rates.length == 0 ? 0 : rates[(rates.length - 1) / 2];
    }

    int nodesForLoad(ToLongFunction<Work> rate) {
        return Math.max(nodesForTraffic(rate), nodesForDisks());
    }

    int nodesForTraffic(ToLongFunction<Work> rate) {
        if (settings.capacity() == 0) {
            return 0;
        }
        double done = (double) sum(rate);
        double asked = median(rate) / settings.capacity() > SATURATED ? 2 * done : done;
        // New nodes cannot take the slots of nodes that are down, so the others do that work on top of their own.
        double withStandIns = asked * (1 + downShare);
        return roundedUp(withStandIns / (settings.targetPercent() / 100.0 * settings.capacity() * meanWeight));
    }

    int nodesForDisks() {
        long disks = sum(Work::diskMiB);
        return disks == 0 ? 0 : roundedUp(sum(Work::usedMiB) / (DISK_TARGET * disks / known.size()));
    }

    private static int roundedUp(double nodes) {
        return (int) Math.max(0, Math.ceil(nodes - TOLERANCE));
    }
}
