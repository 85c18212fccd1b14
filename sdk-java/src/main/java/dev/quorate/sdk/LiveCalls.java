package dev.quorate.sdk;

import dev.quorate.sdk.transport.ClientLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The calls that have started and not ended. One sweep over all of them every 5 ms costs less than a timer per call, which would be set and cancelled
 * hundreds of thousands of times a second. Confined to the client's loop.
 */
final class LiveCalls {
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private final ClientLoop loop;
    private final ObjLongConsumer<Call<?>> onTick;
    private final List<Call<?>> calls = new ArrayList<>();
    private long requestBytes;
    private boolean ticking;
    private long nextTickNanos = TICK_NANOS;

    /** @param onTick gets each call with the time of the sweep */
    LiveCalls(ClientLoop loop, ObjLongConsumer<Call<?>> onTick) {
        this.loop = loop;
        this.onTick = onTick;
    }

    void add(Call<?> call) {
        call.liveIndex = calls.size();
        calls.add(call);
        requestBytes += call.requestBytes();
        keepTicking();
    }

    long requestBytes() {
        return requestBytes;
    }

    void remove(Call<?> call) {
        requestBytes -= call.requestBytes();
        Call<?> last = calls.remove(calls.size() - 1);
        if (last != call) {
            calls.set(call.liveIndex, last);
            last.liveIndex = call.liveIndex;
        }
    }

    @Nullable
    Call<?> last() {
        return calls.isEmpty() ? null : calls.get(calls.size() - 1);
    }

    List<Call<?>> copy() {
        return List.copyOf(calls);
    }

    private void keepTicking() {
        if (!ticking && !calls.isEmpty()) {
            ticking = true;
            loop.awakeClock().expectBy(loop.nanos() + nextTickNanos);
            loop.schedule(this::sweep, nextTickNanos);
        }
    }

    private void sweep() {
        ticking = false;
        long nowNanos = loop.nanos();
        loop.awakeClock().woke(nowNanos);
        try {
            for (int i = calls.size() - 1; i >= 0; i--) {
                if (i < calls.size()) { // ending one call may end others
                    onTick.accept(calls.get(i), nowNanos);
                }
            }
        } finally {
            // A tenth of the loop's time at the most.
            nextTickNanos = Math.max(TICK_NANOS, 10 * (loop.nanos() - nowNanos));
            keepTicking();
        }
    }
}
