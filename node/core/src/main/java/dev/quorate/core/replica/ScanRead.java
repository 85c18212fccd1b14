package dev.quorate.core.replica;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.operation.ClientScan;
import dev.quorate.core.peer.Compared.KeyedObject;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerReply.RangeAnswer;
import dev.quorate.core.peer.PeerReply.Refusal;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.peer.PeerRequest.ScanRange;
import dev.quorate.core.runtime.BackgroundActivity;
import dev.quorate.core.runtime.BackgroundThrottle;
import dev.quorate.core.runtime.Watched;
import dev.quorate.core.storage.HashRange;
import dev.quorate.core.storage.MerkleTree;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.Table;
import dev.quorate.core.version.Ballots;
import dev.quorate.core.version.IndexEntry;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.core.version.VersionedObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the ranges of one request of a scan in their order, until the answer has reached its limits. Neighbouring ranges share a scan of storage, but
 * each is checked and answered by itself (scans.md Q13). Confined to the event loop.
 */
final class ScanRead {
    /** Records that are read even for a small page, since most may not match. The loop reads its sockets after so many. */
    private static final int MIN_RECORDS_READ = 128;

    /** While few records match and the throttle has no backlog, the reading goes on up to so many. */
    private static final int MAX_RECORDS_READ = 2048;

    /** Towards those two limits, a record counts once more for so many bytes. */
    private static final int BYTES_OF_A_RECORD = ScanPages.PAGE_BYTES / MIN_RECORDS_READ;

    /** Each scan of storage may wait for the disk, and the answer has to reach its coordinator before the timeout. */
    private static final Duration MAX_TIME = Duration.ofMillis(50);

    private final LocalReplica local;
    private final NodeContext node;
    private final BackgroundThrottle throttle;
    private final PeerRequest.ScanSlots request;
    private final List<ScanRange> ranges;
    private final IntConsumer onRead;
    private final Consumer<PeerReply> answer;
    private final int maxRecords;
    private final long endNanos;

    // For the ranges before the present one.
    private final List<RangeAnswer> answers = new ArrayList<>();

    // Of the present range. Nothing of it is covered at first.
    private List<KeyedObject> records = new ArrayList<>();
    private @Nullable KeyHash covered;

    private int matched;
    private long matchedBytes;
    private boolean full;
    private boolean hasVotes;
    private int read;
    private long work;
    private long workAtLastPause;
    private boolean oneByOne;

    /** @param onRead receives the number of records that were read, before the answer is sent */
    ScanRead(
            LocalReplica local,
            BackgroundThrottle throttle,
            PeerRequest.ScanSlots request,
            Duration timeout,
            IntConsumer onRead,
            Consumer<PeerReply> answer) {
        this.local = local;
        this.node = local.node();
        this.throttle = throttle;
        this.request = request;
        this.ranges = request.ranges();
        this.onRead = onRead;
        this.answer = answer;
        this.maxRecords = Math.max(MIN_RECORDS_READ, Math.min(request.maxKeys(), ClientScan.MAX_PAGE_SIZE));
        this.endNanos = node.clock().nanos() + Math.min(MAX_TIME.toNanos(), timeout.toNanos() / 4);
    }

    /** Scans storage for the present range and the neighbours that follow it. */
    void readOn() {
        if (!skipRefused()) {
            finish();
            return;
        }
        int end = endOfNeighbours();
        KeyHash first = covered == null ? ranges.get(answers.size()).first() : covered.next();
        Storage.KeyRange keys = new HashRange(first, ranges.get(end - 1).last()).keys();
        Storage.ScanBudget budget =
                new Storage.ScanBudget(maxRecords - matched, (int) (ScanPages.PAGE_BYTES - matchedBytes));
        long erasureStamp = local.erasures().stamp();
        CompletionStage<Storage.Page> scanned = request.bucketId() == 0
                ? node.storage().scan(Table.DATA, keys, budget)
                : node.storage().scanBuckets(Collections.singleton(request.bucketId()), keys, budget);
        Watched.whenComplete(scanned, node.loop(), (page, failure) -> {
            int before = answers.size();
            if (page != null && erasureStamp == local.erasures().stamp()) {
                take(page, end);
            } else if (end - before > 1) {
                // The damage may lie in any of these ranges, and the others may have no second owner.
                oneByOne = true;
                node.loop().execute(this::readOn);
                return;
            } else {
                refuse(Refusal.CORRUPT);
            }
            // A range that fills a scan of storage alone takes a request for each.
            if (answers.size() > before && answers.size() < ranges.size() && mayGoOn()) {
                goOn();
            } else {
                finish();
            }
        });
    }

    /** Returns false if no range is left. */
    private boolean skipRefused() {
        while (answers.size() < ranges.size()) {
            Refusal refusal = refusalOf(answers.size());
            if (refusal == null) {
                return true;
            }
            refuse(refusal);
        }
        return false;
    }

    /** The index of the first range that cannot share a scan with the present one. */
    private int endOfNeighbours() {
        int end = answers.size() + 1;
        while (!oneByOne
                && end < ranges.size()
                && ranges.get(end).first().equals(ranges.get(end - 1).last().next())
                && refusalOf(end) == null) {
            end++;
        }
        return end;
    }

    private @Nullable Refusal refusalOf(int index) {
        // An owner that lacks the index could still accept a state without its entries (indexes.md IX9).
        if (request.indexesSince()
                > local.keyspace().indexesOf(request.bucketId()).sinceRing()) {
            return Refusal.NOT_READY;
        }
        ScanRange range = ranges.get(index);
        return ScanPages.refusal(
                local, request.bucketId(), new HashRange(range.first(), range.last()), range.rowEpoch());
    }

