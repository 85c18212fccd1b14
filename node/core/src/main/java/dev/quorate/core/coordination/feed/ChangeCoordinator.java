package dev.quorate.core.coordination.feed;

import dev.quorate.core.coordination.linearizable.RegisterCoordinator;
import dev.quorate.core.coordination.quorum.QuorumSizes;
import dev.quorate.core.coordination.request.ClientGate;
import dev.quorate.core.coordination.request.ClientGate.RefusedException;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.operation.ClientChanges;
import dev.quorate.core.operation.ClientChanges.ChangesAnswer;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Result;
import dev.quorate.core.peer.ChangeFilter;
import dev.quorate.core.peer.OwnNode;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.ChangeFeed;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.runtime.Cancellation;
import dev.quorate.core.runtime.Capacity;
import dev.quorate.core.runtime.EventLoop;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.version.ChangeCursor;
import dev.quorate.core.version.CursorToken;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Answers the calls of a change feed: checks the cursor, and repeats a {@link ChangeRound} until one has news or the wait is over. Confined to the event loop. */
public final class ChangeCoordinator {
    /** Of a call that waits to be woken. It renews the members' notes before they lapse, and finds what a lost wake-up has missed. */
    private static final Duration MAX_SLEEP = PeerRequest.WakeUp.ASKED_FOR.minusSeconds(2);

    private static final int MAX_CALLS = 1024;

    /** Each holds the pages of all members. One write may wake all calls, and the others then wait for their turn. */
    private static final int MAX_ROUNDS = 256;

    /** Of rounds that fail, as they do while a new ring spreads. */
    private static final int MAX_RETRIES = 10;

    // Used by all rounds.
    final LocalReplica local;
    final ClientGate gate;
    final QuorumSizes quorums;
    final Capacity capacity;
    final RegisterCoordinator registers;
    final Metrics.Counter eventReads;

    private final NodeContext node;
    private final CursorToken tokens;
    private final Metrics.Counter pages;
    private final Metrics.Counter events;
    private final Metrics.Counter expired;
    private final Metrics.Counter refused;
    private final Metrics.Counter onArrival;
    private final Metrics.Counter onWakeUp;
    private final Metrics.Counter polled;
    // The calls that wait for their next round; at most MAX_CALLS.
    private final Set<FeedCall> pausing = new LinkedHashSet<>();
    private final Map<ChangeFilter, Set<FeedCall>> byFilter = new LinkedHashMap<>();
    private final ArrayDeque<Runnable> dueRounds = new ArrayDeque<>();
    private int roundsUnderWay;
    private int calls;
    private boolean stopping;

    public ChangeCoordinator(
            LocalReplica local,
            ClientGate gate,
            QuorumSizes quorums,
            Capacity capacity,
            RegisterCoordinator registers,
            CursorToken tokens) {
        this.local = local;
        this.node = local.node();
        this.gate = gate;
        this.quorums = quorums;
        this.capacity = capacity;
        this.registers = registers;
        this.tokens = tokens;
        Metrics metrics = node.metrics();
        this.pages = metrics.counter("changes_pages_total", "Pages of change feeds answered");
        this.events = metrics.counter("changes_events_total", "Keys delivered by change feeds");
        this.eventReads = metrics.counter("changes_reads_total", "Changed keys that needed a read of their own");
        this.expired =
                metrics.counter("changes_cursors_expired_total", "Calls of change feeds refused: expired cursor");
        this.refused = metrics.counter("changes_calls_refused_total", "Calls of change feeds refused: too many");
        metrics.gauge("changes_calls", "Calls of change feeds under way, with those that wait", () -> calls);
        metrics.gauge("changes_rounds_waiting", "Rounds of change feeds that wait for their turn", dueRounds::size);
        this.onArrival =
                metrics.counter("changes_first_rounds_total", "Rounds of change feeds with which a call began");
        this.onWakeUp = metrics.counter("changes_woken_rounds_total", "Rounds of change feeds after a wake-up");
        this.polled =
                metrics.counter("changes_polled_rounds_total", "Further rounds of change feeds, without a wake-up");
    }

    /** {@code done} is called exactly once, at the latest when {@code timeout} has passed. */
    public void read(
            ClientChanges request,
            OwnNode own,
            Duration timeout,
            Cancellation cancellation,
            Consumer<Result<ChangesAnswer>> done) {
        if (calls >= MAX_CALLS) {
            refused.increment();
            done.accept(Result.failed(Failure.of(Failure.Kind.OVERLOADED)
                    .with("node", node.self())
                    .with("cause", MAX_CALLS + " calls of change feeds are under way")));
            return;
        }
        try {
            ClientGate.checkFilters(request.prefix(), request.first(), request.last());
            new FeedCall(request, own, timeout, cancellation, done).begin();
        } catch (RefusedException invalid) {
            done.accept(Result.failed(invalid.failure()));
        }
    }

