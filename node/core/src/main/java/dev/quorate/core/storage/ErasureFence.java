package dev.quorate.core.storage;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The hashes of a shard whose records storage may erase at any moment (rules.md R7). Work that concludes from a look at many records that they are
 * complete takes a {@link #stamp} first, and checks it at its end. Confined to the event loop.
 */
public final class ErasureFence {
    private final List<Consumer<HashSpans>> listeners = new ArrayList<>();
    private HashSpans spans = HashSpans.NONE;
    private long stamp;

    /** The listener receives the spans that are added. */
    public void onRaise(Consumer<HashSpans> listener) {
        listeners.add(listener);
    }

    public void raise(HashSpans added) {
        spans = spans.plus(added);
        stamp++;
        listeners.forEach(listener -> listener.accept(added));
    }

    public void lower(HashSpans erased) {
        spans = spans.minus(erased);
        stamp++;
    }

    public HashSpans spans() {
        return spans;
    }

    /** For leaves as well. */
    public boolean covers(int slot, int log2Slots) {
        return !spans.isEmpty() && spans.meets(HashRange.ofSlot(slot, log2Slots));
    }

    public long stamp() {
        return stamp;
    }

    /** False if records of the slot or leaf may have been erased since that stamp, or are about to be. */
    public boolean sparedSince(long formerStamp, int slot, int log2Slots) {
        return stamp == formerStamp && !covers(slot, log2Slots);
    }
}
