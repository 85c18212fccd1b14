package dev.quorate.core.gc;

import dev.quorate.core.model.KeyHash;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.peer.Compared.KeyDigest;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.peer.Testimony;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.replica.RecordWalk;
import dev.quorate.core.replica.TermBase;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.storage.DueTable;
import dev.quorate.core.storage.EmptyLeaves;
import dev.quorate.core.storage.LeafSums;
import dev.quorate.core.storage.Lookup;
import dev.quorate.core.version.Ballots;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.core.version.Tally;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** One member's part in a run: it votes on keys and spans, and purges. It remembers nothing, since the leader brings back what the second vote needs. Confined to the event loop. */
final class Participant {
    private final LocalReplica local;
    private final NodeContext node;
    private final CounterFolding folding;
    private final RemovalHistory history;
    private final EmptyLeaves emptyLeaves;
    private final Metrics.Counter collected;
    private final Metrics.Counter postponed;
    private final Metrics.Counter emptySpans;

    Participant(LocalReplica local, CounterFolding folding, RemovalHistory history, Metrics.Counter postponed) {
        this.postponed = postponed;
        this.history = history;
        this.emptyLeaves = local.records().emptyLeaves();
        this.folding = folding;
        this.local = local;
        this.node = local.node();
        this.collected = node.metrics().counter("tombstones_collected_total", "Deleted and expired records removed");
        this.emptySpans = node.metrics()
                .counter(
                        "tombstones_spans_vouched_total",
                        "Spans in which this node told a collection that it holds nothing");
    }

    /**
     * Neither vote waits for the disk. After the first, a crash shows in the boot number and a stop in good order syncs all. Before the second the ring with the low watermark was synced
     * after the record, in the same log.
     */
    void vote(PeerRequest.Vouch request, Consumer<PeerReply> answer) {
        List<KeyHash> hashes = hashes(request.keys());
        Testimony.Moment now = history.now();
        // Taken before the look-ups: what arrives after them is refused by this low watermark.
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
                        if (first.node().equals(node.self())) {
                            objecting.or(history.lostSince(first, hashes));
                        }
                    }
                    answer.accept(
                            MemberPoll.answerOf(List.of(new Testimony(now, holding, objecting)), ring.floor(), ring));
                });
    }

    /** Answers for those of the spans that belong to this shard. */
    void vote(PeerRequest.VouchForSpans request, Consumer<PeerReply> answer) {
        List<PeerRequest.SpanAsked> spans = request.spans();
        int[] own = IntStream.range(0, spans.size())
                .filter(position -> isOwn(spans.get(position)))
                .toArray();
        int[] waiting = {own.length + 1};
        Runnable surveyed = () -> {
            if (--waiting[0] == 0) {
                // All in one task, so the moment and the low watermark are those of the check.
                BitSet positions = new BitSet();
                Arrays.stream(own).forEach(position -> positions.set(position, hasHeldNothing(spans.get(position))));
                emptySpans.add(positions.cardinality());
                answer.accept(new PeerReply.SpansVouched(List.of(new PeerReply.EmptySpans(
                        history.now(), node.ring().state().floor(), positions))));
            }
        };
        for (int position : own) {
            emptyLeaves.survey(
                    spans.get(position).firstLeaf(), spans.get(position).lastLeaf(), surveyed);
        }
        surveyed.run();
    }

    private boolean isOwn(PeerRequest.SpanAsked span) {
        return local.range().contains(span.firstLeaf(), LeafSums.DEPTH)
                && local.range().contains(span.lastLeaf(), LeafSums.DEPTH);
    }

    /** Only if the answer for each possible key would be that it holds nothing, and has no objection (rules.md G12). */
    private boolean hasHeldNothing(PeerRequest.SpanAsked span) {
        Testimony.Moment first = span.since();
        return emptyLeaves.areEmpty(span.firstLeaf(), span.lastLeaf())
                && (first == null || !history.anyLostSince(first, span.firstLeaf(), span.lastLeaf()));
    }

    private boolean agrees(StoredRecord held, KeyDigest key, boolean secondProbe) {
        Tally.Cut cut = key.cut();
        return cut != null
                ? folding.agrees(key, cut, held, secondProbe)
                : is(held, key)
                        && local.lifetimes().hasEnded(held.object())
                        && !local.lifetimes().isKeptForFeed(held)
                        && (!secondProbe || isBelowBase(held));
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
    void purge(PeerRequest.Collect request, Consumer<PeerReply> answer) {
        List<KeyHash> hashes = hashes(request.keys());
        RecordWalk.jointly(
                local,
                hashes,
                (index, lookup) -> {
                    if (lookup instanceof Lookup.Found found) {
                        purge(request.keys().get(index), found.record());
                    }
                },
                () -> answer.accept(PeerReply.Pong.INSTANCE));
    }

    private void purge(KeyDigest key, StoredRecord held) {
        Tally.Cut cut = key.cut();
        if (cut != null) {
            folding.fold(key, cut, held);
        } else if (is(held, key)) {
            boolean erased = local.erase(key.hash(), held, likelyEntrySeconds(held));
            (erased ? collected : postponed).increment();
        }
    }

    /** A value that has expired shows the second of its entry, which saves a later scan the look-up. A tombstone does not show when it arrived. */
    private int likelyEntrySeconds(StoredRecord held) {
        return held.object().isDeleted()
                ? DueTable.NEVER
                : (int) Math.min(local.lifetimes().keptUntilSeconds(held), DueTable.NEVER);
    }

    private boolean is(StoredRecord record, KeyDigest key) {
        return local.tree().digest(key.hash(), record.object()) == key.digest();
    }

    private static List<KeyHash> hashes(List<KeyDigest> keys) {
        return keys.stream().map(KeyDigest::hash).toList();
    }
}
