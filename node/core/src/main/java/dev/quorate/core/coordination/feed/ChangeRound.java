package dev.quorate.core.coordination.feed;

import dev.quorate.core.model.Key;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.operation.ClientScan;
import dev.quorate.core.operation.ClientScan.ScannedKey;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Result;
import dev.quorate.core.peer.ChangeFilter;
import dev.quorate.core.peer.ListedChange;
import dev.quorate.core.peer.OwnNode;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerReply.ChangesListed;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.ChangeFeed;
import dev.quorate.core.version.ChangeCursor;
import dev.quorate.core.version.ChangeCursor.LogPosition;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One try at a page of a change feed: asks all members for the keys that changed after the cursor, and makes one
 * {@link ChangeEvent} of each key. The cursor moves only over what the page delivers, so that a consumer misses no
 * change (changes.md X4 and X6). Confined to the event loop.
 */
final class ChangeRound {
    private static final int PAGE_BYTES = 1 << 20;
    private static final int FEWEST_KEYS_OF_A_MEMBER = 32;

    // Between two steps, the requests of other clients get their turn.
    private static final int KEYS_OF_A_STEP = 192;
    private static final int READS_OF_A_STEP = 32;

    /** A member that takes longer counts as missing, so that it does not hold up the changes of the others. */
    private static final Duration LONGEST_PATIENCE = Duration.ofSeconds(5);

    /** Twice what the feed tolerates. Events go by the fastest clock, so a wrong one would report living values as expired (X7). */
    private static final int MAX_CLOCK_DIFFERENCE_SECONDS = 600;

    /** @param willBeWoken no member has refused, and all that have answered will send a wake-up */
    record RoundPage(
            List<ScannedKey> keys,
            ChangeCursor cursor,
            boolean complete,
            boolean caughtUp,
            List<NodeId> missing,
            boolean willBeWoken) {}

    // Used by its events.
    final ChangeCoordinator coordinator;
    final OwnNode own;
    final Bucket bucket;
    final long ring;
    final long deadlineNanos;

    private final LocalReplica local;
    private final NodeContext node;
    private final ChangeFilter filter;
    private final boolean asksForWakeUp;
    private final @Nullable ChangeCursor cursor;
    private final Consumer<Result<RoundPage>> done;
    private final int beganSeconds;
    private final long beganMillis;
    private final long lastStepNanos;
    private final List<NodeId> members;
    private final SortedMap<NodeId, ChangesListed> pages = new TreeMap<>();
    private final SortedSet<NodeId> missing = new TreeSet<>();
    // Those of them that have not even refused.
    private final SortedSet<NodeId> silent = new TreeSet<>();
    // Those of them whose clocks are too far from this node's.
    private final SortedSet<NodeId> skewed = new TreeSet<>();
    private final Map<Key, ScannedKey> delivered = new LinkedHashMap<>();
    private @Nullable Failure refusal;
    private int latestSeconds;
    private long heldBytes;
    private long deliveredBytes;

    /** @param cursor null to find the ends of the logs */
    ChangeRound(
            ChangeCoordinator coordinator,
            OwnNode own,
            ChangeFilter filter,
            boolean asksForWakeUp,
            Bucket bucket,
            @Nullable ChangeCursor cursor,
            long deadlineNanos,
            Consumer<Result<RoundPage>> done) {
        this.coordinator = coordinator;
        this.local = coordinator.local;
        this.node = local.node();
        this.own = own;
        this.filter = filter;
        this.asksForWakeUp = asksForWakeUp;
        this.bucket = bucket;
        this.cursor = cursor;
        this.deadlineNanos = deadlineNanos;
        this.done = done;
        this.ring = node.asOf();
        this.beganSeconds = local.nowSeconds();
        this.beganMillis = node.clock().wallMillis();
        this.lastStepNanos = deadlineNanos - node.timeUntil(deadlineNanos).toNanos() / 2;
        this.members = node.ring().state().withDisks();
    }

    void begin() {
        int share = ClientScan.MAX_PAGE_SIZE * Math.min(bucket.n(), members.size()) / members.size();
        Duration patience = Collections.min(
                List.of(LONGEST_PATIENCE, node.timeUntil(deadlineNanos).dividedBy(3)));
        for (NodeId member : members) {
            PeerRequest page = new PeerRequest.ChangePage(
                    filter,
                    bucket.feed().sinceRing(),
                    cursor == null ? PeerRequest.ChangePage.AT_END : cursor.positionAt(member),
                    cursor == null ? beganSeconds : cursor.horizonSeconds(),
                    Math.max(FEWEST_KEYS_OF_A_MEMBER, share),
                    asksForWakeUp);
            if (node.reachable(member)) {
                node.ask(member, own, page, patience, reply -> answered(member, reply));
            } else {
                answered(member, null);
            }
        }
    }

