package dev.quorate.cli.bulk;

/** What a command does with a key that holds something else than its row. Under each policy, an absent key is written and an equal one is not. */
public enum OtherValues {
    /** Leaves every key that has a value, so removed items and resolved siblings do not come back. */
    FILL,
    /** Completes a key that holds a part of its row, and leaves the others. */
    KEEP,
    /** Replaces all that the key holds. */
    OVERWRITE,
    /** As {@link #OVERWRITE}, and deletes the key if the row has no living value. */
    MIRROR;

    /** @param begun whether this run has sent a write for the key, so that a part may be its own work */
    boolean keeps(Holding holding, boolean begun) {
        return switch (this) {
            case FILL -> holding == Holding.OTHER || (holding == Holding.PART && !begun);
            case KEEP -> holding == Holding.OTHER;
            case OVERWRITE, MIRROR -> false;
        };
    }
}
