package dev.quorate.core.operation;

/**
 * Tells one absence of a linearizable key from the next (consensus.md P15).
 *
 * @param version of the key's tombstone; without one, the base of the ring under which the read began
 * @param floor 0 if the key has a tombstone; otherwise the base of the floor after the read, which is above the versions of all collected tombstones
 */
public record Absence(long version, long floor) {
    /** The cause with which a condition is refused whose version is not positive. */
    public static String unknownVersion(long version) {
        return "no absence has the version " + Long.toUnsignedString(version)
                + ": take it from the answer to a read of the absent key";
    }

    /** Whether the key was not written since a read found the absence with that version. */
    public boolean continues(long earlierVersion) {
        return floor == 0 ? version == earlierVersion : floor <= earlierVersion;
    }
}
