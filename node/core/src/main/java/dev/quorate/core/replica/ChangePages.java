package dev.quorate.core.replica;

import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.Loops;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.peer.ListedChange;
import dev.quorate.core.peer.OwnNode;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.ring.ChangeFeed;
import dev.quorate.core.runtime.BackgroundActivity;
import dev.quorate.core.runtime.BackgroundThrottle;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.runtime.RateRange;
import dev.quorate.core.runtime.Watched;
import dev.quorate.core.storage.ChangeTable.LogEntry;
import dev.quorate.core.storage.Lookup;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.version.ChangeCursor.LogPosition;
import dev.quorate.core.version.StoredRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

/** Reads one shard's part of a page of the change log, with the present records of its keys. Confined to the event loop. */
public final class ChangePages {
    /** For all consumers together. It is above what a loop can write, so a consumer catches up. */
    private static final RateRange RECORDS_PER_SECOND = RateRange.atLeast(100_000);

    /** Of the table, for a page whose filters let few entries pass. */
    private static final int MAX_SCANS = 16;

    private static final int READS_AT_ONCE = 16;

    /** After so many, the requests of other clients get their turn. */
    private static final int READS_OF_A_STEP = 16 * READS_AT_ONCE;

    /**
     * Where a log ends, when a page begins.
     *
     * @param willWake whether the next matching entry causes a wake-up
     */
    public record LogEnd(long logId, long stamp, boolean willWake) {}

    private final LocalReplica local;
    private final NodeContext node;
    private final ChangeLog log;
    private final BackgroundThrottle throttle;
    private final WakeUps wakeUps;
    private final Metrics.Counter damaged;

    public ChangePages(LocalReplica local, BackgroundThrottle throttle, OwnNode own) {
        this.local = local;
        this.node = local.node();
        this.log = local.changes();
        this.throttle = throttle;
        this.wakeUps = new WakeUps(node, own);
        log.onEntry(wakeUps::logged);
        this.damaged = node.metrics().counter("changes_damaged_total", "Pages of the change log with a damaged entry");
        throttle.limit(BackgroundActivity.CHANGES, RECORDS_PER_SECOND, RateRange.UNLIMITED);
    }

    /** This loop's time. Only the first loop has the id of the log, which it draws for the first reader. The note is made in the same task, so each entry is in the page or meets the note (X18). */
    public LogEnd end(NodeId from, PeerRequest.ChangePage request) {
        if (local.range().loop() == Loops.FIRST && log.table().logId() == 0 && log.hasFeeds() && mayWrite()) {
            log.drawId();
        }
        return new LogEnd(
                log.table().logId(),
                local.hybridClock().last(),
                request.asksForWakeUp() && wakeUps.note(from, request.filter()));
    }

    private boolean mayWrite() {
        return node.storage().refusal(Storage.WriteKind.REPLICA_MERGE) == null;
    }

    /** @param end of the node's log; {@code answer} is called exactly once */
    public void read(PeerRequest.ChangePage request, LogEnd end, Consumer<PeerReply> answer) {
        if (end.logId() == 0 || !hasFeed(request) || !mayWrite() || !log.servesUpTo(end.stamp())) {
            answer.accept(PeerReply.Refused.NOT_READY);
            return;
        }
        log.closeAt(end.stamp());
        new PageReading(request, end, answer).scan(MAX_SCANS);
    }

    private boolean hasFeed(PeerRequest.ChangePage request) {
        ChangeFeed feed = local.keyspace().feedOf(request.filter().bucketId());
        return feed.isOn() && feed.sinceRing() == request.sinceRing();
    }

    private final class PageReading {
        private final PeerRequest.ChangePage request;
        private final LogEnd end;
        private final Consumer<PeerReply> answer;
        private final long ring = node.asOf();
        private final int deliveredBeforeSeconds;
        private final long start;
        private final int maxKeys;
        private final List<LogEntry> entries = new ArrayList<>();
        private final List<ListedChange> changes = new ArrayList<>();
        private long coveredTo;
        private long bytes;

        PageReading(PeerRequest.ChangePage request, LogEnd end, Consumer<PeerReply> answer) {
            this.request = request;
            this.end = end;
            this.answer = answer;
            // The horizon comes from another node's clock, which may differ by the margin (changes.md X6).
            this.deliveredBeforeSeconds =
                    request.horizonSeconds() - local.lifetimes().marginSeconds();
            LogPosition position = request.position();
            // A position means nothing in another log, such as that of a new disk (changes.md X3).
            boolean known = position.equals(PeerRequest.ChangePage.AT_END) || position.logId() == end.logId();
            this.start = known ? position.stamp() : Lifetimes.hybridTimeOf(deliveredBeforeSeconds) - 1;
            this.coveredTo = start;
            this.maxKeys = Math.max(1, local.range().share(request.maxKeys()));
        }