    /** Divides the page among the ranges before {@code end}. */
    private void take(Storage.Page page, int end) {
        List<Storage.Entry> entries = page.entries();
        read += entries.size();
        throttle.charge(BackgroundActivity.SCAN_READ, entries.size(), 0);
        for (Storage.Entry entry : entries) {
            work += 1 + entry.value().length() / BYTES_OF_A_RECORD;
        }
        Bytes resumeAfter = page.resumeAfter();
        KeyHash lookedTo = resumeAfter == null ? ranges.get(end - 1).last() : KeyHash.fromBytes(resumeAfter);
        int to = 0;
        for (int index = answers.size(); index < end && !full; index++) {
            ScanRange range = ranges.get(index);
            if (range.first().compareTo(lookedTo) > 0) {
                return;
            }
            int from = to;
            while (to < entries.size() && hashOf(entries.get(to)).compareTo(range.last()) <= 0) {
                to++;
            }
            // Asked again: the slot may have moved, and its purge begun, while the page was read.
            Refusal meanwhile = refusalOf(index);
            if (meanwhile != null) {
                refuse(meanwhile);
            } else if (!add(entries.subList(from, to))) {
                refuse(Refusal.CORRUPT);
            } else if (!full && lookedTo.compareTo(range.last()) >= 0) {
                endRange(new PeerReply.PageScanned(records, range.last()));
            } else if (!full) {
                covered = lookedTo;
            }
        }
    }

    /** Takes entries of the present range until the answer is full. Returns false if one is damaged. */
    private boolean add(List<Storage.Entry> entries) {
        for (Storage.Entry entry : entries) {
            // A page may end with a record of any size, which then goes alone.
            if (matched > 0
                    && (matched >= request.maxKeys()
                            || matchedBytes + entry.value().length() > ScanPages.PAGE_BYTES)) {
                full = true;
                return true;
            }
            covered = hashOf(entry);
            StoredRecord record = local.records().decode(entry);
            if (record == null) {
                rebuildDamagedLeaves(entries);
                return false;
            }
            if (matches(record.key()) && !IndexEntry.isEntry(record.object())) {
                VersionedObject object = local.changes().toScan(record);
                records.add(new KeyedObject(
                        record.key(), request.keysOnly() ? object.map(ScanPages::withoutValue) : object));
                hasVotes |= Ballots.areIn(object);
                matched++;
                matchedBytes += entry.value().length();
            }
        }
        return true;
    }

    private static KeyHash hashOf(Storage.Entry entry) {
        return KeyHash.fromBytes(entry.key());
    }

    /** The neighbours of a damaged record are often damaged too. Without them their leaves differ, and anti-entropy repairs them. */
    private void rebuildDamagedLeaves(List<Storage.Entry> entries) {
        entries.stream()
                .filter(each -> local.records().decode(each) == null)
                .map(each -> MerkleTree.leafOf(hashOf(each)))
                .distinct()
                .forEach(leaf -> local.rebuild().rebuild(leaf, rebuilt -> {}));
    }

    private boolean matches(Key key) {
        int length = request.prefix().length();
        return (request.bucketId() == 0
                        ? !local.keyspace().isTransactionRecord(key)
                        : request.bucketId() == key.bucketId())
                && key.bytes().length() >= length
                && Arrays.equals(
                        key.bytes().unsafeArray(), 0, length, request.prefix().unsafeArray(), 0, length);
    }

    private void refuse(Refusal refusal) {
        endRange(new PeerReply.Refused(refusal));
    }

    private void endRange(RangeAnswer outcome) {
        answers.add(outcome);
        records = new ArrayList<>();
        covered = null;
    }

    private boolean mayGoOn() {
        boolean hasRoom =
                !full && matched < Math.min(request.maxKeys(), maxRecords) && matchedBytes < ScanPages.PAGE_BYTES;
        boolean mayRead = work < maxRecords
                || work < MAX_RECORDS_READ
                        && throttle.backlog(BackgroundActivity.SCAN_READ).isZero();
        return hasRoom && mayRead && !node.timeUntil(endNanos).isZero();
    }

    /** Storage often answers at once, so a plain call would nest as deeply as there are ranges. */
    private void goOn() {
        if (work - workAtLastPause < MIN_RECORDS_READ) {
            node.loop().execute(this::readOn);
        } else {
            workAtLastPause = work;
            throttle.delay(BackgroundActivity.SCAN_READ, Duration.ZERO, this::readOn);
        }
    }

    private void finish() {
        if (covered != null) {
            endRange(new PeerReply.PageScanned(records, covered));
        }
        answers.addAll(Collections.nCopies(ranges.size() - answers.size(), PeerReply.NotReached.INSTANCE));
        onRead.accept(read);
        if (!hasVotes) {
            answer.accept(new PeerReply.SlotsScanned(answers));
            return;
        }
        // The records of linearizable keys count as votes, so no crash may undo them (consensus.md P3).
        Watched.whenComplete(node.storage().barrier(), node.loop(), (durable, failure) -> {
            if (failure == null) {
                checkAgain();
                answer.accept(new PeerReply.SlotsScanned(answers));
            }
        });
    }

    private void checkAgain() {
        for (int index = 0; index < answers.size(); index++) {
            Refusal refusal = answers.get(index) instanceof PeerReply.PageScanned ? refusalOf(index) : null;
            if (refusal != null) {
                answers.set(index, new PeerReply.Refused(refusal));
            }
        }
    }
}
