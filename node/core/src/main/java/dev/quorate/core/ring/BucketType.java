package dev.quorate.core.ring;

import java.util.Locale;

/** What the keys of a bucket hold, and what becomes of concurrent writes. The ring stores the ordinal, so only append new ones. */
public enum BucketType {
    /** A read returns all concurrent values. */
    SIBLINGS,
    /** The value that was written last wins. */
    LATEST,
    /** A majority of the owners agrees on each operation. */
    LINEARIZABLE,
    /** Concurrent increments add up. */
    COUNTER,
    /** Each item is a sibling, and an add wins over a concurrent removal. */
    SET;

    /** The name that users type and read. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Counters and set items stay plain, so that equal contents have equal bytes in every release. */
    public boolean mayCompress() {
        return this != COUNTER && this != SET;
    }
}
