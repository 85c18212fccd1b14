package dev.quorate.core.replica;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.operation.ClientScan;
import dev.quorate.core.peer.Compared.KeyedObject;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.runtime.Capacity;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.runtime.Watched;
import dev.quorate.core.storage.HashRange;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.Table;
import dev.quorate.core.version.Sibling;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.core.version.VersionedObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/** Reads pages of this replica for scans, at a pace that leaves the loop and the disk to other requests. Confined to the event loop. */
public final class ScanPages {
    /** For all scans together. Not divided among the loops of a node, since a scan is at one of them at a time. */
    private static final int RECORDS_PER_SECOND = 50_000;

    private static final int MAX_WAITING = 256;
    private static final int PAGE_BYTES = 256 << 10;

    /** Records that are read even for a small page, since most may not match. */
    private static final int FEWEST_READ = 128;

    /** Work that may be ahead of the pace: timers are too coarse for the pauses between small pages. */
    private static final long BURST_NANOS = 10_000_000;

    /** Before a full page during a flush: the requests of clients are slowest then, and a scan would make them slower still. */
    private static final Duration FLUSH_PAUSE = Duration.ofMillis(150);

    /** Pages no longer wait once they have met nothing but flushes for this long: scans must also end on a node that always flushes. */
    private static final long FLUSH_PATIENCE_NANOS = Duration.ofSeconds(10).toNanos();

    /** Of 100: queues this full stop scans. */
    private static final int BUSY_LOAD = 50;

    private final LocalReplica local;
    private final NodeContext node;
    private final Capacity capacity;
    private final Metrics.Counter recordsRead;
    private final Metrics.Counter refused;
    private final Metrics.Counter delayed;
    private long freeAtNanos;
    private int waiting;
    private int lastRecords;
    private long lastRequestNanos;
    private long flushMetNanos;

    public ScanPages(LocalReplica local, Capacity capacity) {
        this.local = local;
        this.node = local.node();
        this.capacity = capacity;
        this.recordsRead = node.metrics().counter("scan_records_read_total", "Records read for scans");
        this.refused = node.metrics().counter("scan_pages_refused_total", "Pages of scans refused: too busy");
        this.delayed = node.metrics().counter("scan_pages_delayed_total", "Pages of scans delayed by a flush");
        this.freeAtNanos = node.clock().nanos();
        this.lastRequestNanos = freeAtNanos;
        this.flushMetNanos = freeAtNanos;
    }

    public void read(PeerRequest.ScanPage request, Duration timeout, Consumer<PeerReply> answer) {
        // In proportion to the records of the last page: pages of empty slots or large values cost the loop little.
        Duration pause =
                FLUSH_PAUSE.multipliedBy(Math.min(lastRecords, FEWEST_READ)).dividedBy(FEWEST_READ);
        if (yieldsToFlush()
                && !pause.isZero()
                && waiting < MAX_WAITING / 2
                && timeout.compareTo(pause.multipliedBy(2)) >= 0) {
            delayed.increment();
            readAfter(pause, request, timeout, answer);
        } else {
            readAtPace(request, timeout, answer);
        }
    }

    private boolean yieldsToFlush() {
        long nowNanos = node.clock().nanos();
        boolean flushing = node.storage().isFlushing();
        if (!flushing || nowNanos - lastRequestNanos > FLUSH_PATIENCE_NANOS) {
            flushMetNanos = nowNanos;
        }
        lastRequestNanos = nowNanos;
        return flushing && nowNanos - flushMetNanos < FLUSH_PATIENCE_NANOS;
    }

    private void readAtPace(PeerRequest.ScanPage request, Duration timeout, Consumer<PeerReply> answer) {
        Duration pause = node.timeUntil(freeAtNanos - BURST_NANOS);
        if (waiting >= MAX_WAITING
                || pause.compareTo(timeout) > 0
                || Math.max(node.storage().load(), capacity.load()) >= BUSY_LOAD) {
            refused.increment();
            answer.accept(PeerReply.Refused.OVERLOADED);
        } else if (pause.isZero()) {
            readNow(request, answer);
        } else {
            readAfter(pause, request, timeout, answer);
        }
    }

