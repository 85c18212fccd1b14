package dev.quorate.gateway.server;

import java.util.LinkedHashSet;
import java.util.Set;

/** Counts the memory that all connections hold for one purpose. Confined to the loop. */
public final class Budget {
    private final long limitBytes;
    private final Set<Runnable> waiting = new LinkedHashSet<>();
    private long usedBytes;

    public Budget(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    public long limitBytes() {
        return limitBytes;
    }

    public long usedBytes() {
        return usedBytes;
    }

    public boolean hasRoom(long bytes) {
        return usedBytes + bytes <= limitBytes;
    }

    /** It takes even what has no room. */
    public void take(long bytes) {
        usedBytes += bytes;
    }

    public void release(long bytes) {
        usedBytes -= bytes;
        if (bytes > 0 && usedBytes < limitBytes && !waiting.isEmpty()) {
            waiting.forEach(Runnable::run);
            waiting.clear();
        }
    }

    /** @param wake is run once when memory is released, and must only schedule its work */
    public void awaitRoom(Runnable wake) {
        waiting.add(wake);
    }

    public void stopWaiting(Runnable wake) {
        waiting.remove(wake);
    }
}
