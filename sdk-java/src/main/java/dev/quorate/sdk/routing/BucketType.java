package dev.quorate.sdk.routing;

import java.util.Locale;

/** What the keys of a bucket hold. It decides where a call goes, and where it may be repeated. */
public enum BucketType {
    SIBLINGS,
    LATEST,
    LINEARIZABLE,
    COUNTER,
    SET,
    /** A type of a later release. */
    UNKNOWN;

    /** Whether a write that may have been applied can go to any node: it then does no harm twice, or the owners recognise it. */
    public boolean repeatsAnywhere() {
        return this == LATEST || this == SET || this == LINEARIZABLE;
    }

    /** As {@code kvctl bucket create --type} takes it. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
