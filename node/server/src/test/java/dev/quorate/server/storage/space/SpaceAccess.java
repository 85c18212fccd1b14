package dev.quorate.server.storage.space;

/** Gives the tests of other packages the hidden figures of this one. */
public final class SpaceAccess {
    private SpaceAccess() {}

    public static long spareBytes(Headroom room) {
        return room.spare().bytes();
    }
}