    private void answered(NodeId member, @Nullable PeerReply reply) {
        if (reply instanceof ChangesListed page
                && Math.abs(page.wallSeconds() - beganSeconds) > MAX_CLOCK_DIFFERENCE_SECONDS) {
            missing.add(member);
            skewed.add(member);
        } else if (reply instanceof ChangesListed page) {
            pages.put(member, page);
            if (hasLostOnlyReplicas(member, page)) {
                refusal = ChangeCoordinator.cursorExpired(member
                        + " has started from an empty or older disk, and the bucket has no other replica of its keys");
            }
            latestSeconds = Math.max(latestSeconds, page.wallSeconds());
            hold(page.changes().stream().mapToLong(ListedChange::bytes).sum());
            if (page.ring() > node.asOf()) {
                local.whole().fetchRing(member, () -> {});
            }
        } else {
            missing.add(member);
            if (reply == null) {
                silent.add(member);
            } else if (reply.refusal() == PeerReply.Refusal.EXPIRED) {
                refusal = ChangeCoordinator.cursorExpired(
                        member
                                + " no longer has all unread changes, since its log exceeded changes.maxSize or the retention, or was damaged");
            }
        }
        if (pages.size() + missing.size() == members.size()) {
            Failure failure = obstacle();
            if (failure == null) {
                deliver(events());
            } else {
                finish(Result.failed(failure));
            }
        }
    }

    /** Whether a member with another log than the cursor knows has lost keys that no other member can list. It also restarts the feed, but that waits for the voters (X12). */
    private boolean hasLostOnlyReplicas(NodeId member, ChangesListed page) {
        LogPosition known = cursor == null ? null : cursor.positions().get(member);
        return known != null
                && bucket.n() == 1
                && known.logId() != page.coveredTo().logId();
    }

    /** Why the pages must not be delivered; null if they may. */
    private @Nullable Failure obstacle() {
        if (!skewed.isEmpty() && skewed.size() >= pages.size()) {
            return Failure.of(Failure.Kind.NODE_STARTING)
                    .with("node", node.self())
                    .with(
                            "cause",
                            "its clock differs from those of " + skewed + " by more than "
                                    + MAX_CLOCK_DIFFERENCE_SECONDS + " s");
        }
        return cursor == null ? unloggedWrites() : refusal;
    }

    /** A first cursor has to wait while W members may not know of a new feed, since they could acknowledge a write that nobody logs. */
    private @Nullable Failure unloggedWrites() {
        ChangeFeed feed = bucket.feed();
        long unaware = missing.stream()
                .filter(member -> local.whole().ringOf(member) < feed.sinceRing())
                .count();
        return unaware < bucket.w()
                        || beganSeconds - feed.sinceSeconds()
                                > local.lifetimes().marginSeconds()
                ? null
                : Failure.of(Failure.Kind.NODE_STARTING)
                        .with("node", node.self())
                        .with("cause", "the change feed is new, and " + missing + " have not confirmed it");
    }

    /** The oldest keys. If a page is full, all are cut at its end, so that the replicas of a write give one event. */
    private List<ChangeEvent> events() {
        long cut = pages.values().stream()
                .filter(page -> !page.atEnd())
                .mapToLong(page -> page.coveredTo().stamp())
                .min()
                .orElse(Long.MAX_VALUE);
        Map<Key, ChangeEvent> byKey = new LinkedHashMap<>();
        pages.forEach((member, page) -> {
            for (ListedChange change : page.changes()) {
                byKey.computeIfAbsent(change.key(), key -> new ChangeEvent(this, key))
                        .listed(member, change, page.ring() == ring);
            }
        });
        return byKey.values().stream()
                .filter(event -> event.firstStamp() <= cut)
                .sorted(Comparator.comparingLong(ChangeEvent::firstStamp))
                .limit(ClientScan.MAX_PAGE_SIZE)
                .toList();
    }

