package dev.quorate.core.replica;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.peer.Compared.KeyedObject;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.runtime.Capacity;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.runtime.Watched;
import dev.quorate.core.storage.Lookup;
import dev.quorate.core.storage.OrderTable;
import dev.quorate.core.storage.Storage.KeyRange;
import dev.quorate.core.version.Ballots;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.core.version.VersionedObject;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads pages of this replica for queries: lists the sort keys of a group in the table {@code order}, and looks up their records. A client waits for
 * each page as for a get, so no throttle delays it. Confined to the event loop.
 */
public final class QueryPages {
    /** Look-ups that wait for the disk together. */
    private static final int LOOK_UPS_AT_ONCE = 16;

    /** The same before any record has shown its size. More would read many large records that the page has no room for. */
    private static final int FIRST_LOOK_UPS = 4;

    private final LocalReplica local;
    private final NodeContext node;
    private final Capacity capacity;
    private final RecordRescue rescue;
    private final Metrics.Counter entriesRead;
    private final Metrics.Counter cut;
    private final Metrics.Counter refused;

    public QueryPages(LocalReplica local, Capacity capacity, RecordRescue rescue) {
        this.local = local;
        this.node = local.node();
        this.capacity = capacity;
        this.rescue = rescue;
        Metrics metrics = node.metrics();
        this.entriesRead = metrics.counter(
                "query_entries_read_total",
                "Keys that this replica looked up for queries, deleted and expired ones included");
        this.cut = metrics.counter(
                "query_replica_pages_cut_total", "Answers of this replica to queries that ended at 256 KiB");
        this.refused = metrics.counter(
                "query_replica_pages_refused_total",
                "Requests of queries that this replica refused: recovering, moving, damaged or without memory");
    }

    /** @param group the hash of the request's key */
    public void read(PeerRequest.QueryPage request, KeyHash group, Consumer<PeerReply> answer) {
        new PageRead(request, group, answer).list();
    }

    /** The work for one request. */
    private final class PageRead {
        private final PeerRequest.QueryPage request;
        private final KeyHash group;
        private final GroupReader reader;
        private final Consumer<PeerReply> answer;
        private final long erasureStamp = local.erasures().stamp();
        private final List<KeyedObject> records = new ArrayList<>();
        /** Of the records that a crash may still undo, if the coordinator relies on them. */
        private final List<KeyHash> unsynced = new ArrayList<>(0);

        private List<Bytes> sortKeys = List.of();
        /** The last key that the listing covers; empty at the end of the range. */
        private Bytes listedTo = Bytes.EMPTY;

        private int passed;
        private long bytes;
        private long heldBytes;
        private int outstanding;
        private boolean finished;

        PageRead(PeerRequest.QueryPage request, KeyHash group, Consumer<PeerReply> answer) {
            this.request = request;
            this.group = group;
            this.reader = new GroupReader(local, rescue, request.key(), group);
            this.answer = answer;
        }

        void list() {
            PeerReply.Refusal refusal = refusal();
            if (refusal != null) {
                refuse(refusal);
                return;
            }
            KeyRange range = new KeyRange(request.from(), request.endExclusive());
            reader.list(range, request.reverse(), request.maxEntries(), this::listed, this::refuseAsDamaged);
        }

        private void listed(OrderTable.Listing listing) {
            sortKeys = listing.sortKeys();
            Bytes last = listing.resumeAfter();
            listedTo = last == null ? Bytes.EMPTY : reader.keyOf(last).bytes();
            lookUp();
        }

        private void lookUp() {
            int count = Math.min(nextLookUps(), sortKeys.size() - passed);
            if (count == 0) {
                // Entries may lack their records, so only the listing knows where the range ends (queries.md Q3).
                complete(listedTo);
                return;
            }
            entriesRead.add(count);
            List<Key> keys = new ArrayList<>(count);
            List<KeyHash> hashes = new ArrayList<>(count);
            for (int i = 0; i < count; i++) {
                keys.add(reader.keyOf(sortKeys.get(passed + i)));
                hashes.add(reader.hashOf(keys.get(i)));
            }
            reader.lookUp(keys, hashes, lookups -> take(hashes, lookups), this::refuseAsDamaged);
        }

