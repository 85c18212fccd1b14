package dev.quorate.core.runtime;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The cluster's time on one event loop. That is the machine's wall clock for as long as this stays close to the time that the members have agreed on.
 * Otherwise the monotonic clock carries the agreed time forward, so a jump of the wall clock changes nothing by itself. Confined to the event loop.
 */
public final class ClusterClock implements Clock {
    /** A wall clock that is further than this from the cluster's time is not used. */
    public static final long TOLERANCE_MILLIS = 1_000;

    /** The slack of a node whose own clock is the cluster's time, because no other member has a say. */
    public static final long ANY_SLACK = Long.MAX_VALUE;

    /** The doubt of a node that has seen no other member's clock. */
    public static final long ANY_DOUBT = Long.MAX_VALUE;

    private static final int MAX_WAITING = 16_384;
    private static final long NANOS_PER_MILLI = 1_000_000;

    /** The times of two healthy nodes differ by no more than this. */
    private static final long MOST_SPREAD_MILLIS = 2 * TOLERANCE_MILLIS;

    /** No drift moves the time of a peer by this much between two polls, but a pause of this machine does. */
    private static final long SUDDEN_MILLIS = TOLERANCE_MILLIS / 2;

    /** A time that was dismissed causes no further doubt, until no peer has named it for so long. */
    private static final long DISMISSED_FOR_NANOS = 10_000_000_000L;

    /** After a pause, the peers are connected again within this time. If no majority decides by then, as in a cluster of two, the node keeps its time. */
    private static final long LONGEST_DOUBT_NANOS = 30_000_000_000L;

    /** For a moment of the monotonic clock that has not occurred. */
    public static final long NEVER = Long.MIN_VALUE;

    /** How far a node can rely on its time. */
    public enum Trust {
        /** The node has started, and has found neither a member that knows the time nor a majority of clocks that agree. */
        UNKNOWN,
        /** The node has waited for that in vain. It serves by its own wall clock, but removes no data by it. */
        ASSUMED,
        AGREED
    }

    /**
     * What the first loop has concluded from a poll of the members. An origin is the Unix time at which the monotonic clock was zero.
     *
     * @param machineOriginMillis that of the machine's wall clock when the poll began
     * @param slackMillis the wall clock is used while it is at most this far from the cluster's time
     * @param doubtMillis by which the clocks of all other members that answer are behind this time; 0 once it is agreed
     * @param confirmedNanos when the poll began, if a majority of the clocks has agreed in it; else {@link #NEVER}
     */
    public record TimeSetting(
            Trust trust,
            long originMillis,
            long machineOriginMillis,
            long slackMillis,
            long doubtMillis,
            long confirmedNanos) {
        public static final TimeSetting AT_START = new TimeSetting(Trust.UNKNOWN, 0, 0, ANY_SLACK, ANY_DOUBT);

        public TimeSetting(
                Trust trust, long originMillis, long machineOriginMillis, long slackMillis, long doubtMillis) {
            this(trust, originMillis, machineOriginMillis, slackMillis, doubtMillis, NEVER);
        }

        public TimeSetting confirmedAt(long nanos) {
            return new TimeSetting(trust, originMillis, machineOriginMillis, slackMillis, doubtMillis, nanos);
        }
    }

    /** What a node tells a peer about its clocks, in Unix milliseconds. */
    public record ClockReading(long machineMillis, long clusterMillis, boolean agreed) {}

    /** A peer has had a later time than this node, which would have that origin here. */
    private record Lead(long originMillis, long heardNanos) {}

    private final Clock machine;
    private final HeldClock readings;
    private final Metrics.Counter notHeld;
    private final Metrics.Counter leads;
    private final List<Runnable> waiting = new ArrayList<>();
    private TimeSetting setting = TimeSetting.AT_START;
    private Runnable askForPoll = () -> {};
    // Null unless the polls have neither followed nor refuted it.
    private @Nullable Lead lead;
    private boolean leadAwaitsPoll;
    private @Nullable Lead dismissed;
    // The highest origins that peers have named since the last poll, and between the two before.
    private long heardOriginMillis = NEVER;
    private long formerlyHeardOriginMillis = NEVER;
    private long leaps;
    private long lastLeapNanos = NEVER;

    public ClusterClock(Clock machine, Metrics metrics) {
        this.machine = machine;
        this.readings = new HeldClock(machine);
        this.leads = metrics.counter(
                "clock_doubts_total", "Times that a peer was so far ahead that this node doubted its time");
        this.notHeld = metrics.counter(
                "clock_waits_refused_total", "Requests that could not wait for a poll of the clocks: too many");
    }

    /**
     * Until {@link #release}, the time stays what it is at its next reading (clocks.md Z7). Call it after a request has arrived, and only for the steps that
     * follow at once: they must neither take in another message nor measure their own duration.
     */
    public void hold() {
        readings.hold();
    }

    /** Call after a step that may have taken long, such as a read from disk. Otherwise its time would count as that of the peers who are asked next. */
    public void renew() {
        readings.renew();
    }

    public void release() {
        readings.release();
    }

    @Override
    public long nanos() {
        return readings.nanos();
    }

    @Override
    public long wallMillis() {
        long wallMillis = readings.wallMillis();
        if (setting.slackMillis() == ANY_SLACK) {
            return wallMillis;
        }
        long carriedMillis = monotonicMillis() + setting.originMillis();
        return Math.abs(wallMillis - carriedMillis) <= setting.slackMillis() ? wallMillis : carriedMillis;
    }

    public long monotonicMillis() {
        return Math.floorDiv(nanos(), NANOS_PER_MILLI);
    }

