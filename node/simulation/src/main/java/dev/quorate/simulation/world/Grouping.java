package dev.quorate.simulation.world;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.ring.Bucket;
import java.util.List;

/**
 * Whether the buckets of a run's workloads have a separator, and how the names of their keys are divided among partition keys. The default bucket never
 * has one.
 *
 * @param separator empty if the buckets have none
 * @param groups the number of partition keys that the names with the same first letters share. It is small, so that groups have several keys
 */
public record Grouping(Bytes separator, int groups) {
    public static final Grouping NONE = new Grouping(Bytes.EMPTY, 1);

    private static final double SHARE_OF_SEEDS = 0.25;

    /** The grouping that a seed has unless its plan demands another. */
    public static Grouping of(long seed) {
        return SimRandom.fork(seed, "has groups", 0).chance(SHARE_OF_SEEDS) ? always(seed) : NONE;
    }

    public static Grouping always(long seed) {
        SimRandom random = SimRandom.fork(seed, "groups", 0);
        return new Grouping(Bytes.utf8(random.pick(List.of("/", "#", "~"))), random.pick(List.of(1, 2, 2, 3)));
    }

    public boolean isOn() {
        return !separator.isEmpty();
    }

    public Bucket applyTo(Bucket bucket) {
        return bucket.withSeparator(separator);
    }

    /** The key for a workload's name: "lease4" becomes "lease1/lease4", for example. */
    public String key(String name) {
        return prefixOf(name) + name;
    }

    /** The partition key of a name, with the separator; empty without groups. */
    public String prefixOf(String name) {
        if (!isOn()) {
            return "";
        }
        int letters = 0;
        while (letters < name.length() && Character.isLetter(name.charAt(letters))) {
            letters++;
        }
        return name.substring(0, letters) + Math.floorMod(name.hashCode(), groups) + separator.utf8();
    }
}
