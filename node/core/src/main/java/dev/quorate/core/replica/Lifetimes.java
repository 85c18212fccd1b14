package dev.quorate.core.replica;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Decimal;
import dev.quorate.core.model.Key;
import dev.quorate.core.node.LifecycleConfig;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.operation.WriteCommand;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.ring.ChangeFeed;
import dev.quorate.core.runtime.HybridClock;
import dev.quorate.core.storage.DueTable;
import dev.quorate.core.version.CounterRules;
import dev.quorate.core.version.CounterState;
import dev.quorate.core.version.RegisterState;
import dev.quorate.core.version.SetRules;
import dev.quorate.core.version.Sibling;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.core.version.VersionRules;
import dev.quorate.core.version.VersionedObject;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * When values expire and records end. The cluster's time decides: the hybrid clock may be a minute ahead of it, and would end everything early.
 * Passing an expiry changes no record. Confined to the event loop.
 */
public final class Lifetimes {
    private final NodeContext node;
    private final Keyspace keyspace;
    private final LifecycleConfig config;
    private final VersionRules versions;
    // No share has this number.
    private int foldingCluster = -1;

    Lifetimes(NodeContext node, Keyspace keyspace, LifecycleConfig config, VersionRules versions) {
        this.node = node;
        this.keyspace = keyspace;
        this.config = config;
        this.versions = versions;
    }

    /** From now on, counters with many shares of that cluster are due. Call it before the first write. */
    public void foldSharesOf(int ownCluster) {
        foldingCluster = ownCluster;
    }

    public LifecycleConfig config() {
        return config;
    }

    /** Seconds since 2020, as contexts store them, limited to their range even if the wall clock is wrong. */
    public int nowSeconds() {
        return secondsOf(nowMillis());
    }

    /** Unix time, by which linearizable values expire. */
    public long nowMillis() {
        return node.clock().wallMillis();
    }

    private static int secondsOf(long unixMillis) {
        return (int) Math.max(0, Math.min(unixMillis / 1000 - Sibling.EPOCH_SECONDS, Sibling.NO_EXPIRY - 1));
    }

    /** The hybrid time of a sibling, in seconds since 2020. */
    public static int writtenSeconds(Sibling sibling) {
        return secondsOfHybridTime(sibling.hybridTime());
    }

    /** Since 2020. */
    public static int secondsOfHybridTime(long hybridTime) {
        return secondsOf(HybridClock.millisOf(hybridTime));
    }

    /** Rounded up, so that no value expires early. */
    public int expiryAfter(int seconds) {
        return (int) Math.min(nowSeconds() + 1L + seconds, Sibling.NO_EXPIRY - 1);
    }

    /** The expiry of a value that is written now; 0 if it has none. A fixed one ends with the bucket's longest life too, on which forgetting relies. */
    public int expiryOf(WriteCommand command) {
        if (command.expirySeconds() == 0) {
            return command.expireAfterSeconds() == 0 ? 0 : expiryAfter(command.expireAfterSeconds());
        }
        Bucket bucket = keyspace.bucketOf(command.key());
        int longest = bucket == null ? 0 : bucket.longestLifeSeconds();
        return Math.min(command.expirySeconds(), expiryAfter(longest == 0 ? Bucket.MAX_LIFE_SECONDS : longest));
    }

    /** The values that have not expired, ascending by dot, in a list of the caller's own. */
    public List<Sibling> shown(VersionedObject object) {
        List<Sibling> values = object.values();
        for (int i = values.size() - 1; i >= 0; i--) {
            // Most values do not expire, and need no look at the clock.
            if (values.get(i).expires()
                    && !RegisterState.isChosenValue(values.get(i))
                    && !isShown(values.get(i), nowSeconds())) {
                values.remove(i);
            }
        }
        return values;
    }

    /** Whether clients see a sibling (rules.md E1). */
    private static boolean isShown(Sibling sibling, int nowSeconds) {
        return sibling.isValue() && sibling.expirySeconds() > nowSeconds;
    }

    /** The same as clients get them: a counter as a decimal number, and each item of a set once. */
    public List<Sibling> shown(Key key, VersionedObject object) {
        List<Sibling> values = shown(readable(object));
        return values.size() > 1 && keyspace.typeOf(key) == BucketType.SET ? SetRules.distinct(values) : values;
    }

