package dev.quorate.core.runtime;

import dev.quorate.core.model.Check;

/**
 * The maximum rates at which a node goes through its own records.
 *
 * @param scanKeysPerSecond records that one loop reads for the scans of clients, or {@link #NO_LIMIT}. A scan is at one loop at a time
 * @param sweepKeysPerSecond of the node for dropped buckets, and as many for the collection of a few ended keys
 */
public record ScanRates(int scanKeysPerSecond, int sweepKeysPerSecond, long sweepBytesPerSecond) {
    public static final int NO_LIMIT = 0;
    public static final ScanRates DEFAULTS = new ScanRates(NO_LIMIT, 50_000, 32L << 20);

    private static final int USUAL_SCAN_MINIMUM = 50_000;

    public ScanRates {
        Check.argument(scanKeysPerSecond >= 0, "the scan rate %s is negative", scanKeysPerSecond);
        Check.argument(
                sweepKeysPerSecond > 0 && sweepBytesPerSecond > 0,
                "the sweep rate of %s keys or %s bytes is not positive",
                sweepKeysPerSecond,
                sweepBytesPerSecond);
    }

    /** Whether an operator has lowered the rate, which then holds for a large collection too. Many files spell the default out, so that counts as not set. */
    public boolean limitsCollection() {
        return sweepKeysPerSecond < DEFAULTS.sweepKeysPerSecond;
    }

    /** The records that a replica reads for all scans together. A high maximum raises the minimum too. */
    public RateRange ofAllScans() {
        return scanKeysPerSecond == NO_LIMIT
                ? RateRange.atLeast(USUAL_SCAN_MINIMUM)
                : RateRange.capped(Math.max(USUAL_SCAN_MINIMUM, scanKeysPerSecond / 4.0), scanKeysPerSecond);
    }

    /** The keys that a coordinator returns for one scan. */
    public RateRange ofOneScan() {
        return RateRange.atLeast(ofAllScans().minimum() / 2);
    }
}
