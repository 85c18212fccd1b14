package dev.quorate.core.runtime;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Delays the background work of one event loop, so that the requests of clients come first. It turns loop lag, queue fill, the wait of operations and the rate of clients into
 * a pressure from 0 to 1, which moves each activity from its maximum rate to its minimum. It never refuses work, and no safety rule may rest on it.
 * docs/internals/throttle.md has the rates and their reasons. Confined to the event loop.
 */
public final class BackgroundThrottle {
    /** @param queuePercent how full the queues of a write are */
    public record StorageLoad(int queuePercent, boolean flushing) {}

    // Pressure rises from 0 at the easy value to 1 at the busy one.
    static final Duration EASY_LAG = Duration.ofMillis(5);
    static final Duration BUSY_LAG = Duration.ofMillis(10);
    static final Duration EASY_WAIT = Duration.ofMillis(10);
    static final Duration BUSY_WAIT = ClientQueue.SHORT_WAIT;
    static final int EASY_OPERATIONS_PER_SECOND = 1_000;
    static final int BUSY_OPERATIONS_PER_SECOND = 4_000;
    static final int BUSY_QUEUE_PERCENT = 50;

    // Work that moves records delays a client at any load. So it begins to rest at rates that are no pressure yet.
    static final int FEW_OPERATIONS_PER_SECOND = 50;
    static final int STEADY_OPERATIONS_PER_SECOND = 500;

    /** Rests leave an activity 5,000 keys a second, also if a slow disk or a pause of the process made a page seem expensive. */
    static final long LONGEST_REST_NANOS_PER_KEY = 200_000;

    /** The records that one step should handle beside clients. Merging them takes about as long as a sync of the log. */
    public static final int SHORT_PAGE_KEYS = 128;

    /** Shorter delays add up until they are worth a sleep of the loop. */
    static final Duration SHORTEST_DELAY = Duration.ofMillis(5);

    /** Work that {@link #backlog} lets run ahead of its rate, so that late timers do not lower the rate. */
    static final Duration BURST = Duration.ofMillis(10);

    /** Pressure counts at most a full page of each step. A larger step is a single record, which costs little for its size. */
    static final int PAGE_BYTES = 256 << 10;

    static final Duration PEAK_DELAY = Duration.ofMillis(150);
    static final int PEAK_DELAY_KEYS = 128;

    /** A peak that lasts longer is the node's normal state, in which the minimum rates apply. */
    static final Duration LONGEST_PEAK = Duration.ofSeconds(10);

    static final Duration LONG_HOLD = Duration.ofMinutes(10);

    private static final class ActivityBudget {
        final Metrics.Counter delayNanos;
        RateRange keys = RateRange.UNLIMITED;
        RateRange bytes = RateRange.UNLIMITED;
        double timeShare = 1;
        long paidAtNanos;
        // Ahead of the clock by what the activity has waited beyond half of the time.
        long heldUntilNanos;

        ActivityBudget(Metrics.Counter delayNanos, long nowNanos) {
            this.delayNanos = delayNanos;
            this.paidAtNanos = nowNanos;
            this.heldUntilNanos = nowNanos;
        }
    }

    private final Clock clock;
    private final EventLoop loop;
    private final LoopLag lag;
    private final ClientRate clients;
    private final Capacity capacity;
    private final Supplier<StorageLoad> storage;
    private final List<ActivityBudget> budgets = new ArrayList<>();
    private int waitingSteps;
    private long peakBeganNanos;
    private long peakCheckedNanos;

    /** @param clientOperations counts the reads and writes of this loop's replica for clients */
    public BackgroundThrottle(
            Clock clock,
            EventLoop loop,
            DeadlineWheel timers,
            Capacity capacity,
            Supplier<StorageLoad> storage,
            LongSupplier clientOperations,
            Metrics metrics) {
        this.clock = clock;
        this.loop = loop;
        this.lag = new LoopLag(clock, timers, metrics);
        this.clients = new ClientRate(clock, clientOperations);
        this.capacity = capacity;
        this.storage = storage;
        this.peakBeganNanos = clock.nanos();
        this.peakCheckedNanos = peakBeganNanos;
        for (BackgroundActivity activity : BackgroundActivity.values()) {
            Metrics.Counter delayNanos = metrics.counter(
                    "throttle_" + activity.name().toLowerCase(Locale.ROOT) + "_delay_nanos_total",
                    "Delay of " + activity.description());
            budgets.add(new ActivityBudget(delayNanos, clock.nanos()));
        }
        metrics.gauge("throttle_waiting_steps", "Steps of background work that are delayed now", () -> waitingSteps);
    }