    private void readAfter(Duration pause, PeerRequest.ScanPage request, Duration timeout, Consumer<PeerReply> answer) {
        waiting++;
        node.timers().after(pause, () -> {
            waiting--;
            readAtPace(request, timeout.minus(pause), answer);
        });
    }

    private void readNow(PeerRequest.ScanPage request, Consumer<PeerReply> answer) {
        if (refuses(request, answer)) {
            return;
        }
        Storage.ScanBudget budget = new Storage.ScanBudget(
                Math.max(FEWEST_READ, Math.min(request.maxKeys(), ClientScan.MAX_PAGE_SIZE)), PAGE_BYTES);
        Storage.KeyRange range = new HashRange(request.first(), request.last()).keys();
        Watched.whenComplete(node.storage().scan(Table.DATA, range, budget), node.loop(), (page, failure) -> {
            // Asked again: the slot may have moved, and its purge begun, while the page was read.
            if (page != null && !refuses(request, answer)) {
                lastRecords = page.entries().size();
                recordsRead.add(lastRecords);
                freeAtNanos =
                        Math.max(freeAtNanos, node.clock().nanos()) + lastRecords * 1_000_000_000L / RECORDS_PER_SECOND;
                answer.accept(matching(request, page));
            }
        });
    }

    /** Whether this node may lack a write that an owner under the sender's row has acknowledged. If so, the refusal has been sent. */
    private boolean refuses(PeerRequest.ScanPage request, Consumer<PeerReply> answer) {
        Ownership ownership = local.ownership();
        int slot = ownership.slot(request.first());
        long rowEpoch = ownership.rowEpoch(request.first());
        boolean complete = rowEpoch == request.rowEpoch()
                && slot == ownership.slot(request.last())
                && ownership.owns(slot)
                && !local.recovering().mayLackAny(slot)
                && local.moving().proxyOf(slot) == null;
        if (!complete) {
            answer.accept(new PeerReply.Refused(
                    request.rowEpoch() < rowEpoch ? PeerReply.Refusal.STALE_RING : PeerReply.Refusal.NOT_READY));
        }
        return !complete;
    }

    private PeerReply matching(PeerRequest.ScanPage request, Storage.Page page) {
        List<KeyedObject> records = new ArrayList<>();
        long bytes = 0;
        KeyHash covered = request.first();
        for (Storage.Entry entry : page.entries()) {
            // A page may end with a record of any size, which then goes alone.
            if (!records.isEmpty()
                    && (records.size() >= request.maxKeys()
                            || bytes + entry.value().length() > PAGE_BYTES)) {
                return new PeerReply.PageScanned(records, covered);
            }
            covered = KeyHash.fromBytes(entry.key());
            StoredRecord record = local.records().decode(entry);
            if (record == null) {
                return new PeerReply.Refused(PeerReply.Refusal.CORRUPT);
            }
            if (matches(request, record.key())) {
                VersionedObject object = record.object();
                records.add(new KeyedObject(
                        record.key(), request.keysOnly() ? object.map(ScanPages::withoutValue) : object));
                bytes += entry.value().length();
            }
        }
        Bytes last = page.resumeAfter();
        return new PeerReply.PageScanned(records, last == null ? request.last() : KeyHash.fromBytes(last));
    }

    private static boolean matches(PeerRequest.ScanPage request, Key key) {
        int length = request.prefix().length();
        return (request.bucketId() == 0 || request.bucketId() == key.bucketId())
                && key.bytes().length() >= length
                && Arrays.equals(
                        key.bytes().unsafeArray(), 0, length, request.prefix().unsafeArray(), 0, length);
    }

    private static Sibling withoutValue(Sibling sibling) {
        return sibling.withValue(sibling.kind(), Bytes.EMPTY);
    }
}
