package dev.quorate.core.replica;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.runtime.Capacity;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.runtime.Watched;
import dev.quorate.core.storage.LeafSums;
import dev.quorate.core.storage.Lookup;
import dev.quorate.core.storage.MerkleTree;
import dev.quorate.core.storage.OrderTable;
import dev.quorate.core.storage.SpanCache;
import dev.quorate.core.storage.SpanSummary;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.version.Ballots;
import dev.quorate.core.version.ExpiryTimes;
import dev.quorate.core.version.RegisterState;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.core.version.VersionedObject;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Summarises the records of a group for queries, so that they pass deleted keys and count the others without receiving them. A span ends with each key
 * whose hash ends in enough zero bits, so all owners cut alike. Whole spans are kept in the {@link SpanCache} (queries.md Q10 to Q12). Confined to the
 * event loop.
 */
public final class SpanPages {
    private static final int MAX_LOOK_UPS = 8192;
    private static final long MAX_NANOS = 50_000_000;
    /** With so much of either left, an answer ends at its next cut. A span that two requests share would never be kept. */
    private static final int LAST_PART = 8;
    /** They wait for the disk together, and their records may be large. */
    private static final int LOOK_UPS_AT_ONCE = 8;
    /** Of the loop's memory for clients, which is at most an eighth of the heap. */
    private static final int CACHE_SHARE = 4;

    private final LocalReplica local;
    private final NodeContext node;
    private final RecordRescue rescue;
    private final SpanCache cache;
    private final long maxCacheBytes;
    private final int spanBits;
    private final Metrics.Counter lookedUp;
    private final Metrics.Counter computed;
    private final Metrics.Counter reused;

    public SpanPages(LocalReplica local, Capacity capacity, RecordRescue rescue) {
        this.local = local;
        this.node = local.node();
        this.rescue = rescue;
        this.cache = local.records().order().spans();
        this.maxCacheBytes = capacity.maxBytes() / CACHE_SHARE;
        this.spanBits = local.lifetimes().config().spanBits();
        local.erasures().onRaise(erased -> cache.forgetAll());
        Metrics metrics = node.metrics();
        this.lookedUp =
                metrics.counter("query_span_entries_read_total", "Keys that this replica looked up for summaries");
        this.computed =
                metrics.counter("query_spans_computed_total", "Spans of keys that this replica summarised for queries");
        this.reused =
                metrics.counter("query_spans_reused_total", "Spans of keys that queries passed by a kept summary");
    }

    /** @param group the hash of the request's key */
    public void read(PeerRequest.QuerySpans request, KeyHash group, Consumer<PeerReply> answer) {
        // The present task may have a joint commit open, whose records a listing would not show yet.
        node.loop().execute(() -> new SpanWalk(request, group, answer).begin());
    }

    /** The work for one request. */
    private final class SpanWalk {
        private final PeerRequest.QuerySpans request;
        private final KeyHash group;
        private final GroupReader reader;
        private final Consumer<PeerReply> answer;
        private final boolean reverse;
        private final long erasureStamp = local.erasures().stamp();
        private final long endNanos = node.clock().nanos() + MAX_NANOS;
        private final SpanCache.SpanComputation computation;
        private final SpanAnswer summaries;

        /** What is neither summarised nor in the tally. */
        private Storage.KeyRange rest;

        private SpanTally tally;
        private OrderTable.Listing listing = new OrderTable.Listing(List.of(), null);
        private int position;
        private int keysRead;
        private long bytes;

        SpanWalk(PeerRequest.QuerySpans request, KeyHash group, Consumer<PeerReply> answer) {
            this.request = request;
            this.group = group;
            this.reader = new GroupReader(local, rescue, request.key(), group);
            this.answer = answer;
            this.reverse = request.reverse();
            this.computation = cache.begin(group, maxCacheBytes);
            this.summaries = new SpanAnswer(request);
            this.rest = new Storage.KeyRange(request.from(), request.endExclusive());
            this.tally = new SpanTally(rest, reverse ? rest.endExclusive() == null : isCut(rest.from()));
        }

        /** A cut is the lowest sort key, or the first one above a key that ends a span. */
        private boolean isCut(Bytes from) {
            int length = from.length() - 1;
            return length < 0
                    || from.at(length) == 0
                            && hasZeros(
                                    reader.hashOf(
                                            reader.keyOf(Bytes.owning(Arrays.copyOf(from.unsafeArray(), length)))),
                                    spanBits);
        }