    private void deliver(List<ChangeEvent> events) {
        if (events.isEmpty()
                || !delivered.isEmpty() && node.timeUntil(lastStepNanos).isZero()) {
            answer();
            return;
        }
        List<ChangeEvent> step = firstStep(events);
        SortedMap<Integer, Result<ScannedKey>> results = new TreeMap<>();
        for (int i = 0; i < step.size(); i++) {
            int index = i;
            step.get(i).resolve(result -> {
                results.put(index, result);
                if (results.size() < step.size() || !take(results.values())) {
                    return;
                }
                if (step.size() == events.size()) {
                    answer();
                } else {
                    node.loop().after(Duration.ZERO, () -> deliver(events.subList(step.size(), events.size())));
                }
            });
        }
    }

    private static List<ChangeEvent> firstStep(List<ChangeEvent> events) {
        int keys = 0;
        for (int reads = 0; keys < Math.min(events.size(), KEYS_OF_A_STEP) && reads < READS_OF_A_STEP; keys++) {
            reads += events.get(keys).needsRead() ? 1 : 0;
        }
        return events.subList(0, keys);
    }

    /** Returns false if the round has ended, because the page is full or a key cannot be read. */
    private boolean take(Iterable<Result<ScannedKey>> results) {
        for (Result<ScannedKey> result : results) {
            if (result instanceof Result.Answered<ScannedKey> read
                    && (delivered.isEmpty() || deliveredBytes + read.answer().bytes() <= PAGE_BYTES)) {
                delivered.put(new Key(bucket.id(), read.answer().key()), read.answer());
                deliveredBytes += read.answer().bytes();
            } else if (result instanceof Result.Failed<ScannedKey> failed && delivered.isEmpty()) {
                finish(Result.failed(failed.failure()));
                return false;
            } else {
                answer();
                return false;
            }
        }
        return true;
    }

    private void answer() {
        SortedMap<NodeId, LogPosition> positions =
                new TreeMap<>(cursor == null ? Collections.emptySortedMap() : cursor.positions());
        positions.keySet().retainAll(missing);
        boolean caughtUp = true;
        boolean unchanged = true;
        for (Map.Entry<NodeId, ChangesListed> ofMember : pages.entrySet()) {
            ChangesListed page = ofMember.getValue();
            LogPosition position = deliveredTo(page);
            positions.put(ofMember.getKey(), position);
            caughtUp &= page.atEnd() && position.equals(page.coveredTo());
            unchanged &= cursor == null
                    || ring == page.ring()
                            && cursor.positionAt(ofMember.getKey()).logId() == position.logId();
        }
        List<NodeId> absent = List.copyOf(missing);
        // A write may be in one log only, so all members must have answered, under the ring by which they were chosen
        // (changes.md X6).
        boolean complete = caughtUp && unchanged && absent.isEmpty();
        ChangeCursor next = new ChangeCursor(
                bucket.feed().sinceRing(),
                ring,
                cursor == null || complete ? beganSeconds : cursor.horizonSeconds(),
                caughtUp ? beganMillis : 0,
                cursor != null && caughtUp && delivered.isEmpty() ? cursor.idleMillisAt(beganMillis) : 0,
                positions);
        // The other owners log the writes of a member that is away.
        boolean willBeWoken = asksForWakeUp
                && silent.containsAll(missing)
                && pages.values().stream().allMatch(ChangesListed::willWake);
        finish(Result.of(
                new RoundPage(List.copyOf(delivered.values()), next, complete, caughtUp, absent, willBeWoken)));
    }

    private LogPosition deliveredTo(ChangesListed page) {
        for (ListedChange change : page.changes()) {
            if (!delivered.containsKey(change.key())) {
                return new LogPosition(page.coveredTo().logId(), change.stamp() - 1);
            }
        }
        return page.coveredTo();
    }

    /** Whether a request to that node is likely to be answered. */
    boolean reaches(NodeId member) {
        return !silent.contains(member) && node.reachable(member);
    }

    /** The second since 2020 by which events judge expiry. A member with a faster clock that has logged an expiry will not log it again (changes.md X7). */
    int clockSeconds() {
        return Math.max(local.nowSeconds(), latestSeconds);
    }

    /** Counts memory until the round ends. */
    void hold(long bytes) {
        heldBytes += bytes;
        coordinator.capacity.hold(bytes);
    }

    private void finish(Result<RoundPage> result) {
        hold(-heldBytes);
        done.accept(result);
    }
}
