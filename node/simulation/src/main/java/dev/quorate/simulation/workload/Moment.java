package dev.quorate.simulation.workload;

import dev.quorate.simulation.world.SimRandom;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** A step of a workload whose clients decide during the run what they do. */
public record Moment(long atNanos) {
    /** Returns so many random moments within that time. */
    public static List<Moment> scatter(SimRandom random, long count, long withinNanos) {
        List<Moment> moments = new ArrayList<>();
        while (moments.size() < count) {
            moments.add(new Moment(random.between(0, withinNanos)));
        }
        moments.sort(Comparator.comparingLong(Moment::atNanos));
        return List.copyOf(moments);
    }
}