        void begin() {
            PeerReply.Refusal refusal = refusal();
            if (refusal != null) {
                refuse(refusal);
            } else if (!passesKeptSpans()) {
                list();
            }
        }

        /** Call only while the tally is empty. Returns false if no kept span begins exactly here, and has gone on otherwise. */
        private boolean passesKeptSpans() {
            int passed = 0;
            boolean ended = false;
            for (SpanSummary span : computation.kept(rest, reverse)) {
                if (ended || summaries.isFull() || !isNext(span.range()) || !isUsable(span)) {
                    break;
                }
                passed++;
                summaries.add(span);
                Bytes cut = reverse ? span.range().from() : span.range().endExclusive();
                ended = cut == null;
                rest = cut == null ? rest : behind(cut);
            }
            if (passed == 0) {
                return false;
            }
            reused.add(passed);
            tally = new SpanTally(rest, true);
            if (ended) {
                endOfRange();
            } else {
                listOrStop();
            }
            return true;
        }

        /** After a gap, the span would stand for a dropped one, and hide its keys. */
        private boolean isNext(Storage.KeyRange span) {
            Bytes end = span.endExclusive();
            Bytes limit = rest.endExclusive();
            return reverse
                    ? Objects.equals(end, limit) && span.from().compareTo(rest.from()) >= 0
                    : span.from().equals(rest.from()) && (limit == null || end != null && end.compareTo(limit) <= 0);
        }

        private boolean isUsable(SpanSummary span) {
            return span.holdsAt(request.nowMillis(), request.marginMillis())
                    && (request.passesValues() || span.count() == 0);
        }

        private Storage.KeyRange behind(Bytes cut) {
            return reverse ? new Storage.KeyRange(rest.from(), cut) : new Storage.KeyRange(cut, rest.endExclusive());
        }

        private boolean isSpent() {
            return summaries.isFull()
                    || keysRead >= MAX_LOOK_UPS
                    || node.clock().nanos() - endNanos >= 0;
        }

        private boolean isNearlySpent() {
            return summaries.isFull()
                    || MAX_LOOK_UPS - keysRead < MAX_LOOK_UPS / LAST_PART
                    || endNanos - node.clock().nanos() < MAX_NANOS / LAST_PART;
        }

        private void listOrStop() {
            if (isSpent()) {
                stop(false);
            } else {
                // As a task, so that other clients get their turn.
                node.loop().execute(this::list);
            }
        }

        private void list() {
            reader.list(rest, reverse, PeerRequest.QueryPage.MAX_ENTRIES, this::listed, this::refuseAsDamaged);
        }

        private void listed(OrderTable.Listing next) {
            listing = next;
            position = 0;
            lookUp();
        }

        /** Takes the next keys of the listing, but none beyond a cut, behind which a kept span may begin. */
        private void lookUp() {
            List<Key> keys = new ArrayList<>(LOOK_UPS_AT_ONCE);
            List<KeyHash> hashes = new ArrayList<>(LOOK_UPS_AT_ONCE);
            while (keys.size() < LOOK_UPS_AT_ONCE
                    && position + keys.size() < listing.sortKeys().size()) {
                Bytes sortKey = listing.sortKeys().get(position + keys.size());
                Key key = reader.keyOf(sortKey);
                KeyHash hash = reader.hashOf(key);
                boolean endsSpan = hasZeros(hash, spanBits);
                if (reverse && endsSpan && (!keys.isEmpty() || cutsAfter(sortKey))) {
                    if (keys.isEmpty()) {
                        return;
                    }
                    break;
                }
                keys.add(key);
                hashes.add(hash);
                if (!reverse && endsSpan) {
                    break;
                }
            }
            if (keys.isEmpty()) {
                endOfListing();
                return;
            }
            keysRead += keys.size();
            lookedUp.add(keys.size());
            reader.lookUp(keys, hashes, lookups -> take(hashes, lookups), this::refuseAsDamaged);
        }

        private static boolean hasZeros(KeyHash hash, int bits) {
            return Long.numberOfTrailingZeros(hash.low()) >= bits;
        }