    /** A counter as a decimal value with the second of its last write, or as a tombstone; any other object itself. Never store it. */
    public VersionedObject readable(VersionedObject object) {
        CounterState counter = object.counter();
        if (counter == null) {
            return object;
        }
        Sibling stored = object.siblings().get(0);
        long time = HybridClock.ofMillis(1000 * (Sibling.EPOCH_SECONDS + object.secondsOf(stored)));
        Sibling readable = object.isDeleted()
                ? new Sibling(stored.dot(), time, Sibling.Content.TOMBSTONE, Bytes.EMPTY)
                : new Sibling(
                        stored.dot(),
                        time,
                        Sibling.Content.VALUE,
                        Decimal.text(counter.at(nowSeconds()).exactValue()),
                        stored.expirySeconds());
        return VersionedObject.of(object.context(), List.of(readable));
    }

    /** A merged record without the expired shares of a counter; {@code held} itself if the merge then changes nothing (rules.md N5). */
    public StoredRecord toStore(@Nullable StoredRecord held, StoredRecord merged) {
        if (merged.object().counter() == null) {
            return merged;
        }
        StoredRecord living =
                versions.counters().toStore(held, merged, node.self().number(), droppableSeconds(merged));
        return held != null && living.object().equals(held.object()) ? held : living;
    }

    /** The second up to which expired items and shares leave the record. An unconfirmed clock drops none, unless they would fill a counter (clocks.md Z2). */
    public int droppableSeconds(@Nullable StoredRecord record) {
        if (node.time().isAgreed()) {
            return nowSeconds();
        }
        CounterState counter = record == null ? null : record.object().counter();
        return counter != null && counter.added().shares().size() >= CounterRules.MAX_SHARES / 2 ? nowSeconds() : 0;
    }

    /** Whether a full disk takes the object as a delete. A set has a tombstone from a removal until its next add. */
    public boolean isDeletion(Key key, VersionedObject object) {
        return object.isDeleted()
                || object.siblingCount() > 1
                        && keyspace.typeOf(key) == BucketType.SET
                        && object.values().size() < object.siblingCount();
    }

    /** When the last value expires; for a latest value or the base of a counter, not before the time of the write. */
    public int endSeconds(VersionedObject object) {
        Sibling latest = object.orderedByTime();
        return latest == null
                ? object.endSeconds()
                : versions.latest().endSeconds(object.endSeconds(), writtenSeconds(latest));
    }

    /** Whether {@link #endSeconds} has passed. */
    public boolean hasEnded(VersionedObject object) {
        return endSeconds(object) <= nowSeconds();
    }

    /** Whether it has a value that will expire. */
    public boolean isTouchable(VersionedObject object) {
        return object.siblings().stream().anyMatch(Sibling::expires);
    }

    /** The object after a touch; null if no value would gain a tenth of that time, so that a session that is read all the time is seldom written. */
    public @Nullable VersionedObject touched(Bucket bucket, VersionedObject object, int seconds) {
        int nowSeconds = nowSeconds();
        int wanted = expiryAfter(seconds);
        UnaryOperator<Sibling> extension = sibling -> {
            if (!sibling.expires() || !isShown(sibling, nowSeconds)) {
                return sibling;
            }
            // Each of the two may be later than the write, and the lower one keeps the expiry within what a later
            // context says.
            int written = Math.min(writtenSeconds(sibling), object.secondsOf(sibling));
            // No touch extends a value beyond the longest life of its bucket (rules.md E4).
            int expiry = bucket.longestLifeSeconds() == 0
                    ? wanted
                    : (int) Math.min(wanted, written + 1L + bucket.longestLifeSeconds());
            long gain = (long) expiry - sibling.expirySeconds();
            return gain > 0 && (10 * gain >= seconds || expiry < wanted) ? sibling.withExpiry(expiry) : sibling;
        };
        // The siblings keep their dots: a new write would survive a concurrent delete (rules.md E3).
        return object.siblings().stream().allMatch(sibling -> extension.apply(sibling) == sibling)
                ? null
                : object.map(extension);
    }

    /** The object as an answer in which every clock, also a slower one, hides the values that have expired here. Never store it. */
    public VersionedObject withExpiredHidden(VersionedObject object) {
        int nowSeconds = nowSeconds();
        return object.map(
                sibling -> sibling.expires() && !isShown(sibling, nowSeconds) ? sibling.withExpiry(1) : sibling);
    }

    /** Whether this node may remove the object without asking any other: its bucket was dropped, or all that it superseded has expired everywhere. */
    public boolean isForgettable(Key key, VersionedObject object) {
        Bucket bucket = keyspace.bucketOf(key);
        if (bucket == null) {
            return keyspace.isDropped(key);
        }
        long pastEnds = pastEndsSeconds(bucket, object);
        return pastEnds != Sibling.NO_EXPIRY
                && node.time().isAgreed()
                && hasEnded(object)
                && nowSeconds() > pastEnds + config.grace().toSeconds() + endedKeptSeconds(bucket.feed());
    }

