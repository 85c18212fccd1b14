package dev.quorate.redis.server;

import java.util.LinkedHashSet;
import java.util.Set;

/** Counts the memory that all connections hold for one purpose. Confined to the loop. */
final class Budget {
    private final long limitBytes;
    private final Set<Runnable> waiting = new LinkedHashSet<>();
    private long usedBytes;

    Budget(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    long limitBytes() {
        return limitBytes;
    }

    long usedBytes() {
        return usedBytes;
    }

    boolean hasRoom(long bytes) {
        return usedBytes + bytes <= limitBytes;
    }

    /** It takes even what has no room. */
    void take(long bytes) {
        usedBytes += bytes;
    }

    void release(long bytes) {
        usedBytes -= bytes;
        if (bytes > 0 && usedBytes < limitBytes && !waiting.isEmpty()) {
            waiting.forEach(Runnable::run);
            waiting.clear();
        }
    }

    /** @param wake is run once when memory is released, and must only schedule its work */
    void awaitRoom(Runnable wake) {
        waiting.add(wake);
    }

    void stopWaiting(Runnable wake) {
        waiting.remove(wake);
    }
}
