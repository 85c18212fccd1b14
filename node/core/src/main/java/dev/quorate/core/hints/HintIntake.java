package dev.quorate.core.hints;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.runtime.BackgroundThrottle;
import dev.quorate.core.runtime.Clock;
import dev.quorate.core.runtime.HybridClock;
import dev.quorate.core.runtime.Metrics;
import java.time.Duration;
import java.util.TreeMap;

/**
 * Limits how fast other nodes deliver hints to this one. Clients must not notice when ten nodes send at once to a node
 * that has just come back. So the receiver decides: so many senders at a time, as many keys and bytes a second from all
 * of them as it can take beside its clients, and nothing while its queues are half full. Confined to the event loop.
 */
final class HintIntake {
    static final int KEYS_AT_ONCE = 64;
    static final int BYTES_AT_ONCE = 1 << 20;

    /** A sender that has not asked for more within this time is taken to be finished or gone. */
    static final Duration LEASE = Duration.ofSeconds(2);

    /** Credits have to be used soon: later they could be used in another situation (rules.md A16). */
    static final Duration GOOD_FOR = Duration.ofSeconds(30);

    private static final int SPARE_BYTES = 4096;

    /** A sender asks at least this often. One that has not done so has no more hints, or is gone. */
    private static final Duration ASKS_AGAIN = HintPass.LONGEST_PAUSE.plusSeconds(5);

    private static final Duration BUSY_PAUSE = Duration.ofMillis(500);
    private static final Duration LONG_DELIVERY = Duration.ofMinutes(10);
    private static final double BURST_SECONDS = 0.2;

    private record SenderBacklog(long keys, long bytes, long askedAtNanos) {}

    private final HintConfig config;
    private final Clock clock;
    private final HybridClock hybridClock;
    private final BackgroundThrottle throttle;
    private final IntakeRate rate;
    private final TreeMap<NodeId, Long> leases = new TreeMap<>();
    private final TreeMap<NodeId, SenderBacklog> backlogs = new TreeMap<>();
    private final Metrics.Counter granted;
    private final Metrics.Counter putOff;

    private double keys;
    private double bytes;
    private long accruedAtNanos;

    HintIntake(HintConfig config, Clock clock, HybridClock hybridClock, BackgroundThrottle throttle, Metrics metrics) {
        this.config = config;
        this.throttle = throttle;
        this.rate = new IntakeRate(clock, config.keysPerSecond());
        this.clock = clock;
        this.hybridClock = hybridClock;
        this.granted = metrics.counter("hint_keys_granted_total", "Hints that peers could deliver");
        this.putOff = metrics.counter("hint_senders_put_off_total", "Deliveries to this node postponed");
        this.accruedAtNanos = clock.nanos();
        metrics.gauge(
                "hint_intake_keys_per_second",
                "Hints a second accepted from all nodes together",
                () -> Math.round(rate.keysPerSecond()));
        metrics.gauge("hint_intake_halvings_total", "Times the accepted rate was halved", rate::cuts);
        metrics.gauge("hint_senders", "Nodes delivering hints here", () -> {
            expireLeases();
            return leases.size();
        });
    }

    PeerReply.HintCredits grant(NodeId sender, PeerRequest.AskHintCredits asked) {
        rate.look(throttle.pressure());
        backlogs.put(sender, new SenderBacklog(Math.max(1, asked.keys()), asked.bytes(), clock.nanos()));
        accrue();
        expireLeases();
        if (throttle.isStorageBusy()) {
            return putOff(BUSY_PAUSE);
        }
        if (!leases.containsKey(sender) && leases.size() >= config.senders()) {
            return putOff(LEASE);
        }
        int fewest = (int) Math.min(KEYS_AT_ONCE, Math.max(1, rate.keysPerSecond() / 100));
        if (keys < fewest || bytes < BYTES_AT_ONCE / 4.0) {
            double forKeys = (fewest - keys) / rate.keysPerSecond();
            double forBytes = (BYTES_AT_ONCE / 4.0 - bytes) / bytesPerSecond();
            return putOff(Duration.ofNanos((long) (1e9 * Math.max(0.001, Math.max(forKeys, forBytes)))));
        }
        int keysNow = (int) Math.min(Math.min(KEYS_AT_ONCE, keys), Math.max(1, asked.keys()));
        // The bytes that so many keys probably need, and a little more: a whole megabyte each time would mostly be
        // reserved in vain.
        double likely = 1.25 * keysNow * Math.max(1, asked.bytes()) / Math.max(1, asked.keys()) + SPARE_BYTES;
        int bytesNow = (int) Math.min(Math.min(BYTES_AT_ONCE, bytes), likely);
        keys -= keysNow;
        bytes -= bytesNow;
        leases.put(sender, clock.nanos() + LEASE.toNanos());
        granted.add(keysNow);
        long expiresAtHybridTime = hybridClock.last() + HybridClock.ofMillis(GOOD_FOR.toMillis());
        return new PeerReply.HintCredits(keysNow, bytesNow, expiresAtHybridTime, Duration.ZERO);
    }

    private PeerReply.HintCredits putOff(Duration retryAfter) {
        putOff.increment();
        return new PeerReply.HintCredits(0, 0, 0, retryAfter);
    }

    private void accrue() {
        long nowNanos = clock.nanos();
        double seconds = (nowNanos - accruedAtNanos) / 1e9;
        accruedAtNanos = nowNanos;
        keys = accrued(keys, KEYS_AT_ONCE, rate.keysPerSecond(), seconds);
        bytes = accrued(bytes, BYTES_AT_ONCE, bytesPerSecond(), seconds);
    }

    private static double accrued(double before, int atOnce, double perSecond, double seconds) {
        return Math.min(Math.max(atOnce, perSecond * BURST_SECONDS), before + seconds * perSecond);
    }

    private double bytesPerSecond() {
        return config.bytesPerSecond() * rate.part();
    }

    /** The hints of the nodes that deliver to this one, or wait for their turn. */
    long announcedKeys() {
        if (backlogs.isEmpty()) {
            return 0;
        }
        backlogs.values().removeIf(backlog -> clock.nanos() - backlog.askedAtNanos >= ASKS_AGAIN.toNanos());
        return backlogs.values().stream().mapToLong(SenderBacklog::keys).sum();
    }

    boolean isAtLimit() {
        double seconds = LONG_DELIVERY.toSeconds() * rate.lastingPart();
        return announcedKeys() > seconds * config.keysPerSecond()
                || backlogs.values().stream().mapToLong(SenderBacklog::bytes).sum() > seconds * config.bytesPerSecond();
    }

    private void expireLeases() {
        long nowNanos = clock.nanos();
        leases.values().removeIf(until -> until < nowNanos);
    }
}
