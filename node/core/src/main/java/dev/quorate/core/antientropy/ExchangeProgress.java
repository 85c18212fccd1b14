package dev.quorate.core.antientropy;

/** The progress of an exchange, for operators. Confined to the event loop. */
final class ExchangeProgress {
    private final int slots;
    private final long beganNanos;
    private int slotsDone;
    private long expected;
    private long passed;
    private long leafComparisons;
    private long compared;
    private long pulled;
    private long pulledBytes;
    private long pushed;
    private long pushedBytes;
    private long refused;
    private long leavesCorrected;

    ExchangeProgress(int slots, long beganNanos) {
        this.slots = slots;
        this.beganNanos = beganNanos;
    }

    void slotDone() {
        slotsDone++;
    }

    void expect(long keys) {
        expected += keys;
    }

    void passed(int keys) {
        passed += keys;
    }

    void compared(int keys) {
        compared += keys;
    }

    void leavesCompared() {
        leafComparisons++;
    }

    long leafComparisons() {
        return leafComparisons;
    }

    void onePulled(int bytes) {
        pulled++;
        pulledBytes += bytes;
    }

    void onePushed(int bytes) {
        pushed++;
        pushedBytes += bytes;
    }

    /** One side did not accept a record, or not yet. */
    void refused() {
        refused++;
    }

    void leafCorrected() {
        leavesCorrected++;
    }

    boolean allTaken() {
        return refused == 0;
    }

    int slots() {
        return slots;
    }

    int slotsDone() {
        return slotsDone;
    }

    long compared() {
        return compared;
    }

    long pulled() {
        return pulled;
    }

    long pulledBytes() {
        return pulledBytes;
    }

    long pushed() {
        return pushed;
    }

    long leavesCorrected() {
        return leavesCorrected;
    }

    long pushedBytes() {
        return pushedBytes;
    }

    /** Records in leaves that differ and were not compared yet. */
    long left() {
        return Math.max(0, expected - passed);
    }

    /** Estimated from the pace so far; -1 if unknown. */
    long millisLeft(long nowNanos) {
        if (left() == 0) {
            return 0;
        }
        return passed == 0 ? -1 : (long) ((nowNanos - beganNanos) / 1e6 / passed * left());
    }
}
