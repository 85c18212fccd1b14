package dev.quorate.core.runtime;

/** The kinds of work that {@link BackgroundThrottle} delays. Each has rates and a metric of its own, which is named after the constant. */
public enum BackgroundActivity {
    CHANGES("reading the change log, and logging expiries"),
    COLLECTION("collection of tombstones"),
    HINT_DELIVERY("sending hints"),
    INDEX_BUILD("builds of indexes"),
    LINK_COMPARISON("comparisons with linked clusters"),
    RECOVERY("fetching the data of recovering slots"),
    REPAIR("anti-entropy exchanges"),
    SCAN("scans that this node coordinates"),
    SCAN_READ("reading this replica for scans"),
    SWEEP("sweeps through all records"),
    TRANSFER("copying slots to other nodes"),
    /** Counts slots in place of keys. */
    TRANSFER_START("starting further transfers");

    private final String description;

    BackgroundActivity(String description) {
        this.description = description;
    }

    String description() {
        return description;
    }
}
