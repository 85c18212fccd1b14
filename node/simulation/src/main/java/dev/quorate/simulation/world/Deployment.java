package dev.quorate.simulation.world;

import dev.quorate.core.ring.Feature;
import java.util.List;

/**
 * Where the machines of a run stand, and which release they run at first.
 *
 * @param datacenters of each machine, from 0; empty if there is only one
 * @param level of the first ring
 * @param formerRelease a bit per machine: these begin with a release that supports no level above {@code level}
 * @param localPercent of the operations ask for a local quorum; below 100
 * @param bootstrapFiles whether the first ring lacks the buckets, and the nodes upgrade it by themselves
 */
public record Deployment(
        List<Integer> datacenters,
        int level,
        int formerRelease,
        int localPercent,
        Lifecycle lifecycle,
        boolean bootstrapFiles) {
    /** Whether records end and are collected during a run. */
    public enum Lifecycle {
        /** Collection takes its real time, so no run lasts until then. */
        NONE,
        /** Tombstones are collected within seconds. */
        COLLECTING,
        /** Values expire as well. The clocks are nearly right, whatever the setup says. */
        EXPIRING
    }

    /** The limit for the offset of each clock, where values expire. */
    public static final long SKEW_MILLIS = 500;

    /** One datacenter and one release, at the latest level. */
    public static final Deployment PLAIN = new Deployment(List.of(), Feature.LATEST_LEVEL, 0, 0, Lifecycle.NONE);

    /** One datacenter and one release, at the latest level, with collection and expiry. */
    public static final Deployment WITH_EXPIRY =
            new Deployment(List.of(), Feature.LATEST_LEVEL, 0, 0, Lifecycle.EXPIRING);

    public Deployment {
        datacenters = List.copyOf(datacenters);
    }

    /** A cluster whose first ring has its buckets. */
    public Deployment(List<Integer> datacenters, int level, int formerRelease, int localPercent, Lifecycle lifecycle) {
        this(datacenters, level, formerRelease, localPercent, lifecycle, false);
    }

    /** The same machines, which all run this release and begin with the ring of their files. A founder returns to that ring when it loses its disk. */
    public Deployment fromBootstrapFiles() {
        return new Deployment(datacenters, Feature.OLDEST_LEVEL, 0, localPercent, lifecycle, true);
    }

    public boolean collects() {
        return lifecycle != Lifecycle.NONE;
    }

    public boolean expires() {
        return lifecycle == Lifecycle.EXPIRING;
    }

    public String datacenter(int machine) {
        return datacenters.isEmpty() ? "dc" : "dc" + datacenters.get(machine - 1);
    }

    /** Several racks in each datacenter, so that spreading over racks alone is not enough. */
    String rack(int machine) {
        return datacenters.isEmpty() ? "rack" : "rack" + machine % 3;
    }

    /** The highest level that the machine's first release supports. */
    int firstSupportedLevel(int machine) {
        return (formerRelease >> (machine - 1) & 1) == 1 ? level : Feature.LATEST_LEVEL;
    }
}
