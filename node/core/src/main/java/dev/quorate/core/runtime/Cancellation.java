package dev.quorate.core.runtime;

import org.jspecify.annotations.Nullable;

/** Tells one operation that its client no longer waits for it. Confined to the event loop. */
public final class Cancellation {
    private boolean cancelled;
    private @Nullable Runnable listener;

    public boolean isCancelled() {
        return cancelled;
    }

    /** The listener runs at most once, and not if the operation is cancelled already. */
    public void onCancel(Runnable listener) {
        this.listener = listener;
    }

    public void cancel() {
        boolean first = !cancelled;
        cancelled = true;
        if (first && listener != null) {
            listener.run();
        }
    }
}
