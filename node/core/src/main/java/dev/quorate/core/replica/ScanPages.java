package dev.quorate.core.replica;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.runtime.BackgroundActivity;
import dev.quorate.core.runtime.BackgroundThrottle;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.runtime.RateRange;
import dev.quorate.core.runtime.ScanRates;
import dev.quorate.core.storage.HashRange;
import dev.quorate.core.version.RegisterState;
import dev.quorate.core.version.Sibling;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Starts a {@link ScanRead} for each request of a scan, when the throttle allows it. Confined to the event loop. */
public final class ScanPages {

    private static final int MAX_WAITING = 512;

    /** A request that waits counts once more for so many ranges, which bounds the memory of them all. */
    private static final int RANGES_OF_A_REQUEST = 128;

    /** Of the records in one answer, unless the first is larger. */
    static final int PAGE_BYTES = 256 << 10;

    private final LocalReplica local;
    private final NodeContext node;
    private final BackgroundThrottle throttle;
    private final Metrics.Counter recordsRead;
    private final Metrics.Counter refused;
    private final Metrics.Counter delayed;
    private int waiting;
    private int lastRecords;

    public ScanPages(LocalReplica local, BackgroundThrottle throttle, ScanRates rates) {
        this.local = local;
        this.node = local.node();
        this.throttle = throttle;
        this.recordsRead = node.metrics().counter("scan_records_read_total", "Records read for scans");
        this.refused = node.metrics().counter("scan_pages_refused_total", "Pages of scans refused: too busy");
        this.delayed = node.metrics()
                .counter("scan_pages_delayed_total", "Pages of scans delayed by a flush or by full queues");
        throttle.limit(BackgroundActivity.SCAN_READ, rates.ofAllScans(), RateRange.UNLIMITED);
        throttle.limit(BackgroundActivity.SCAN, rates.ofOneScan(), RateRange.UNLIMITED);
    }

    public void read(PeerRequest.ScanPage request, Duration timeout, Consumer<PeerReply> answer) {
        // The first range of a request is always reached, so its answer is a page or a refusal.
        read(
                request.over(List.of(request.range())),
                timeout,
                reply -> answer.accept(
                        reply instanceof PeerReply.SlotsScanned scanned
                                ? (PeerReply) scanned.ranges().get(0)
                                : reply));
    }

    public void read(PeerRequest.ScanSlots request, Duration timeout, Consumer<PeerReply> answer) {
        // The last page predicts this one. Pages of empty slots or large values cost the loop little.
        Duration delay = throttle.peakDelay(lastRecords);
        if (!delay.isZero() && waiting < MAX_WAITING / 2 && timeout.compareTo(delay.multipliedBy(2)) >= 0) {
            delayed.increment();
            readAfter(delay, request, timeout, answer);
        } else {
            readInTurn(request, timeout, answer);
        }
    }

    private void readInTurn(PeerRequest.ScanSlots request, Duration timeout, Consumer<PeerReply> answer) {
        Duration delay = throttle.backlog(BackgroundActivity.SCAN_READ);
        if (delay.isZero()) {
            new ScanRead(local, throttle, request, timeout, this::count, answer).readOn();
        } else if (waiting < MAX_WAITING && delay.compareTo(timeout) <= 0) {
            readAfter(delay, request, timeout, answer);
        } else {
            refused.increment();
            answer.accept(PeerReply.Refused.OVERLOADED);
        }
    }

    private void readAfter(
            Duration delay, PeerRequest.ScanSlots request, Duration timeout, Consumer<PeerReply> answer) {
        long deadlineNanos = node.clock().nanos() + timeout.toNanos();
        int weight = 1 + request.ranges().size() / RANGES_OF_A_REQUEST;
        waiting += weight;
        throttle.delay(BackgroundActivity.SCAN_READ, delay, () -> {
            waiting -= weight;
            readInTurn(request, node.timeUntil(deadlineNanos), answer);
        });
    }

    private void count(int records) {
        lastRecords = records;
        recordsRead.add(records);
    }

    /** Null unless this node may lack a write in the range that an owner under the sender's row has acknowledged. */
    static PeerReply.@Nullable Refusal refusal(LocalReplica local, int bucketId, HashRange range, long theirRowEpoch) {
        Ownership ownership = local.ownership();
        int slot = ownership.slot(range.first());
        long rowEpoch = ownership.rowEpoch(range.first());
        boolean complete = rowEpoch == theirRowEpoch
                && slot == ownership.slot(range.last())
                && ownership.owns(slot)
                && !local.recovering().mayLackAny(slot)
                && local.moving().proxyOf(slot) == null;
        if (!complete) {
            return theirRowEpoch < rowEpoch ? PeerReply.Refusal.STALE_RING : PeerReply.Refusal.NOT_READY;
        }
        return local.lost().affects(bucketId, range) ? PeerReply.Refusal.CORRUPT : null;
    }

    static Sibling withoutValue(Sibling sibling) {
        if (sibling.kind() == Sibling.Content.REGISTER) {
            return RegisterState.withoutValue(sibling);
        }
        return sibling.kind().isState() ? sibling : sibling.withValue(sibling.kind(), Bytes.EMPTY);
    }
}
