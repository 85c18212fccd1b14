package dev.quorate.dynamodb.tables;

import org.jspecify.annotations.Nullable;

/**
 * A table's TTL. While it changes, one gateway passes over the items, and rewrites those whose expiry differs.
 *
 * @param attribute is empty if the status is {@code DISABLED}
 * @param position how far that pass has come, in a form of its choice; empty at its beginning
 */
public record TimeToLive(Status status, String attribute, String position) {
    static final TimeToLive OFF = new TimeToLive(Status.DISABLED, "", "");

    public enum Status {
        ENABLING,
        ENABLED,
        DISABLING,
        DISABLED
    }

    /** Whether the pass has yet to end. */
    public boolean changes() {
        return status == Status.ENABLING || status == Status.DISABLING;
    }

    /** The attribute by which writes state their expiry; null if they state none. */
    public @Nullable String expiringAttribute() {
        return status == Status.ENABLING || status == Status.ENABLED ? attribute : null;
    }

    public TimeToLive at(String reached) {
        return new TimeToLive(status, attribute, reached);
    }

    /** After the pass. */
    public TimeToLive finished() {
        return expiringAttribute() == null ? OFF : new TimeToLive(Status.ENABLED, attribute, "");
    }
}
