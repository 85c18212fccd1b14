package dev.quorate.core.coordination.feed;

import dev.quorate.core.coordination.linearizable.RegisterCoordinator;
import dev.quorate.core.coordination.quorum.QuorumSizes;
import dev.quorate.core.coordination.request.ClientGate;
import dev.quorate.core.coordination.request.ClientGate.RefusedException;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.operation.ClientChanges;
import dev.quorate.core.operation.ClientChanges.ChangesAnswer;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Result;
import dev.quorate.core.peer.OwnNode;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.ChangeFeed;
import dev.quorate.core.runtime.Capacity;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.version.ChangeCursor;
import dev.quorate.core.version.CursorToken;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Answers the calls of a change feed: checks the cursor, and repeats a {@link ChangeRound} until one has news or the wait is over. Confined to the event loop. */
public final class ChangeCoordinator {
    /** Between two rounds that reach the end of the logs. A write that is on its way during a round is listed by the next one too, so closer rounds would repeat many keys. */
    private static final Duration POLL = Duration.ofMillis(100);

    /** A round asks every member, so an idle feed waits this long for each of them, and costs about as much in a cluster of any size. */
    private static final Duration IDLE_POLL_PER_MEMBER = Duration.ofMillis(10);

    private static final Duration MAX_IDLE_POLL = Duration.ofSeconds(1);

    private static final int MAX_CALLS = 256;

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
    // The calls that wait for their next round; at most MAX_CALLS.
    private final Set<FeedCall> pausing = new LinkedHashSet<>();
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
    }

    /** {@code done} is called exactly once, at the latest when {@code timeout} has passed. */
    public void read(ClientChanges request, OwnNode own, Duration timeout, Consumer<Result<ChangesAnswer>> done) {
        if (calls >= MAX_CALLS) {
            refused.increment();
            done.accept(Result.failed(Failure.of(Failure.Kind.OVERLOADED)
                    .with("node", node.self())
                    .with("cause", MAX_CALLS + " calls of change feeds are under way")));
            return;
        }
        try {
            ClientGate.checkFilters(request.prefix(), request.first(), request.last());
            new FeedCall(request, own, timeout, done).begin();
        } catch (RefusedException invalid) {
            done.accept(Result.failed(invalid.failure()));
        }
    }

    /** The node is about to stop, so calls make their next round now, and end after it. */
    public void stopWaiting() {
        stopping = true;
        List.copyOf(pausing).forEach(FeedCall::endPause);
    }

    /** The interval is at most half of the idle time, so that a short gap between two changes does not hold up a busy consumer. */
    private Duration intervalAfter(int idleMillis) {
        Duration forMembers =
                IDLE_POLL_PER_MEMBER.multipliedBy(node.table().members().size());
        Duration idle = Collections.min(List.of(Duration.ofMillis(idleMillis / 2), forMembers, MAX_IDLE_POLL));
        return Collections.max(List.of(POLL, idle));
    }

    static Failure cursorExpired(String cause) {
        return Failure.of(Failure.Kind.CURSOR_EXPIRED).with("cause", cause);
    }

    private final class FeedCall {
        private final ClientChanges request;
        private final OwnNode own;
        private final Consumer<Result<ChangesAnswer>> done;
        private final Bytes filters;
        private final long deadlineNanos;
        private final long halfTimeNanos;
        private final long waitEndNanos;
        private int retries;
        // Null in a first call.
        private @Nullable ChangeCursor cursor;

        FeedCall(ClientChanges request, OwnNode own, Duration timeout, Consumer<Result<ChangesAnswer>> done)
                throws RefusedException {
            this.request = request;
            this.own = own;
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
            Duration pause = pause();
            if (pause.isZero()) {
                round();
            } else {
                roundAfter(pause);
            }
        }

        /** What is left of the interval since the cursor's last round, and no more than is left of the call's wait. */
        private Duration pause() {
            if (cursor == null) {
                return Duration.ZERO;
            }
            Duration interval = intervalAfter(cursor.idleMillis());
            Duration rest = interval.minusMillis(node.clock().wallMillis() - cursor.caughtUpMillis());
            if (rest.isNegative()) {
                return Duration.ZERO;
            }
            Duration due = Collections.min(List.of(rest, interval));
            Duration left = node.timeUntil(waitEndNanos);
            // The end of the wait has a round anyway, which also serves for an idle one that is due just before it.
            Duration slack = interval.minus(POLL).dividedBy(10);
            return due.plus(slack).compareTo(left) >= 0 ? left : due;
        }

        private void roundAfter(Duration pause) {
            pausing.add(this);
            node.loop().after(pause, this::endPause);
        }

        void endPause() {
            if (pausing.remove(this)) {
                round();
            }
        }

        private void round() {
            try {
                new ChangeRound(
                                ChangeCoordinator.this,
                                own,
                                request,
                                checkedBucket(),
                                cursor,
                                deadlineNanos,
                                this::roundEnded)
                        .begin();
            } catch (RefusedException unusable) {
                failed(unusable.failure());
            }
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

        private void roundEnded(Result<ChangeRound.RoundPage> result) {
            if (result instanceof Result.Failed<ChangeRound.RoundPage> failed) {
                failed(failed.failure());
                return;
            }
            ChangeRound.RoundPage page = ((Result.Answered<ChangeRound.RoundPage>) result).answer();
            cursor = page.cursor();
            if (page.keys().isEmpty()
                    && !stopping
                    && !node.timeUntil(waitEndNanos).isZero()) {
                roundAfter(pause());
                return;
            }
            pages.increment();
            events.add(page.keys().size());
            finish(Result.of(new ChangesAnswer(
                    page.keys(),
                    tokens.seal(filters, page.cursor()),
                    page.complete(),
                    page.caughtUp(),
                    page.missing())));
        }

        private void failed(Failure failure) {
            boolean mayPass =
                    failure.kind() == Failure.Kind.QUORUM_NOT_MET || failure.kind() == Failure.Kind.NODE_STARTING;
            if (mayPass
                    && !stopping
                    && retries++ < MAX_RETRIES
                    && node.timeUntil(halfTimeNanos).compareTo(POLL) > 0) {
                roundAfter(POLL);
                return;
            }
            if (failure.kind() == Failure.Kind.CURSOR_EXPIRED) {
                expired.increment();
            }
            finish(Result.failed(failure));
        }

        private void finish(Result<ChangesAnswer> result) {
            calls--;
            done.accept(result);
        }
    }
}