    /**
     * When all that an object has ever superseded has expired, on every disk; {@link Sibling#NO_EXPIRY} if its bucket does not guarantee that
     * (rules.md G11). The context counts, since a clock that was ahead may have written what a right one replaced (E5).
     */
    private static long pastEndsSeconds(Bucket bucket, VersionedObject object) {
        return bucket.longestLifeSeconds() == 0
                ? Sibling.NO_EXPIRY
                : object.context().latestSeconds() + 1L + bucket.longestLifeSeconds();
    }

    /** The object as an answer in which every clock hides the values and shares that have expired by that second. Never store it. */
    public static VersionedObject shownAt(VersionedObject object, int seconds) {
        CounterState counter = object.counter();
        if (counter != null) {
            return counter.at(seconds).toObject(object.context().latestSeconds());
        }
        return object.siblings().stream().anyMatch(sibling -> sibling.expirySeconds() <= seconds)
                ? object.map(sibling -> sibling.expirySeconds() <= seconds ? sibling.withExpiry(1) : sibling)
                : object;
    }

    /** Twice the tolerated difference between clocks. */
    public int marginSeconds() {
        return (int) config.grace().toSeconds();
    }

    /** For how long the entries of a feed stay (changes.md X9). */
    public long keptSeconds(ChangeFeed feed) {
        return feed.reachSeconds() + 2L * marginSeconds();
    }

    private long endedKeptSeconds(ChangeFeed feed) {
        return feed.isOn() ? keptSeconds(feed) : 0;
    }

    /** Whether an ended record has to stay, so that a transfer can pass its end on to the readers of a feed (changes.md X8). */
    public boolean isKeptForFeed(StoredRecord record) {
        long kept = endedKeptSeconds(keyspace.feedOf(record.key().bucketId()));
        return kept != 0 && nowSeconds() < lastEventSeconds(record) + kept;
    }

    /** The last change or the expiry. The hybrid time of the write does not count, since a restart puts it ahead. */
    private static int lastEventSeconds(StoredRecord record) {
        return Math.max(record.changedSeconds(), record.object().endSeconds());
    }

    /** The first hybrid time of a second since 2020. */
    public static long hybridTimeOf(long seconds) {
        return HybridClock.ofMillis(1000 * (Sibling.EPOCH_SECONDS + seconds));
    }

    /** Whether the object is neither sent, asked for, stored nor read any more. The others would give it back for as long as one has it (rules.md E7). */
    public boolean isWithheld(Key key, VersionedObject object) {
        return isForgettable(key, object);
    }

    /** The epoch below which this cluster should fold its shares of a counter; 0 if the record needs no folding. */
    public long wantedCut(StoredRecord record) {
        return record.object().counter() == null
                ? 0
                : versions.counters()
                        .wantedCut(
                                record.object(),
                                keyspace.shareGroupOf(record.key(), foldingCluster),
                                config.unfoldedShares());
    }

    /** When the record ends; in a bucket with a longest life, when its past does too. Not before now: a tombstone ends when it is stored. A counter that needs folding is due at once, and so is
     * what a transaction has yet to settle. */
    public int dueSeconds(StoredRecord record) {
        if (wantedCut(record) != 0 || isUnsettled(record)) {
            return nowSeconds();
        }
        int end = endSeconds(record.object());
        if (end == Sibling.NO_EXPIRY) {
            return DueTable.NEVER;
        }
        long due = keptUntilSeconds(record);
        // An unconfirmed clock could put the reminder off for years.
        return (int) Math.min(Math.max(due, node.time().isAgreed() ? nowSeconds() : 1), DueTable.NEVER - 1);
    }

    /** Whether it is a locked key, or the record of a commit that is not finished. Neither ends by itself (transactions.md M7). */
    public boolean isUnsettled(StoredRecord record) {
        return keyspace.isTransactionRecord(record.key())
                ? record.object().endSeconds() == Sibling.NO_EXPIRY
                : RegisterState.isLocked(record.object());
    }

    /** The end of a record, or the later second until which its bucket's longest life and change feed need it. */
    public long keptUntilSeconds(StoredRecord record) {
        Bucket bucket = keyspace.bucketOf(record.key());
        // With a longest life, nodes forget by the time of the write. A repair just before that must not keep a copy
        // for another retention.
        long since = bucket == null || bucket.longestLifeSeconds() == 0
                ? lastEventSeconds(record)
                : Math.max(
                        pastEndsSeconds(bucket, record.object()),
                        record.object().endSeconds());
        long kept = bucket == null ? 0 : endedKeptSeconds(bucket.feed());
        return Math.max(endSeconds(record.object()), since + kept);
    }
}