    /** Sets this loop's rates for the further steps of an activity. Until then, the activity is unlimited. */
    public void limit(BackgroundActivity activity, RateRange keysPerSecond, RateRange bytesPerSecond) {
        budget(activity).keys = keysPerSecond;
        budget(activity).bytes = bytesPerSecond;
    }

    /**
     * Sets the share of the time that the steps of an activity may take beside clients. Until then, it does not rest.
     *
     * @param usualShare at the default rates
     * @param raisedBy how many times its default the activity's rate is. An operator who raises a rate wants the work to end sooner, also under load
     */
    public void shareTime(BackgroundActivity activity, double usualShare, double raisedBy) {
        budget(activity).timeShare = Math.min(1, usualShare * Math.max(1, raisedBy));
    }

    /** Runs the next step once this much work is paid for. All tasks of the activity share its rate. */
    public void after(BackgroundActivity activity, int keys, long bytes, Runnable next) {
        charge(activity, keys, bytes);
        whenPaid(activity, next);
    }

    /** Like {@link #after}, for work that also falls on a peer. The busier loop sets the rate, and the activity rests if either has clients. */
    public void afterPage(BackgroundActivity activity, int keys, long bytes, Strain ofBoth, Runnable next) {
        pay(activity, Math.max(costNanos(activity, keys, bytes, ofBoth), restNanos(activity, keys, ofBoth)));
        whenPaid(activity, next);
    }

    private void whenPaid(BackgroundActivity activity, Runnable next) {
        Duration delay = timeUntil(budget(activity).paidAtNanos);
        delay(activity, delay.compareTo(SHORTEST_DELAY) < 0 ? Duration.ZERO : delay, next);
    }

    /** Like {@link #after}, for a task that has the whole rate to itself and has handled so many keys since {@code beganNanos}. */
    public void afterUnshared(BackgroundActivity activity, int keys, long beganNanos, Runnable next) {
        afterUnshared(activity, keys, beganNanos, Strain.NONE, next);
    }

    /** The same if a peer has handled the keys too, whose pressure then counts like that of this loop. */
    public void afterUnshared(BackgroundActivity activity, int keys, long beganNanos, Strain ofPeer, Runnable next) {
        delay(activity, timeUntil(beganNanos + costNanos(activity, keys, 0, ofPeer)), next);
    }

    /** Counts work that a peer has asked for. The next request waits for the {@link #backlog}. */
    public void charge(BackgroundActivity activity, int keys, long bytes) {
        pay(activity, costNanos(activity, keys, bytes, Strain.NONE));
    }

    private void pay(BackgroundActivity activity, long nanos) {
        ActivityBudget budget = budget(activity);
        budget.paidAtNanos = Math.max(clock.nanos(), budget.paidAtNanos) + nanos;
        long heldNanos = Math.max(0, budget.heldUntilNanos - clock.nanos()) + 2 * nanos;
        budget.heldUntilNanos =
                clock.nanos() + Math.min(heldNanos, LONG_HOLD.plusMinutes(1).toNanos());
    }

    /** Whether the activity has waited for its rate most of the time, for at least {@link #LONG_HOLD}. That shows for up to a minute after its end. */
    public boolean holdsBack(BackgroundActivity activity) {
        return timeUntil(budget(activity).heldUntilNanos).compareTo(LONG_HOLD) > 0;
    }

    /** The load of this loop, with work that began at that time and has just ended. */
    public Strain strainSince(long beganNanos) {
        return new Strain((int) Math.round(100 * pressure()), clientsPercent(), (int)
                Math.min(Integer.MAX_VALUE, (clock.nanos() - beganNanos) / 1000));
    }

    /** Whether this loop has so many clients that background work rests, and keeps to {@link #SHORT_PAGE_KEYS}. */
    public boolean wantsShortPages() {
        return clientsPercent() > 0;
    }

    /** The pause that keeps an activity within its share of the time, after a step of so many keys. */
    public long restNanos(BackgroundActivity activity, int keys, Strain strain) {
        double timesTheWork = strain.clientsPercent() / 100.0 * (1 / budget(activity).timeShare - 1);
        return Math.min(keys * LONGEST_REST_NANOS_PER_KEY, Math.round(1000 * timesTheWork * strain.workMicros()));
    }

    private int clientsPercent() {
        return (int) (100 * ramp(clients.perSecond(), FEW_OPERATIONS_PER_SECOND, STEADY_OPERATIONS_PER_SECOND));
    }

    /** The time until the activity may do more than it was charged for. */
    public Duration backlog(BackgroundActivity activity) {
        return timeUntil(budget(activity).paidAtNanos - BURST.toNanos());
    }

