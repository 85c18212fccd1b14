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

    /** As {@code kvctl bucket create --type} takes it. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
