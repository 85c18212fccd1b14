package dev.quorate.core.fitness;

import dev.quorate.core.peer.Fitness;
import dev.quorate.core.peer.OwnerOrder;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The share of its keys that a node asks for (limping.md K2). It is 0 while any event loop limps. After that and after a start it grows with the
 * square of the time, which lets a new process compile its code, and damps a node that flaps. Each loop has a copy.
 */
final class ShareRamp {
    static final long RAMP_NANOS = Duration.ofSeconds(30).toNanos();

    private final SortedMap<Integer, Fitness.Limp> limpingLoops = new TreeMap<>();
    private Fitness.@Nullable Limp lastLimp;
    private boolean serving;
    private long rampBeganNanos;
    private int percent;

    void serve(long nowNanos) {
        serving = true;
        rampBeganNanos = nowNanos;
    }

    void withdraw() {
        serving = false;
    }

    /** @param limp null if that loop does not limp any more */
    void judged(int loop, Fitness.@Nullable Limp limp, long nowNanos) {
        if (limp == null) {
            limpingLoops.remove(loop);
        } else {
            limpingLoops.put(loop, limp);
            lastLimp = limp;
        }
        rampBeganNanos = nowNanos;
    }

    /** Returns whether the share has changed. */
    boolean update(long nowNanos) {
        double passed = Math.min(1, (double) (nowNanos - rampBeganNanos) / RAMP_NANOS);
        int before = percent;
        percent = serving && !limps() ? (int) (OwnerOrder.FULL_SHARE * passed * passed) : 0;
        if (percent > 0) {
            lastLimp = null;
        }
        return percent != before;
    }

    int percent() {
        return percent;
    }

    boolean limps() {
        return !limpingLoops.isEmpty();
    }

    /** It outlasts the limp until the share leaves 0, so that a node that pauses every second is reported without gaps. */
    Fitness.@Nullable Limp lastLimp() {
        return serving ? lastLimp : null;
    }
}
