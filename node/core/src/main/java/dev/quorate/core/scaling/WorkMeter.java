package dev.quorate.core.scaling;

import dev.quorate.core.model.KeyHash;
import dev.quorate.core.ring.CurrentRing;
import dev.quorate.core.runtime.Metrics;

/**
 * Counts the work that clients and linked clusters cause on one shard, in units that follow processor time under full load. Processor time itself is no
 * signal: a node uses half a core at a thirtieth of its maximum. Transfers, repair and scans do not count, or each join would call for the next.
 * Confined to the event loop.
 */
public final class WorkMeter {
    /** Work is counted in these parts of a unit, so that a byte is a whole number of them. */
    private static final int PARTS = 10 * 1024;

    // A read is 1 unit and 0.3 for each KiB; a write is 3 units and 2 for each KiB.
    private static final int READ_PARTS = PARTS;
    private static final int READ_BYTE_PARTS = 3;
    // A key in the page of a query needs a look-up as a read does, but no message of its own.
    private static final int LISTED_KEY_PARTS = PARTS / 4;
    private static final int WRITE_PARTS = 3 * PARTS;
    private static final int WRITE_BYTE_PARTS = 20;

    /** The units since the reading before. */
    public record Reading(long units, int busiestSlot, long busiestUnits) {}

    private final CurrentRing ring;
    private final Metrics.Counter total;
    private long uncountedParts;
    private long units;
    private long operations;
    private int log2Slots;
    private long[] partsBySlot;

    public WorkMeter(CurrentRing ring, Metrics metrics) {
        this.ring = ring;
        this.total = metrics.counter("work_units_total", "Work for clients and links, in autoscaling's units");
        this.log2Slots = ring.table().log2Slots();
        this.partsBySlot = new long[1 << log2Slots];
    }

    /** One replica has read values of this size. */
    public void read(KeyHash hash, long bytes) {
        add(hash, READ_PARTS + READ_BYTE_PARTS * bytes);
    }

    /** One replica has read so many keys of a group for a query, with records of this size together. */
    public void listed(KeyHash group, int keys, long bytes) {
        add(group, READ_PARTS + (long) LISTED_KEY_PARTS * keys + READ_BYTE_PARTS * bytes);
    }

    /** So many replicas write values of this size. */
    public void written(KeyHash hash, long bytes, int replicas) {
        add(hash, replicas * (WRITE_PARTS + WRITE_BYTE_PARTS * bytes));
    }

    private void add(KeyHash hash, long parts) {
        operations++;
        partsBySlot[hash.slot(log2Slots)] += parts;
        long whole = (uncountedParts + parts) / PARTS;
        uncountedParts += parts - whole * PARTS;
        units += whole;
        total.add(whole);
    }

    /** The reads and writes since the start. */
    public long operations() {
        return operations;
    }

    public Reading take() {
        int busiest = 0;
        for (int slot = 1; slot < partsBySlot.length; slot++) {
            busiest = partsBySlot[slot] > partsBySlot[busiest] ? slot : busiest;
        }
        // After a split the slots have other numbers.
        boolean sameSlots = log2Slots == ring.table().log2Slots();
        Reading reading = new Reading(units, busiest, sameSlots ? partsBySlot[busiest] / PARTS : 0);
        units = 0;
        log2Slots = ring.table().log2Slots();
        partsBySlot = new long[1 << log2Slots];
        return reading;
    }
}
