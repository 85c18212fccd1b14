package dev.quorate.sdk;

import static java.util.Objects.requireNonNull;

/**
 * Tells one absence of a linearizable key from the next, for programs to which it matters that a key came and went.
 *
 * @param version names this absence in {@link ActionOptions#ifAbsentSince} and {@link Bucket#putIfAbsentSinceAsync}
 * @param floor 0 while the key's owners keep its tombstone; otherwise they may have collected one with a lower version than this
 */
public record Absence(long version, long floor) {
    public Absence {
        if (version <= 0) {
            throw new IllegalArgumentException(
                    "no absence has the version " + version + "; take it from Versioned.absence()");
        }
    }

    /**
     * Whether the key was not written since the read that found the earlier absence. It may also be false for an unwritten key: when its tombstone is collected
     * between the reads, and when they are over two minutes apart.
     */
    public boolean continues(Absence earlier) {
        requireNonNull(earlier, "earlier");
        return floor == 0 ? version == earlier.version : floor <= earlier.version;
    }
}
