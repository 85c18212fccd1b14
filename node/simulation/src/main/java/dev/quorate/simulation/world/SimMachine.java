package dev.quorate.simulation.world;

import dev.quorate.core.ring.Feature;
import dev.quorate.core.ring.NodeAddresses;
import org.jspecify.annotations.Nullable;

/** A machine: the data that survives its processes, and the running process. */
public final class SimMachine {
    private final int number;
    private final SimClock clock;
    private final SimRandom random;
    private SimDisk disk = new SimDisk();
    private @Nullable SimProcess process;
    private int supportedLevel = Feature.LATEST_LEVEL;
    private boolean lostData;
    /** Whether its disk was replaced by an older one, or another, since the last start. */
    private boolean diskReplaced;
    /** How often its address has changed. */
    private int moves;
    /** Empty at its address in the first ring. */
    private String host = "";
    /** Whether it must not be started again when a fault ends. */
    private boolean lost;

    /** @param number from 1 */
    SimMachine(int number, SimClock clock, SimRandom random) {
        this.number = number;
        this.clock = clock;
        this.random = random;
    }

    public int number() {
        return number;
    }

    /** The addresses at which other nodes reach it; empty at those in the first ring. */
    NodeAddresses addresses() {
        return host.isEmpty()
                ? new NodeAddresses("", "", "")
                : new NodeAddresses(host + ":1", host + ":2", host + ":3");
    }

    /** The next process has a new address. A disk without the latest ring could not find the others from there. */
    void move() {
        if (!diskReplaced) {
            host = "m" + number + "-" + ++moves;
        }
    }

    /** The next processes of both machines have each other's address. */
    void swapAddresses(SimMachine other) {
        String former = host;
        host = other.host;
        other.host = former;
    }

    boolean hasMoved() {
        return !host.isEmpty();
    }

    /** The highest level of the installed release. */
    public int supportedLevel() {
        return supportedLevel;
    }

    void install(int level) {
        supportedLevel = level;
    }

    /** For how long a hypervisor has stopped its clocks so far. */
    public long stoodStillMillis() {
        return clock.stoodStillNanos() / 1_000_000;
    }

    SimClock clock() {
        return clock;
    }

    SimRandom random() {
        return random;
    }

    public SimDisk disk() {
        return disk;
    }

    void replaceDisk(SimDisk other) {
        disk = other;
        diskReplaced = true;
    }

    /** Null if no process is running. */
    @Nullable
    SimProcess process() {
        return process;
    }

    /** A new boot number: takes a start number from the disk, and random bits. */
    long freshBoot() {
        return SimBoots.fresh(disk, random);
    }

    /** The conditions for a process that starts now. */
    Subject.Start begins(long freshBoot) {
        return new Subject.Start(number, disk.boot(), freshBoot, lostData, diskReplaced);
    }

    void started(SimProcess started) {
        process = started;
        lostData = false;
        diskReplaced = false;
    }

    /** @param lostBatches whether batches that the process had accepted are missing on the disk */
    void ended(boolean lostBatches) {
        process = null;
        lostData |= lostBatches;
    }

    boolean isLost() {
        return lost;
    }

    void lost(boolean now) {
        lost = now;
    }
}
