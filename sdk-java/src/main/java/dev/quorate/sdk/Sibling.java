package dev.quorate.sdk;

import static java.util.Objects.requireNonNull;

import java.time.Instant;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/**
 * One of the concurrent values of a key.
 *
 * @param valueOrNull null when this sibling is a deletion
 * @param versionId identifies the write, the same on every replica; empty for a value that no node has answered yet
 * @param updateTime the coordinator's clock at the write; only buckets of the type latest order writes by it
 * @param expireTime from this time on nodes do not show the value; null if it does not expire, and for a value that no node has answered
 *     yet
 */
public record Sibling<T>(
        @Nullable T valueOrNull,
        String versionId,
        Instant updateTime,
        @Nullable Instant expireTime) {
    public Sibling {
        requireNonNull(versionId, "versionId");
        requireNonNull(updateTime, "updateTime");
    }

    /** One that does not expire. */
    public Sibling(@Nullable T valueOrNull, String versionId, Instant updateTime) {
        this(valueOrNull, versionId, updateTime, null);
    }

    public boolean isDelete() {
        return valueOrNull == null;
    }

    /** The value of a sibling that is not a deletion. */
    public T value() {
        if (valueOrNull == null) {
            throw new NoSuchElementException("the sibling " + versionId + " is a deletion");
        }
        return valueOrNull;
    }
}