        void scan(int scansLeft) {
            Watched.whenComplete(
                    log.table().page(request.filter().bucketId(), coveredTo, end.stamp()),
                    node.loop(),
                    (page, failure) -> {
                        if (page == null || !hasFeed(request) || !log.servesUpTo(end.stamp())) {
                            answer.accept(PeerReply.Refused.NOT_READY);
                        } else if (!page.damaged().isEmpty()
                                || start
                                        < log.table().trimmedTo(request.filter().bucketId())) {
                            damaged.add(page.damaged().isEmpty() ? 0 : 1);
                            answer.accept(new PeerReply.Refused(PeerReply.Refusal.EXPIRED));
                        } else {
                            page.entries().stream().filter(this::matches).forEach(entries::add);
                            coveredTo = page.coveredTo();
                            if (coveredTo < end.stamp() && entries.size() < maxKeys && scansLeft > 1) {
                                throttle.after(BackgroundActivity.CHANGES, 0, 0, () -> scan(scansLeft - 1));
                            } else {
                                readRecords();
                            }
                        }
                    });
        }

        private boolean matches(LogEntry entry) {
            boolean isOldCopy =
                    !entry.isLock() && entry.copiedSeconds() != 0 && entry.copiedSeconds() < deliveredBeforeSeconds;
            return !isOldCopy && request.filter().matches(entry.key(), entry.hash(), entry.isLock());
        }

        private void readRecords() {
            int first = changes.size();
            int endExclusive = Math.min(first + READS_AT_ONCE, Math.min(entries.size(), maxKeys));
            if (first == endExclusive || bytes >= (long) maxKeys * PeerRequest.ChangePage.BYTES_PER_KEY) {
                answerWhenDurable();
                return;
            }
            for (LogEntry entry : entries.subList(first, endExclusive)) {
                readRecord(entry, change -> {
                    changes.add(change);
                    bytes += change.bytes();
                    if (changes.size() < endExclusive) {
                        return;
                    }
                    if (endExclusive % READS_OF_A_STEP == 0) {
                        throttle.after(BackgroundActivity.CHANGES, READS_OF_A_STEP, 0, this::readRecords);
                    } else {
                        readRecords();
                    }
                });
            }
        }

        private void readRecord(LogEntry entry, Consumer<ListedChange> then) {
            ListedChange keyOnly = new ListedChange(entry.stamp(), entry.key(), null, false);
            if (local.keyspace().typeOf(entry.key()) == BucketType.LINEARIZABLE) {
                then.accept(keyOnly);
                return;
            }
            boolean servedBefore = servesReads(entry);
            local.records()
                    .read(
                            entry.key(),
                            entry.hash(),
                            lookup -> then.accept(
                                    lookup instanceof Lookup.Found found && maySpread(found.record(), entry.hash())
                                            ? new ListedChange(
                                                    entry.stamp(),
                                                    entry.key(),
                                                    found.record().object(),
                                                    servedBefore && servesReads(entry))
                                            : keyOnly));
        }

        /** The coordinator repairs with what it gets, and what waits for a purge must not spread (rules.md A10). */
        private boolean maySpread(StoredRecord record, KeyHash hash) {
            return (!record.hints().isEmpty() || local.ownership().mayHold(node.self(), record.key(), hash))
                    && !local.lifetimes().isWithheld(record.key(), record.object());
        }

        private boolean servesReads(LogEntry entry) {
            return local.ownership().owners(entry.key(), entry.hash()).contains(node.self())
                    && !local.recovering().mayLack(entry.hash())
                    && local.moving().proxyOf(local.ownership().slot(entry.hash())) == null;
        }

        private void answerWhenDurable() {
            long last = changes.size() < entries.size()
                    ? entries.get(changes.size()).stamp() - 1
                    : coveredTo;
            changes.sort(Comparator.comparingLong(ListedChange::stamp));
            PeerReply page = new PeerReply.ChangesListed(
                    List.copyOf(changes),
                    new LogPosition(end.logId(), last),
                    last == end.stamp(),
                    ring == node.asOf() ? ring : 0,
                    log.nowSeconds(),
                    end.willWake());
            // The page waits until its entries, its records and the clock's mark are durable (changes.md X2).
            Watched.whenComplete(
                    node.storage().barrier(),
                    node.loop(),
                    (durable, failure) -> answer.accept(failure == null ? page : PeerReply.Refused.NOT_READY));
        }
    }
}