        private void take(List<KeyHash> hashes, Lookup[] lookups) {
            for (int index = 0; index < lookups.length; index++) {
                KeyHash hash = hashes.get(index);
                if (lookups[index] instanceof Lookup.Found found && !adds(hash, found.record())) {
                    stop(true);
                    return;
                }
                Bytes sortKey = listing.sortKeys().get(position++);
                tally.pass(sortKey, hasZeros(hash, 2 * spanBits));
                rest = reverse ? rest.before(sortKey) : rest.after(sortKey);
                if (!reverse && hasZeros(hash, spanBits) && cutsAfter(sortKey)) {
                    return;
                }
            }
            if (isSpent()) {
                stop(false);
            } else {
                lookUp();
            }
        }

        /** Returns false if the coordinator needs the record itself. */
        private boolean adds(KeyHash hash, StoredRecord record) {
            VersionedObject object = record.object();
            long endMillis = object.endSeconds() == 0 ? Long.MIN_VALUE : ExpiryTimes.millisOf(object.endSeconds(), 0);
            if (Ballots.areIn(object)) {
                Ballots ballots = Ballots.of(object);
                RegisterState state = RegisterState.of(object);
                if (!ballots.confirm(ballots.accepted())
                        || !state.isSettledAt(request.nowMillis() + request.marginMillis())) {
                    return false;
                }
                endMillis = state.isPresent() ? state.expiryMillis() : Long.MIN_VALUE;
            }
            if (endMillis > request.nowMillis() && !request.passesValues()) {
                return false;
            }
            bytes += record.size();
            tally.add(local.tree().digest(hash, object), endMillis, request.nowMillis());
            return true;
        }

        /** Ends the span just above this key. Returns true if the walk has left its listing: it has gone on behind kept spans, or has stopped. */
        private boolean cutsAfter(Bytes sortKey) {
            Bytes cut = rest.after(sortKey).from();
            close(cut, true);
            rest = behind(cut);
            tally = new SpanTally(rest, true);
            if (passesKeptSpans()) {
                return true;
            }
            boolean stops = isNearlySpent();
            if (stops) {
                stop(false);
            }
            return stops;
        }

        /** @param endsAtCut whether the span would end here for every request */
        private void close(@Nullable Bytes cut, boolean endsAtCut) {
            SpanSummary span = tally.upTo(cut, reverse);
            if (span == null) {
                return;
            }
            summaries.add(span);
            if (endsAtCut && tally.beginsAtCut() && isSpared()) {
                computed.increment();
                computation.keep(span);
            }
        }

        private void endOfListing() {
            Bytes last = listing.resumeAfter();
            if (last != null) {
                rest = reverse ? rest.before(last) : rest.after(last);
                listOrStop();
                return;
            }
            close(
                    reverse ? rest.from() : rest.endExclusive(),
                    reverse ? rest.from().isEmpty() : rest.endExclusive() == null);
            endOfRange();
        }

        private void endOfRange() {
            summaries.addEndOfRange();
            complete(summaries.reply(false));
        }

        private void stop(boolean blocked) {
            close(reverse ? Objects.requireNonNullElse(rest.endExclusive(), rest.from()) : rest.from(), false);
            complete(summaries.reply(blocked));
        }

        /** A kept summary may cover records that a crash would undo (queries.md Q7). */
        private void complete(PeerReply reply) {
            local.work().listed(group, keysRead, bytes);
            if (!request.durable()) {
                answerUnlessOvertaken(reply);
                return;
            }
            Watched.whenComplete(node.storage().barrier(), node.loop(), (durable, failure) -> {
                if (failure == null) {
                    answerUnlessOvertaken(reply);
                } else {
                    refuse(PeerReply.Refusal.NOT_READY);
                }
            });
        }

        private void answerUnlessOvertaken(PeerReply reply) {
            PeerReply.Refusal refusal = refusal();
            finish(refusal == null ? reply : new PeerReply.Refused(refusal));
        }

        private boolean isSpared() {
            return local.erasures().sparedSince(erasureStamp, MerkleTree.leafOf(group), LeafSums.DEPTH);
        }

        private PeerReply.@Nullable Refusal refusal() {
            if (!isSpared() || local.records().order().unlisted().contains(MerkleTree.leafOf(group))) {
                return PeerReply.Refusal.CORRUPT;
            }
            return request.durable() && local.records().isForwarding()
                    ? PeerReply.Refusal.NOT_READY
                    : reader.refusal(request.rowEpoch());
        }

        private void refuseAsDamaged() {
            refuse(PeerReply.Refusal.CORRUPT);
        }

        private void refuse(PeerReply.Refusal refusal) {
            finish(new PeerReply.Refused(refusal));
        }

        private void finish(PeerReply reply) {
            computation.end();
            answer.accept(reply);
        }
    }
}