        /** As many as will fill the page if the records are like the earlier ones, and at least one. */
        private int nextLookUps() {
            if (bytes == 0) {
                return FIRST_LOOK_UPS;
            }
            long fitting = (ScanPages.PAGE_BYTES - bytes) * passed / bytes;
            return (int) Math.max(1, Math.min(LOOK_UPS_AT_ONCE, fitting));
        }

        private void take(List<KeyHash> hashes, Lookup[] lookups) {
            for (int i = 0; i < lookups.length; i++) {
                // An entry without a record stays: removing it would race with a new write of its key (groups.md Q2).
                if (lookups[i] instanceof Lookup.Found found && !add(found.record(), hashes.get(i))) {
                    cut.increment();
                    complete(reader.keyOf(sortKeys.get(passed - 1)).bytes());
                    return;
                }
                passed++;
            }
            if (holdsRecords()) {
                lookUp();
            }
        }

        /** Returns false if the page has no room. Its first record may have any size. */
        private boolean add(StoredRecord record, KeyHash hash) {
            long size = record.size();
            if (bytes > 0 && bytes + size > ScanPages.PAGE_BYTES) {
                return false;
            }
            bytes += size;
            VersionedObject object = record.object();
            // Ended records are sent too: they keep an owner that missed a delete from showing the value (queries.md
            // Q3).
            if (!local.lifetimes().isWithheld(record.key(), object)) {
                records.add(new KeyedObject(
                        record.key(), request.keysOnly() ? object.map(ScanPages::withoutValue) : object));
                if (request.durable()
                        && !(Ballots.areIn(object) && local.records().isRegisterSynced(hash))) {
                    unsynced.add(hash);
                }
            }
            return true;
        }

        /** Counts the records while the page waits for the disk. Returns false if there is no memory, and has then refused. */
        private boolean holdsRecords() {
            long added = bytes - heldBytes;
            if (!capacity.hasRoomForPeer(added)) {
                refuse(PeerReply.Refusal.OVERLOADED);
                return false;
            }
            capacity.holdForPeer(added);
            heldBytes = bytes;
            return true;
        }

        private void complete(Bytes coveredTo) {
            local.work().listed(group, passed, bytes);
            PeerReply page = new PeerReply.GroupListed(records, coveredTo);
            if (unsynced.isEmpty()) {
                answerUnlessOvertaken(page);
            } else if (holdsRecords()) {
                answerWhenDurable(page);
            }
        }

        /** Later reads have to show whatever the query shows, so the page waits until no crash or move can undo it (queries.md Q7). */
        private void answerWhenDurable(PeerReply page) {
            outstanding = unsynced.size();
            for (KeyHash hash : unsynced) {
                Watched.whenComplete(local.records().barrier(hash), node.loop(), (durable, failure) -> {
                    if (finished) {
                        return;
                    }
                    if (failure != null) {
                        refuse(PeerReply.Refusal.NOT_READY);
                    } else if (--outstanding == 0) {
                        answerUnlessOvertaken(page);
                    }
                });
            }
        }

        /** A purge or an erasure during the look-ups would look like absence, even if the records are back by now (queries.md Q4). */
        private void answerUnlessOvertaken(PeerReply page) {
            PeerReply.Refusal refusal =
                    erasureStamp == local.erasures().stamp() ? refusal() : PeerReply.Refusal.CORRUPT;
            if (refusal == null) {
                finish(page);
            } else {
                refuse(refusal);
            }
        }

        private PeerReply.@Nullable Refusal refusal() {
            return reader.refusal(request.rowEpoch());
        }

        private void refuseAsDamaged() {
            refuse(PeerReply.Refusal.CORRUPT);
        }

        private void refuse(PeerReply.Refusal refusal) {
            refused.increment();
            finish(new PeerReply.Refused(refusal));
        }

        private void finish(PeerReply reply) {
            finished = true;
            capacity.holdForPeer(-heldBytes);
            answer.accept(reply);
        }
    }
}
