package dev.quorate.server.store;

import java.io.IOException;

/** Work on the store has failed. Its words are for the operator, and have no secret. */
public final class StoreException extends IOException {
    private static final long serialVersionUID = 1L;

    /** Only {@code MISSING} and {@code DAMAGED} say that a snapshot has lost anything. */
    public enum StoreFault {
        UNAVAILABLE,
        MISSING,
        DAMAGED,
        ARCHIVED,
        REFUSED
    }

    private final StoreFault fault;
    private final String finding;
    private final String nextStep;

    private StoreException(StoreFault fault, String finding, String nextStep) {
        super(finding + ". Next: " + nextStep);
        this.fault = fault;
        this.finding = finding;
        this.nextStep = nextStep;
    }

    public static StoreException unavailable(String finding, String nextStep) {
        return new StoreException(StoreFault.UNAVAILABLE, finding, nextStep);
    }

    public static StoreException missing(String finding) {
        return new StoreException(StoreFault.MISSING, finding, "see what the store has: kvctl snapshot ls --stored");
    }

    public static StoreException gone(String finding, String nextStep) {
        return new StoreException(StoreFault.MISSING, finding, nextStep);
    }

    public static StoreException damaged(String finding, String nextStep) {
        return new StoreException(StoreFault.DAMAGED, finding, nextStep);
    }

    static StoreException archived(String address) {
        return new StoreException(
                StoreFault.ARCHIVED,
                address + " is archived, and cannot be read until it is thawed",
                "thaw the files in the folder of its series with the store's tools, such as 'aws s3api restore-object', "
                        + "and exempt snapshots.store from lifecycle rules that archive objects");
    }

    public static StoreException refused(String finding, String nextStep) {
        return new StoreException(StoreFault.REFUSED, finding, nextStep);
    }

    /** Any other failure is one of the node itself. */
    public static StoreException of(Throwable failure) {
        if (failure instanceof StoreException known) {
            return known;
        }
        StoreException wrapped = failure instanceof IllegalArgumentException
                ? refused(String.valueOf(failure.getMessage()), "correct the request")
                : unavailable(failure.toString(), "check the node's own disk and its log");
        wrapped.initCause(failure);
        return wrapped;
    }

    public StoreFault fault() {
        return fault;
    }

    /** Whether the store has answered that a file is absent or wrong. */
    public boolean isLoss() {
        return fault == StoreFault.MISSING || fault == StoreFault.DAMAGED;
    }

    boolean isArchived() {
        return fault == StoreFault.ARCHIVED;
    }

    public String finding() {
        return finding;
    }

    public String nextStep() {
        return nextStep;
    }
}
