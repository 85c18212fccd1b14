package dev.quorate.core.antientropy;

import dev.quorate.core.antientropy.Exchange.Completeness;
import dev.quorate.core.model.Check;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.peer.Compared.KeyedObject;
import dev.quorate.core.peer.MoveAttempt;
import dev.quorate.core.peer.PeerCalls;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.storage.HashRange;
import dev.quorate.core.storage.Lookup;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.core.version.VersionedObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Handles one answer: merges records here, and sends others to the peer. The next page waits for all of this, which
 * limits the records under way.
 */
final class PageSync {
    private final Exchange exchange;
    private final LocalReplica local;
    private final NodeContext node;
    private final @Nullable SlotCopy copy;
    private final SlotSync slot;
    private final HashRange range;
    private final Map<KeyHash, StoredRecord> held;
    private final PeerReply.RangeSynced synced;
    private final long asOf;
    private final List<KeyedObject> refusedForNow = new ArrayList<>();
    private int outstanding = 1;
    private long bytes;

    /** @param asOf the ring from before {@code held} was read, and so from before the peer was asked */
    PageSync(
            Exchange exchange,
            SlotSync slot,
            HashRange range,
            Map<KeyHash, StoredRecord> held,
            PeerReply.RangeSynced synced,
            long asOf) {
        this.asOf = asOf;
        this.exchange = exchange;
        this.local = exchange.side.local();
        this.node = local.node();
        this.copy = exchange.copy;
        this.slot = slot;
        this.range = range;
        this.held = held;
        this.synced = synced;
    }

    void begin() {
        for (KeyedObject record : synced.records()) {
            int length = record.object().encoded().length();
            exchange.progress().onePulled(length);
            bytes += length;
            merge(record);
        }
        for (KeyHash hash : synced.wanted()) {
            StoredRecord record = held.get(hash);
            if (record != null) {
                slot.explained(hash);
                push(record);
            }
        }
        settle();
    }

    private void merge(KeyedObject theirs) {
        if (!local.keyspace().knowsBucketOf(theirs.key())) {
            // The peer has a later ring. Without the bucket, the record has no hash (groups.md Q9).
            exchange.end(Completeness.INCOMPLETE, "this node does not know the bucket of a record yet");
            return;
        }
        KeyHash hash = local.keyspace().hash(theirs.key());
        slot.explained(hash);
        outstanding++;
        exchange.side.merge(theirs, hash, asOf, reply -> merged(theirs, hash, reply));
    }

    private void merged(KeyedObject theirs, KeyHash hash, PeerReply reply) {
        if (reply instanceof PeerReply.Refused refused) {
            refused(theirs, hash, refused.refusal());
            settle();
            return;
        }
        if (!held.containsKey(hash)) {
            settle();
            return;
        }
        // Both sides had a version: the peer gets what it lacks of the merged one.
        long digest = local.tree().digest(hash, theirs.object());
        local.records().read(theirs.key(), hash, lookup -> {
            if (lookup instanceof Lookup.Found found
                    && local.tree().digest(hash, found.record().object()) != digest) {
                push(found.record());
            }
            settle();
        });
    }

    private void refused(KeyedObject theirs, KeyHash hash, PeerReply.Refusal why) {
        switch (why) {
            case OVERLOADED -> refusedForNow.add(theirs);
            case STORAGE_FULL -> {
                exchange.problems.noRoomHere(theirs.object());
                slot.incomplete("this node's disk is full");
            }
            case RECORD_TOO_LARGE -> slot.lacks(HashRange.of(hash));
            case CORRUPT -> slot.incomplete("a damaged record is being replaced");
            default -> exchange.end(Completeness.INCOMPLETE, "this node refuses records: " + why);
        }
    }

    private void push(StoredRecord record) {
        VersionedObject object = record.object();
        boolean deletion = local.lifetimes().isDeletion(record.key(), object);
        if (exchange.problems.peerWouldRefuse(deletion)) {
            exchange.progress().refused();
            return;
        }
        int length = object.encoded().length();
        exchange.progress().onePushed(length);
        bytes += length;
        outstanding++;
        PeerRequest.Replicate push =
                PeerRequest.Replicate.exchanged(local.changes().toExchange(record), asOf);
        MoveAttempt attempt = copy == null ? null : copy.moveAttempt();
        PeerRequest request = attempt == null ? push : push.within(attempt);
        node.peers().call(exchange.peer(), request, exchange.side.config().callTimeout(), new PeerCalls.Waiter() {
            @Override
            public void answered(PeerReply reply) {
                // A peer that refuses records now is compared again later; this does not stop merges here.
                if (reply instanceof PeerReply.Refused refused) {
                    exchange.problems.refusedThere(deletion, refused.refusal());
                }
                settle();
            }

            @Override
            public void failed(PeerCalls.CallFailure failure) {
                exchange.problems.notTaken("the peer did not answer: " + failure);
                settle();
            }
        });
    }

    private void settle() {
        Check.state(outstanding > 0, "more records of a page ended than began");
        outstanding--;
        if (outstanding > 0 || exchange.hasEnded()) {
            return;
        }
        if (!refusedForNow.isEmpty()) {
            exchange.whenLessBusy("this node's storage is overloaded", () -> {
                List<KeyedObject> again = new ArrayList<>(refusedForNow);
                refusedForNow.clear();
                outstanding = 1;
                again.forEach(this::merge);
                settle();
            });
            return;
        }
        if (exchange.problems.fetchesInVain()) {
            exchange.end(Completeness.INCOMPLETE, exchange.problems.text());
            return;
        }
        exchange.notBusy();
        exchange.window.leave(bytes);
        slot.covered(range, synced.coveredTo(), held.size() + synced.records().size(), bytes);
    }
}