    /**
     * The extra delay for a step of so many keys during a peak: while queues are half full, or storage flushes beside many clients. The slowest
     * requests of clients fall into these times, and even a fifth of a scan's minimum rate makes them slower by half.
     */
    public Duration peakDelay(int keys) {
        double height = areQueuesBusy() ? 1 : storage.get().flushing() ? clientPressure() : 0;
        long nowNanos = clock.nanos();
        if (height == 0 || nowNanos - peakCheckedNanos > LONGEST_PEAK.toNanos()) {
            peakBeganNanos = nowNanos;
        }
        peakCheckedNanos = nowNanos;
        double share = height * Math.min(keys, PEAK_DELAY_KEYS) / PEAK_DELAY_KEYS;
        return nowNanos - peakBeganNanos < LONGEST_PEAK.toNanos()
                ? Duration.ofNanos((long) (share * PEAK_DELAY.toNanos()))
                : Duration.ZERO;
    }

    /** Runs the step after the delay, and adds the delay to the activity's metric. The caller bounds the number of its waiting steps. */
    public void delay(BackgroundActivity activity, Duration delay, Runnable step) {
        budget(activity).delayNanos.add(delay.toNanos());
        waitingSteps++;
        // A timer even for no delay: the loop reads its sockets between timers, but not between tasks.
        loop.after(delay, () -> {
            waitingSteps--;
            step.run();
        });
    }

    /** 0 to 1, from loop lag, queue fill and the wait of operations. Turns keep the lag short, so only the wait may show an overload. */
    public double pressure() {
        double ofLag = ramp((double) lag.average().toNanos(), EASY_LAG.toNanos(), BUSY_LAG.toNanos());
        double ofWait = ramp(
                (double) capacity.queueWaits.averageNanos(clock.nanos()), EASY_WAIT.toNanos(), BUSY_WAIT.toNanos());
        return areQueuesBusy() ? 1 : Math.max(ofLag, ofWait);
    }

    /** Whether the {@link #pressure} is full. */
    public boolean isBusy() {
        return pressure() >= 1;
    }

    /** Whether the queues of storage or of the clients' requests are half full. */
    private boolean areQueuesBusy() {
        return isStorageBusy() || capacity.load() >= BUSY_QUEUE_PERCENT;
    }

    public boolean isStorageBusy() {
        return storage.get().queuePercent() >= BUSY_QUEUE_PERCENT;
    }

    /** Whether any client has read or written lately. A long step would hold up its next request. */
    public boolean hasClients() {
        return clients.hasClients();
    }

    private long costNanos(BackgroundActivity activity, int keys, long bytes, Strain reported) {
        ActivityBudget budget = budget(activity);
        // Measuring the lag takes a timer, so it is left out where it changes nothing.
        boolean constant = keys == 0 && bytes == 0 || budget.keys.isFixed() && budget.bytes.isFixed();
        double pressure = constant ? 0 : Math.max(pressureOn(activity), reported.pressurePercent() / 100.0);
        double secondsOfBytes =
                Math.max(bytes / budget.bytes.maximum(), Math.min(bytes, PAGE_BYTES) / budget.bytes.at(pressure));
        return (long) Math.ceil(1e9 * Math.max(keys / budget.keys.at(pressure), secondsOfBytes));
    }

    /**
     * Activities without a maximum slow clients down long before the loop is late, so they follow the rate of clients. So does repair, for
     * which no read waits. Without clients, the lag of a scan is its own or that of a slow machine, and waiting helps nobody.
     */
    private double pressureOn(BackgroundActivity activity) {
        return switch (activity) {
            case TRANSFER_START -> clientPressure();
            case INDEX_BUILD, SCAN, SCAN_READ ->
                hasClients() || areQueuesBusy() ? Math.max(clientPressure(), pressure()) : 0;
            case REPAIR -> Math.max(clientPressure(), pressure());
            case CHANGES, COLLECTION, HINT_DELIVERY, LINK_COMPARISON, RECOVERY, SWEEP, TRANSFER -> pressure();
        };
    }

    private double clientPressure() {
        return ramp(clients.perSecond(), EASY_OPERATIONS_PER_SECOND, BUSY_OPERATIONS_PER_SECOND);
    }

    private static double ramp(double value, long easy, long busy) {
        return Math.max(0, Math.min(1, (value - easy) / (busy - easy)));
    }

    private ActivityBudget budget(BackgroundActivity activity) {
        return budgets.get(activity.ordinal());
    }

    private Duration timeUntil(long nanos) {
        return Duration.ofNanos(Math.max(0, nanos - clock.nanos()));
    }
}
