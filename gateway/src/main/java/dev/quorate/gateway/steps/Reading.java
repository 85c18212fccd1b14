package dev.quorate.gateway.steps;

import dev.quorate.gateway.refusals.Limits;
import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.gateway.store.Key;
import dev.quorate.gateway.store.Store;
import dev.quorate.gateway.store.Value;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The reads of one attempt of a step. Their values count in the gateway's memory from their arrival until {@link #release}. Confined to the loop. */
final class Reading {
    /** Exactly one method is called, and never during {@link #start}. */
    interface Listener {
        void allRead(Reading reading);

        void foundNoRoom();

        void readFailed(Refusal refusal);
    }

    private final Steps<?> steps;
    private final List<Key> keys;
    private final boolean atomically;
    private final Listener listener;
    private final Map<Key, Store.Read> reads = new HashMap<>(2);
    private long heldBytes;
    private boolean over;

    Reading(Steps<?> steps, List<Key> keys, boolean atomically, Listener listener) {
        this.steps = steps;
        this.keys = keys;
        this.atomically = atomically && keys.size() > 1;
        this.listener = listener;
    }

    void start(Duration timeout) {
        Loop loop = steps.loop();
        if (keys.isEmpty()) {
            loop.execute(() -> listener.allRead(this));
        } else if (atomically) {
            steps.counts().atomicReads++;
            loop.when(steps.store().readAtomically(keys, timeout), this::addAll, this::fail);
        } else {
            keys.forEach(key -> loop.when(steps.store().read(key, timeout), read -> add(key, read), this::fail));
        }
    }

    boolean isOfOneMoment() {
        return atomically || keys.size() <= 1;
    }

    Map<Key, Store.Read> reads() {
        return reads;
    }

    /** The latest of the nodes' times, so that no life that begins now is too short by the clock of its key's owner. */
    long nowMillis() {
        return reads.values().stream().mapToLong(Store.Read::timeMillis).max().orElseGet(steps.loop()::wallMillis);
    }

    /** Answers that are still under way are dropped as they arrive. */
    void release() {
        over = true;
        reads.clear();
        steps.values().release(heldBytes);
        heldBytes = 0;
    }

    private void addAll(List<Store.Read> all) {
        for (int i = 0; i < keys.size(); i++) {
            add(keys.get(i), all.get(i));
        }
    }

    private void add(Key key, Store.Read read) {
        steps.counts().answeredReads++;
        if (over) {
            return;
        }
        int bytes = Value.lengthOf(read.value());
        Refusal excess = Limits.excess("bytes to read", heldBytes + bytes, Limits.MAX_TRANSACTION_BYTES);
        if (excess != null) {
            fail(excess);
        } else if (steps.values().hold(bytes, heldBytes)) {
            heldBytes += bytes;
            reads.put(key, read);
            if (reads.size() == keys.size()) {
                listener.allRead(this);
            }
        } else {
            release();
            listener.foundNoRoom();
        }
    }

    private void fail(Refusal refusal) {
        if (!over) {
            release();
            listener.readFailed(refusal);
        }
    }
}
