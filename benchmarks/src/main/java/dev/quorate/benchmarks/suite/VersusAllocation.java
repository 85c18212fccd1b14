package dev.quorate.benchmarks.suite;

import static dev.quorate.benchmarks.report.Text.format;

import com.google.gson.JsonObject;

/**
 * What the nodes of two builds have allocated together in one case. Unlike times, these counts hardly depend on the machine, so one turn of each build
 * is enough for a start.
 */
record VersusAllocation(Count ours, Count theirs) {
    static final VersusAllocation NONE = new VersusAllocation(Count.NOTHING, Count.NOTHING);

    record Count(long bytes, long operations) {
        static final Count NOTHING = new Count(0, 0);

        double bytesPerOperation() {
            return (double) bytes / operations;
        }

        Count plus(Count other) {
            return new Count(bytes + other.bytes, operations + other.operations);
        }
    }

    VersusAllocation plus(VersusAllocation other) {
        return new VersusAllocation(ours.plus(other.ours), theirs.plus(other.theirs));
    }

    boolean isKnown() {
        return ours.operations > 0 && theirs.operations > 0 && theirs.bytes > 0;
    }

    double ratio() {
        return ours.bytesPerOperation() / theirs.bytesPerOperation();
    }

    /** The cells of a table. */
    String text() {
        return isKnown()
                ? format("%,.0f|%,.0f|%.3f", ours.bytesPerOperation(), theirs.bytesPerOperation(), ratio())
                : "-|-|-";
    }

    void addTo(JsonObject json) {
        if (isKnown()) {
            json.addProperty("ourAllocatedBytesPerOperation", Math.round(ours.bytesPerOperation()));
            json.addProperty("theirAllocatedBytesPerOperation", Math.round(theirs.bytesPerOperation()));
            json.addProperty("allocationRatio", ratio());
        }
    }
}