    /** That member has logged an entry for the calls with these filters. */
    public void wake(NodeId member, PeerRequest.WakeUp wakeUp) {
        List.copyOf(byFilter.getOrDefault(wakeUp.filter(), Collections.emptySet()))
                .forEach(call -> call.wake(member, wakeUp.stamp()));
    }

    /** The node is about to stop, so calls make their next round now, and end after it. */
    public void stopWaiting() {
        stopping = true;
        List.copyOf(pausing).forEach(call -> call.round(polled));
    }

    /** The next round begins in a task of its own, since a round may end before it has returned. */
    private void endRound() {
        Runnable next = dueRounds.poll();
        if (next == null) {
            roundsUnderWay--;
        } else {
            node.loop().execute(next);
        }
    }

    static Failure cursorExpired(String cause) {
        return Failure.of(Failure.Kind.CURSOR_EXPIRED).with("cause", cause);
    }

    private final class FeedCall {
        private final ClientChanges request;
        private final OwnNode own;
        private final Cancellation cancellation;
        private final Consumer<Result<ChangesAnswer>> done;
        private final Bytes filters;
        private final long deadlineNanos;
        private final long halfTimeNanos;
        private final long waitEndNanos;
        private int retries;
        // Null in a first call.
        private @Nullable ChangeCursor cursor;
        private @Nullable ChangeCursor beforeRound;
        // Null until a round has asked for a wake-up.
        private @Nullable ChangeFilter filter;
        private EventLoop.@Nullable Timer timer;
        private int rounds;
        private boolean polls;
        // Since the last round began.
        private boolean woken;
        // Answers with the page of the last round. Set only in a pause that a wake-up ends.
        private @Nullable Runnable endOfSleep;

        FeedCall(
                ClientChanges request,
                OwnNode own,
                Duration timeout,
                Cancellation cancellation,
                Consumer<Result<ChangesAnswer>> done)
                throws RefusedException {
            this.request = request;
            this.own = own;
            this.cancellation = cancellation;
            this.done = done;
            this.filters = Bytes.utf8(request.bucket() + " " + request.first() + request.last())
                    .concat(request.prefix());
            this.cursor = tokens.open(filters, request.cursor());
            if (cursor == null && !request.cursor().isEmpty()) {
                throw ClientGate.invalid(
                        "cursor",
                        "it is damaged, or belongs to another cluster, bucket, prefix or range of hashes; repeat the fields of the first call, or begin again");
            }
            long nowNanos = node.clock().nanos();
            Duration half = timeout.dividedBy(2);
            this.deadlineNanos = nowNanos + timeout.toNanos();
            this.halfTimeNanos = nowNanos + half.toNanos();
            this.waitEndNanos = nowNanos
                    + (cursor == null
                            ? 0
                            : Collections.min(List.of(half, request.longestWait()))
                                    .toNanos());
        }

        void begin() {
            calls++;
            cancellation.onCancel(this::cancelled);
            Duration pause = pause();
            if (pause.isZero()) {
                round(onArrival);
            } else {
                after(pause, () -> round(onArrival));
            }
        }

        private Duration pause() {
            return cursor == null
                    ? Duration.ZERO
                    : FeedPace.pause(
                            cursor,
                            node.table().members().size(),
                            node.clock().wallMillis(),
                            node.timeUntil(waitEndNanos));
        }

        private void after(Duration pause, Runnable next) {
            endPause();
            pausing.add(this);
            timer = node.loop().after(pause, next);
        }

        private void endPause() {
            endOfSleep = null;
            if (pausing.remove(this) && timer != null) {
                timer.cancel();
            }
        }

        /** An entry that was delivered before the last round began has used up an earlier note, and not the one of that round (changes.md X19). */
        void wake(NodeId member, long stamp) {
            if (beforeRound == null || stamp <= beforeRound.positionAt(member).stamp()) {
                return;
            }
            woken = true;
            if (endOfSleep != null) {
                after(pause(), () -> round(onWakeUp));
            }
        }

        /** A call that does not sleep has a round under way or due, and ends with that. */
        private void cancelled() {
            if (endOfSleep != null) {
                endOfSleep.run();
            }
        }

        private void round(Metrics.Counter cause) {
            endPause();
            if (roundsUnderWay < MAX_ROUNDS) {
                roundsUnderWay++;
                beginRound(cause);
            } else {
                dueRounds.add(() -> beginRound(cause));
            }
        }

        private void beginRound(Metrics.Counter cause) {
            try {
                Bucket bucket = checkedBucket();
                ChangeFilter ofRound = new ChangeFilter(
                        bucket.id(), request.prefix(), request.first(), request.last(), request.withLocks());
                boolean asksForWakeUp = node.ring().state().allows(Feature.WAKE_UPS) && mayWait();
                if (asksForWakeUp && filter == null) {
                    filter = ofRound;
                    byFilter.computeIfAbsent(ofRound, none -> new LinkedHashSet<>())
                            .add(this);
                }
                cause.increment();
                rounds++;
                woken = false;
                beforeRound = cursor;
                new ChangeRound(
                                ChangeCoordinator.this,
                                own,
                                ofRound,
                                asksForWakeUp,
                                bucket,
                                cursor,
                                deadlineNanos,
                                result -> roundEnded(result, asksForWakeUp))
                        .begin();
            } catch (RefusedException unusable) {
                endRound();
                failed(unusable.failure());
            }
        }

