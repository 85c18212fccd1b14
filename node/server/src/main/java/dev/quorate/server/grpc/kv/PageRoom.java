package dev.quorate.server.grpc.kv;

/**
 * Decides whether a pipeline may start another query. A page can have 1 MiB, and a get's outcome leaves behind all earlier ones. So the pages that are
 * under way or unsent stay near {@link #BYTES}, which is half of what would stop the stream's other operations. Confined to the event loop.
 */
final class PageRoom {
    static final long BYTES = 2 << 20;

    /** A page under way counts with this size. It follows a large page at once, and halves with each small one. */
    private long expectedBytes = BYTES / 8;

    private int underWay;
    private long unsentBytes;

    boolean hasRoom() {
        return underWay * expectedBytes + unsentBytes < BYTES;
    }

    void began() {
        underWay++;
    }

    void failed() {
        underWay--;
    }

    /** The page counts until it is {@link #sent}. */
    void answered(long bytes) {
        underWay--;
        unsentBytes += bytes;
        expectedBytes = Math.max(bytes, expectedBytes / 2);
    }

    void sent(long bytes) {
        unsentBytes -= bytes;
    }
}
