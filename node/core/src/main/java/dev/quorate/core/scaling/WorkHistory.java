package dev.quorate.core.scaling;

import dev.quorate.core.peer.Work;
import dev.quorate.core.ring.NodeEntry;
import dev.quorate.core.ring.NodeStatus;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.ScalingSettings;
import dev.quorate.core.runtime.Clock;
import dev.quorate.core.storage.Storage;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Turns the samples of one node into what it announces. The history is lost at a restart, which only delays changes. Confined to the event loop. */
public final class WorkHistory {
    public static final Duration INTERVAL = Duration.ofSeconds(10);

    /** A minute. */
    private static final int SAMPLES = 6;

    /** Numbers keep so many bits, which is within 3 %, so that a steady node seldom has news. */
    private static final int SIGNIFICANT_BITS = 5;

    private static final int PERCENT_STEP = 5;
    private static final int LEAST_BUSIEST_PERCENT = 10;

    /** In less work, any slot may stand out by chance. */
    private static final long LEAST_UNITS_FOR_BUSIEST = 200;

    /** In a minute. Of fewer, the first ones after a start would be a large part, and they are always slow. */
    private static final long LEAST_OPERATIONS_FOR_LATE = 500;

    private record Timed(WorkSample sample, long tookNanos) {}

    private final Clock clock;
    private final ArrayDeque<Timed> minute = new ArrayDeque<>();
    private final Extremes lows = new Extremes(Math::min);
    private final Extremes peaks = new Extremes(Math::max);
    // Like traffic, a full disk counts only once it has lasted for join-after.
    private final Extremes leastUsedMiB = new Extremes(Math::min);
    private final Extremes largestDiskMiB = new Extremes(Math::max);
    private final long beganNanos;
    private long sampledNanos;
    private long steadySinceNanos;
    private long steadySinceSeconds;
    private long demand;
    private boolean hintsWait;

    public WorkHistory(Clock clock) {
        this.clock = clock;
        this.beganNanos = clock.nanos();
        this.sampledNanos = beganNanos;
        unsettle();
    }

    /** Whether the ring is between two sizes. Until that ends, the work of its nodes says little about fewer of them. */
    public static boolean isChanging(RingState ring) {
        return !ring.moves().isEmpty()
                || ring.nodes().values().stream().map(NodeEntry::status).anyMatch(NodeStatus.DRAINING::equals);
    }

    /** Nodes join or leave: the wait before others may leave begins anew. */
    public void unsettle() {
        steadySinceNanos = clock.nanos();
        steadySinceSeconds = Math.max(0, Math.min(Work.MAX, clock.wallMillis() / 1000));
    }

    public void add(WorkSample sample, Storage.Space space) {
        long nowNanos = clock.nanos();
        minute.add(new Timed(sample, nowNanos - sampledNanos));
        sampledNanos = nowNanos;
        if (minute.size() > SAMPLES) {
            minute.remove();
        }
        double seconds = Math.max(1, sum(Timed::tookNanos) / 1e9);
        demand = rounded(Math.round(sum(timed -> timed.sample.work().units()) / seconds));
        lows.add(nowNanos, demand);
        peaks.add(nowNanos, demand);
        leastUsedMiB.add(nowNanos, rounded(space.usedBytes() >> 20));
        largestDiskMiB.add(nowNanos, rounded(space.limitBytes() >> 20));
    }

    /** Whether leaves should wait for the hints of this node. */
    public void hintsWait(boolean now) {
        hintsWait = now;
    }

    /** Null before the first sample. */
    public @Nullable Work work(ScalingSettings settings) {
        if (minute.isEmpty()) {
            return null;
        }
        long nowNanos = clock.nanos();
        boolean ranLongEnough = nowNanos - beganNanos >= settings.joinAfter().toNanos();
        boolean steady = nowNanos - steadySinceNanos >= settings.leaveAfter().toNanos();
        WorkSample last = minute.getLast().sample;
        int busiestPercent = busiestPercent(last.work());
        return new Work(
                demand,
                ranLongEnough ? lows.within(settings.joinAfter(), nowNanos) : 0,
                steady ? peaks.within(settings.leaveAfter(), nowNanos) : Work.NO_PEAK,
                steady ? 0 : steadySinceSeconds,
                leastUsedMiB.within(settings.joinAfter(), nowNanos),
                largestDiskMiB.within(settings.joinAfter(), nowNanos),
                latePercent(),
                busiestPercent == 0 ? 0 : last.work().busiestSlot(),
                busiestPercent,
                hintsWait);
    }

    private int latePercent() {
        long operations = sum(timed -> timed.sample.operations());
        return operations < LEAST_OPERATIONS_FOR_LATE ? 0 : percent(sum(timed -> timed.sample.late()), operations);
    }

    private long sum(ToLongFunction<Timed> figure) {
        long sum = 0;
        for (Timed timed : minute) {
            sum += figure.applyAsLong(timed);
        }
        return sum;
    }

    private static int busiestPercent(WorkMeter.Reading reading) {
        int percent = percent(reading.busiestUnits(), reading.units()) / PERCENT_STEP * PERCENT_STEP;
        return reading.units() < LEAST_UNITS_FOR_BUSIEST || percent < LEAST_BUSIEST_PERCENT ? 0 : percent;
    }

    private static int percent(long part, long whole) {
        return whole == 0 ? 0 : (int) Math.min(100, 100 * part / whole);
    }

    private static long rounded(long value) {
        int dropped = Math.max(0, Long.SIZE - Long.numberOfLeadingZeros(value) - SIGNIFICANT_BITS);
        long half = 1L << dropped >> 1;
        return Math.min(Work.MAX, (value + half) >> dropped << dropped);
    }
}