        private boolean mayWait() {
            return !stopping
                    && !cancellation.isCancelled()
                    && !node.timeUntil(waitEndNanos).isZero();
        }

        private Bucket checkedBucket() throws RefusedException {
            if (!node.time().isKnown()) {
                throw new RefusedException(local.clockGate().failure());
            }
            if (cursor != null && cursor.ring() > node.asOf()) {
                throw new RefusedException(Failure.of(Failure.Kind.NODE_STARTING)
                        .with("node", node.self())
                        .with("cause", "its ring is older than that of the cursor"));
            }
            Bucket bucket = gate.bucket(request.bucket());
            ChangeFeed feed = bucket.feed();
            boolean on = request.withLocks() ? feed.isOn() : feed.isSet();
            if (cursor == null && !on) {
                throw new RefusedException(Failure.of(Failure.Kind.CHANGES_OFF).with("bucket", bucket.name()));
            }
            if (cursor != null && (!on || cursor.sinceRing() != feed.sinceRing())) {
                throw new RefusedException(
                        cursorExpired(
                                "the feed was turned off, its bucket lost keys or was dropped, or the cluster's time went back, after the cursor was made"));
            }
            int nowSeconds = local.nowSeconds();
            // An older cursor may need ended records or copies that are gone (changes.md X9).
            if (cursor != null && cursor.horizonSeconds() < feed.oldestHorizonAt(nowSeconds)) {
                throw new RefusedException(cursorExpired("its last complete page was "
                        + (nowSeconds - cursor.horizonSeconds()) + " s ago, and the feed reaches back "
                        + (nowSeconds - feed.oldestHorizonAt(nowSeconds)) + " s"));
            }
            return bucket;
        }

        private void roundEnded(Result<ChangeRound.RoundPage> result, boolean askedForWakeUp) {
            endRound();
            if (result instanceof Result.Failed<ChangeRound.RoundPage> failed) {
                failed(failed.failure());
                return;
            }
            ChangeRound.RoundPage page = ((Result.Answered<ChangeRound.RoundPage>) result).answer();
            // A page is also incomplete while a ring spreads or a log is new, which no wake-up would end.
            boolean maySleep = page.willBeWoken()
                    && page.caughtUp()
                    && (page.complete() || !page.missing().isEmpty());
            polls = askedForWakeUp ? !maySleep : polls || !node.ring().state().allows(Feature.WAKE_UPS);
            ChangeCursor next = polls || !page.caughtUp()
                    ? page.cursor()
                    : FeedPace.withSavedRounds(
                            cursor == null ? 0 : cursor.caughtUpMillis(),
                            page.cursor(),
                            rounds == 1 && page.keys().isEmpty());
            cursor = next;
            if (!page.keys().isEmpty() || !mayWait()) {
                answer(page, next);
            } else if (!maySleep || woken) {
                after(pause(), () -> round(maySleep ? onWakeUp : polled));
            } else {
                sleep(() -> answer(page, next));
            }
        }

        /** A call that nobody wakes ends with the page of its last round. */
        private void sleep(Runnable atEndOfWait) {
            Duration left = node.timeUntil(waitEndNanos);
            if (left.compareTo(MAX_SLEEP) <= 0) {
                after(left, atEndOfWait);
            } else {
                after(MAX_SLEEP, () -> round(polled));
            }
            endOfSleep = atEndOfWait;
        }

        private void answer(ChangeRound.RoundPage page, ChangeCursor next) {
            pages.increment();
            events.add(page.keys().size());
            finish(Result.of(new ChangesAnswer(
                    page.keys(), tokens.seal(filters, next), page.complete(), page.caughtUp(), page.missing())));
        }

        private void failed(Failure failure) {
            boolean mayPass =
                    failure.kind() == Failure.Kind.QUORUM_NOT_MET || failure.kind() == Failure.Kind.NODE_STARTING;
            if (mayPass
                    && !stopping
                    && !cancellation.isCancelled()
                    && retries++ < MAX_RETRIES
                    && node.timeUntil(halfTimeNanos).compareTo(FeedPace.INTERVAL) > 0) {
                after(FeedPace.INTERVAL, () -> round(polled));
                return;
            }
            if (failure.kind() == Failure.Kind.CURSOR_EXPIRED) {
                expired.increment();
            }
            finish(Result.failed(failure));
        }

        private void finish(Result<ChangesAnswer> result) {
            endPause();
            if (filter != null) {
                byFilter.computeIfPresent(filter, (same, others) -> {
                    others.remove(this);
                    return others.isEmpty() ? null : others;
                });
            }
            calls--;
            done.accept(result);
        }
    }
}
