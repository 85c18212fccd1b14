package dev.quorate.core.replica;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.operation.ClientScan;
import dev.quorate.core.peer.Compared.KeyedObject;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.runtime.BackgroundActivity;
import dev.quorate.core.runtime.BackgroundThrottle;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.runtime.RateRange;
import dev.quorate.core.runtime.ScanRates;
import dev.quorate.core.runtime.Watched;
import dev.quorate.core.storage.HashRange;
import dev.quorate.core.storage.MerkleTree;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.Table;
import dev.quorate.core.version.Ballots;
import dev.quorate.core.version.RegisterState;
import dev.quorate.core.version.Sibling;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.core.version.VersionedObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads pages of this replica for scans, when the throttle allows it. Confined to the event loop. */
public final class ScanPages {

    private static final int MAX_WAITING = 512;

    /** Of the records in one answer, unless the first is larger. */
    static final int PAGE_BYTES = 256 << 10;

    /** Records that are read even for a small page, since most may not match. */
    private static final int FEWEST_READ = 128;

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
        // The last page predicts this one. Pages of empty slots or large values cost the loop little.
        Duration delay = throttle.peakDelay(lastRecords);
        if (!delay.isZero() && waiting < MAX_WAITING / 2 && timeout.compareTo(delay.multipliedBy(2)) >= 0) {
            delayed.increment();
            readAfter(delay, request, timeout, answer);
        } else {
            readInTurn(request, timeout, answer);
        }
    }

    private void readInTurn(PeerRequest.ScanPage request, Duration timeout, Consumer<PeerReply> answer) {
        Duration delay = throttle.backlog(BackgroundActivity.SCAN_READ);
        if (delay.isZero()) {
            readNow(request, answer);
        } else if (waiting < MAX_WAITING && delay.compareTo(timeout) <= 0) {
            readAfter(delay, request, timeout, answer);
        } else {
            refused.increment();
            answer.accept(PeerReply.Refused.OVERLOADED);
        }
    }

    private void readAfter(Duration delay, PeerRequest.ScanPage request, Duration timeout, Consumer<PeerReply> answer) {
        long deadlineNanos = node.clock().nanos() + timeout.toNanos();
        waiting++;
        throttle.delay(BackgroundActivity.SCAN_READ, delay, () -> {
            waiting--;
            readInTurn(request, node.timeUntil(deadlineNanos), answer);
        });
    }

    private void readNow(PeerRequest.ScanPage request, Consumer<PeerReply> answer) {
        if (refuses(request, answer)) {
            return;
        }
        Storage.ScanBudget budget = new Storage.ScanBudget(
                Math.max(FEWEST_READ, Math.min(request.maxKeys(), ClientScan.MAX_PAGE_SIZE)), PAGE_BYTES);
        long erasureStamp = local.erasures().stamp();
        Storage.KeyRange range = new HashRange(request.first(), request.last()).keys();
        CompletionStage<Storage.Page> read = request.bucketId() == 0
                ? node.storage().scan(Table.DATA, range, budget)
                : node.storage().scanBuckets(Collections.singleton(request.bucketId()), range, budget);
        Watched.whenComplete(read, node.loop(), (page, failure) -> {
            if (page == null || erasureStamp != local.erasures().stamp()) {
                answer.accept(new PeerReply.Refused(PeerReply.Refusal.CORRUPT));
                return;
            }
            // Asked again: the slot may have moved, and its purge begun, while the page was read.
            if (!refuses(request, answer)) {
                lastRecords = page.entries().size();
                recordsRead.add(lastRecords);
                throttle.charge(BackgroundActivity.SCAN_READ, lastRecords, 0);
                answerWhenDurable(request, matching(request, page), answer);
            }
        });
    }

    /** The records of linearizable keys count as votes, so no crash may undo them (consensus.md P3). */
    private void answerWhenDurable(PeerRequest.ScanPage request, PeerReply reply, Consumer<PeerReply> answer) {
        boolean votes = reply instanceof PeerReply.PageScanned page
                && page.records().stream().anyMatch(record -> Ballots.areIn(record.object()));
        if (!votes) {
            answer.accept(reply);
            return;
        }
        Watched.whenComplete(node.storage().barrier(), node.loop(), (durable, failure) -> {
            if (failure == null && !refuses(request, answer)) {
                answer.accept(reply);
            }
        });
    }

    /** If so, the refusal has been sent. */
    private boolean refuses(PeerRequest.ScanPage request, Consumer<PeerReply> answer) {
        PeerReply.Refusal refusal =
                refusal(local, request.bucketId(), new HashRange(request.first(), request.last()), request.rowEpoch());
        if (refusal != null) {
            answer.accept(new PeerReply.Refused(refusal));
        }
        return refusal != null;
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
                // Its neighbours are often damaged too. Without them their leaves differ, and anti-entropy repairs
                // them.
                page.entries().stream()
                        .filter(each -> local.records().decode(each) == null)
                        .map(each -> MerkleTree.leafOf(KeyHash.fromBytes(each.key())))
                        .distinct()
                        .forEach(leaf -> local.rebuild().rebuild(leaf, rebuilt -> {}));
                return new PeerReply.Refused(PeerReply.Refusal.CORRUPT);
            }
            if (matches(request, record.key())) {
                VersionedObject object = local.changes().toScan(record);
                records.add(new KeyedObject(
                        record.key(), request.keysOnly() ? object.map(ScanPages::withoutValue) : object));
                bytes += entry.value().length();
            }
        }
        Bytes last = page.resumeAfter();
        return new PeerReply.PageScanned(records, last == null ? request.last() : KeyHash.fromBytes(last));
    }

    private boolean matches(PeerRequest.ScanPage request, Key key) {
        int length = request.prefix().length();
        return (request.bucketId() == 0
                        ? !local.keyspace().isTransactionRecord(key)
                        : request.bucketId() == key.bucketId())
                && key.bytes().length() >= length
                && Arrays.equals(
                        key.bytes().unsafeArray(), 0, length, request.prefix().unsafeArray(), 0, length);
    }

    static Sibling withoutValue(Sibling sibling) {
        if (sibling.kind() == Sibling.Content.REGISTER) {
            return RegisterState.withoutValue(sibling);
        }
        return sibling.kind().isState() ? sibling : sibling.withValue(sibling.kind(), Bytes.EMPTY);
    }
}
