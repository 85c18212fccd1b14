package dev.quorate.core.lifecycle;

import dev.quorate.core.model.KeyHash;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.peer.Compared.KeyDigest;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.peer.Testimony;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.replica.TermBase;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.storage.Lookup;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.version.Ballots;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.core.version.Tally;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;

/** One member's part in a collection. It remembers nothing of it: the leader brings back what the second answer needs. Confined to the event loop. */
final class Vouching {
    private final LocalReplica local;
    private final NodeContext node;
    private final Folding folding;
    private final Metrics.Counter collected;

    Vouching(LocalReplica local, Folding folding) {
        this.folding = folding;
        this.local = local;
        this.node = local.node();
        this.collected = node.metrics().counter("tombstones_collected_total", "Deleted and expired records removed");
    }

    /**
     * Neither answer waits for the disk. A crash after the first changes the boot number, and before the second the ring with the floor was synced
     * after the record, in the same log.
     */
    void vouch(PeerRequest.Vouch request, Consumer<PeerReply> answer) {
        List<KeyHash> hashes = hashes(request.keys());
        Testimony.Moment now = new Testimony.Moment(
                node.self(),
                local.whole().boots().current(),
                local.records().removals().count());
        // Taken before the look-ups: what arrives after them is refused by this floor.
        RingState ring = node.ring().state();
        BitSet holding = new BitSet();
        BitSet objecting = new BitSet();
        RecordWalk.over(
                local,
                hashes,
                (index, lookup) -> {
                    if (!(lookup instanceof Lookup.Absent)) {
                        boolean same = lookup instanceof Lookup.Found found
                                && agrees(
                                        found.record(),
                                        request.keys().get(index),
                                        !request.since().isEmpty());
                        (same ? holding : objecting).set(index);
                    }
                },
                () -> {
                    for (Testimony.Moment first : request.since()) {
                        if (first.node().equals(node.self()) && first.boot() != now.boot()) {
                            // A crash may have undone what the first answer saw (rules.md G4).
                            objecting.set(0, hashes.size());
                        } else if (first.node().equals(node.self())) {
                            // It may have held an old value between the questions, and passed it on (rules.md G5).
                            objecting.or(local.records().removals().removedSince(first.removals(), hashes));
                        }
                    }
                    answer.accept(
                            MemberPoll.vouched(List.of(new Testimony(now, holding, objecting)), ring.floor(), ring));
                });
    }

    private boolean agrees(StoredRecord held, KeyDigest key, boolean secondQuestion) {
        Tally.Cut cut = key.cut();
        return cut != null
                ? folding.vouch(key, cut, held, secondQuestion)
                : is(held, key)
                        && local.lifetimes().hasEnded(held.object())
                        && !local.lifetimes().isKeptForFeed(held)
                        && (!secondQuestion || isBelowBase(held));
    }

    /** Whether the versions of a linearizable key go on growing without its record (consensus.md P11). True for other keys. */
    private boolean isBelowBase(StoredRecord held) {
        Bucket bucket = local.keyspace().bucketOf(held.key());
        return !Ballots.areIn(held.object())
                || bucket != null
                        && Ballots.of(held.object()).highest()
                                < TermBase.of(bucket, node.ring().state().floor());
    }

    /** A record that stays here returns to the others by anti-entropy, and the next run removes it everywhere. */
    void collect(PeerRequest.Collect request, Consumer<PeerReply> answer) {
        List<KeyHash> hashes = hashes(request.keys());
        RecordWalk.over(
                local,
                hashes,
                (index, lookup) -> {
                    if (lookup instanceof Lookup.Found found) {
                        collect(request.keys().get(index), found.record());
                    }
                },
                () -> answer.accept(PeerReply.Pong.INSTANCE));
    }

    private void collect(KeyDigest key, StoredRecord held) {
        Tally.Cut cut = key.cut();
        if (cut != null) {
            folding.fold(key, cut, held);
        } else if (is(held, key) && erase(key.hash(), held)) {
            collected.increment();
        }
    }

    /** Removes a record with its hints, also on a full disk. Returns false if storage takes nothing now. */
    boolean erase(KeyHash hash, StoredRecord held) {
        if (node.storage().refusal(Storage.WriteKind.CLIENT_DELETE) != null) {
            return false;
        }
        local.changes().beforeRemovalOf(held);
        // A removal that a crash undoes is made again.
        var unused = local.records().erase(hash, held);
        return true;
    }

    private boolean is(StoredRecord record, KeyDigest key) {
        return local.tree().digest(key.hash(), record.object()) == key.digest();
    }

    private static List<KeyHash> hashes(List<KeyDigest> keys) {
        return keys.stream().map(KeyDigest::hash).toList();
    }
}