    /** The present origin of the machine's wall clock. A pause between reading the two clocks makes it too low, so the highest of three counts. */
    public long machineOriginMillis() {
        long highest = Long.MIN_VALUE;
        for (int i = 0; i < 3; i++) {
            highest = Math.max(highest, machine.wallMillis() - Math.floorDiv(machine.nanos(), NANOS_PER_MILLI));
        }
        return highest;
    }

    public ClockReading reading() {
        return new ClockReading(readings.wallMillis(), wallMillis(), isConfirmed());
    }

    private boolean isConfirmed() {
        return isAgreed() && isCurrent() && !isBehind();
    }

    /** The time that answers to peers carry; 0 if this node does not vouch for it. */
    public long confirmedMillis() {
        hold();
        long confirmedMillis = isConfirmed() ? wallMillis() : 0;
        release();
        return confirmedMillis;
    }

    /**
     * A peer's answers have come with its {@link #confirmedMillis}. A hypervisor can stop both clocks of this machine, and then only such a time shows
     * that this one is behind (clocks.md Z6).
     */
    public void heard(long peerMillis) {
        if (peerMillis == 0 || !followsMembers()) {
            return;
        }
        long originMillis = peerMillis - monotonicMillis();
        long usualMillis = Math.max(heardOriginMillis, formerlyHeardOriginMillis);
        heardOriginMillis = Math.max(heardOriginMillis, originMillis);
        // Two usable clocks may differ by twice the tolerance, but a lease has only a second to spare for a pause.
        boolean sudden = usualMillis != NEVER && originMillis - usualMillis > SUDDEN_MILLIS;
        long aheadMillis = peerMillis - wallMillis();
        if (lead != null || aheadMillis <= (sudden ? TOLERANCE_MILLIS : MOST_SPREAD_MILLIS)) {
            return;
        }
        Lead found = new Lead(originMillis, nanos());
        if (dismissed != null
                && found.originMillis - dismissed.originMillis <= MOST_SPREAD_MILLIS
                && found.heardNanos - dismissed.heardNanos <= DISMISSED_FOR_NANOS) {
            dismissed = new Lead(Math.max(dismissed.originMillis, found.originMillis), found.heardNanos);
        } else {
            leads.increment();
            lead = found;
            leadAwaitsPoll = true;
            afterPoll(() -> {});
        }
    }

    private boolean followsMembers() {
        return isAgreed() && setting.slackMillis() != ANY_SLACK;
    }

    /** Whether a peer is ahead, and no majority of the clocks has decided between the two since. */
    public boolean isBehind() {
        return lead != null;
    }

    /** How often a poll has shown that the time was behind. What was dated before that may be too early. */
    public long leaps() {
        return leaps;
    }

    /** Whether one of the {@link #leaps} was at that moment of the monotonic clock, or later. */
    public boolean hasLeaptSince(long nanos) {
        return lastLeapNanos >= nanos;
    }

    /** Whether clients may be served by this time. */
    public boolean isKnown() {
        return setting.trust() != Trust.UNKNOWN;
    }

    /** Whether background work may remove data by this time. */
    public boolean isAgreed() {
        return setting.trust() == Trust.AGREED;
    }

    /** Whether a Unix time that has passed here has also passed by the agreed time, or at least by the clock of one other member. */
    public boolean isWitnessed(long passedMillis) {
        return setting.doubtMillis() == 0 || wallMillis() - passedMillis >= setting.doubtMillis();
    }

    /**
     * Whether the time is known, and neither the wall clock nor a peer has jumped ahead since the last poll. The monotonic clock stands still while a
     * machine is suspended, so after such a jump only the other members can tell which of the two is right.
     */
    public boolean isCurrent() {
        return isKnown()
                && !leadAwaitsPoll
                && (setting.slackMillis() == ANY_SLACK
                        || readings.wallMillis() - monotonicMillis() - setting.machineOriginMillis()
                                <= TOLERANCE_MILLIS);
    }

    /** @param request makes the first loop poll the members, and then {@link #set} this clock */
    public void pollsBy(Runnable request) {
        askForPoll = request;
    }

    /** Runs the task after the next poll, whatever that finds; at once if too many tasks wait. */
    public void afterPoll(Runnable task) {
        if (waiting.size() >= MAX_WAITING) {
            notHeld.increment();
            task.run();
            return;
        }
        waiting.add(task);
        if (waiting.size() == 1) {
            askForPoll.run();
        }
    }

    public void set(TimeSetting concluded) {
        long formerOriginMillis =
                lead == null ? setting.originMillis() : Math.min(setting.originMillis(), usedOriginMillis());
        if (followsMembers() && concluded.originMillis() - formerOriginMillis > TOLERANCE_MILLIS) {
            leaps++;
            lastLeapNanos = nanos();
        }
        setting = concluded;
        judgeLead();
        if (heardOriginMillis != NEVER) {
            formerlyHeardOriginMillis = heardOriginMillis;
            heardOriginMillis = NEVER;
        }
        List<Runnable> released = List.copyOf(waiting);
        waiting.clear();
        released.forEach(Runnable::run);
    }

    /** That of the time in use, which may be the wall clock's. Pauses that are each within the tolerance add up in it. */
    private long usedOriginMillis() {
        return wallMillis() - monotonicMillis();
    }

    /** A poll from before the lead refutes nothing: its answers may be from before a pause that no clock here has measured. */
    private void judgeLead() {
        leadAwaitsPoll = false;
        if (lead == null) {
            return;
        }
        if (!followsMembers() || lead.originMillis - usedOriginMillis() <= TOLERANCE_MILLIS) {
            lead = null;
        } else if (setting.confirmedNanos() > lead.heardNanos || nanos() - lead.heardNanos > LONGEST_DOUBT_NANOS) {
            dismissed = new Lead(lead.originMillis, nanos());
            lead = null;
        }
    }
}
