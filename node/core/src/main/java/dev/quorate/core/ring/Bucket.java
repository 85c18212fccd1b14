package dev.quorate.core.ring;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Check;
import dev.quorate.core.model.Mode;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;
import java.util.stream.Stream;

/**
 * A bucket and its defaults.
 *
 * @param id part of the hashed data, so it never changes
 * @param n replicas; at most the width of the slot table
 * @param r default read quorum
 * @param w default write quorum
 * @param readMode whether fallbacks count towards R unless a request says otherwise
 * @param writeMode whether fallbacks count towards W unless a request says otherwise
 * @param readRepair whether a read waits for the repair of stale replicas
 * @param dictionary for the compression of values, which cannot be read without it; empty if the bucket does not
 *     compress
 * @param expireAfterSeconds for puts that name no expiry; 0 for none
 * @param longestLifeSeconds within which every value expires, so that nodes can forget alone; 0 for none. It never changes
 * @param type it never changes
 * @param firstVersion in a linearizable bucket, all versions are higher; 0 in the others
 * @param shareGroup in a counter bucket, the number under which this cluster adds and folds shares; 0 stands for the cluster's number
 * @param local whether its keys stay in this cluster, whatever the linked ones have
 * @param separator one byte that ends the partition key of each key; empty for none. It decides the hashes of the keys, so it never changes
 */
public record Bucket(
        String name,
        int id,
        int n,
        int r,
        int w,
        BlindWrites blindWrites,
        Mode readMode,
        Mode writeMode,
        Repair readRepair,
        Bytes dictionary,
        int expireAfterSeconds,
        int longestLifeSeconds,
        BucketType type,
        long firstVersion,
        int shareGroup,
        boolean local,
        ChangeFeed feed,
        Bytes separator,
        BucketIndexes indexes) {
    /** The effect of a write without a context on the values that the key has. */
    public enum BlindWrites {
        /** Replaces them, so that {@code put a; put b; get} gives b. */
        OVERWRITE_SEEN,
        /** Becomes their sibling. */
        SIBLING,
        /** Is refused, unless its condition is that the key is absent. */
        REJECT
    }

    /** When a read that finds a stale replica answers. */
    public enum Repair {
        /** At once; the replica is repaired afterwards. */
        ASYNC,
        /** When R replicas hold what the answer shows: what one read showed, the next one shows too. */
        BLOCKING
    }

    public static final String DEFAULT_NAME = "default";

    /** Ten years: expiries are stored as seconds since 2020, in 31 bits. */
    public static final int MAX_LIFE_SECONDS = 3650 * 86_400;

    /** Leaves room for the versions of a million changes of the ring. */
    public static final long MAX_FIRST_VERSION = Long.MAX_VALUE - (1L << 52);

    // Above all numbers of clusters, and within four bytes of a share.
    private static final int FIRST_SHARE_GROUP = 1 << 20;
    private static final int SHARE_GROUPS = (1 << 28) - FIRST_SHARE_GROUP;

    /** Of the type siblings. */
    public Bucket(
            String name,
            int id,
            int n,
            int r,
            int w,
            BlindWrites blindWrites,
            Mode readMode,
            Mode writeMode,
            Repair readRepair,
            Bytes dictionary,
            int expireAfterSeconds,
            int longestLifeSeconds) {
        this(
                name,
                id,
                n,
                r,
                w,
                blindWrites,
                readMode,
                writeMode,
                readRepair,
                dictionary,
                expireAfterSeconds,
                longestLifeSeconds,
                BucketType.SIBLINGS,
                0,
                0,
                false,
                ChangeFeed.OFF,
                Bytes.EMPTY,
                BucketIndexes.NONE);
    }

    /** Without expiry, as in the configuration. */
    public Bucket(
            String name,
            int id,
            int n,
            int r,
            int w,
            BlindWrites blindWrites,
            Mode readMode,
            Mode writeMode,
            Repair readRepair,
            Bytes dictionary) {
        this(name, id, n, r, w, blindWrites, readMode, writeMode, readRepair, dictionary, 0, 0);
    }

    /**
     * With sloppy writes and strict reads: writes work while any W nodes are reachable, and a read never misses an
     * earlier strict write.
     */
    public Bucket(String name, int id, int n, int r, int w, BlindWrites blindWrites) {
        this(name, id, n, r, w, blindWrites, Mode.STRICT, Mode.SLOPPY, Repair.ASYNC, Bytes.EMPTY);
    }

    public Bucket {
        Check.argument(Names.isValid(name), "bucket name '%s' is not 1 to 64 of A-Z a-z 0-9 . _ -", name);
        Check.argument(id >= 1, "bucket '%s': id %d is below 1", name, id);
        Check.argument(n >= 1 && n <= 16, "bucket '%s': n %d is not 1 to 16", name, n);
        Check.argument(r >= 1 && r <= n, "bucket '%s': r %d is not 1 to n %d", name, r, n);
        Check.argument(w >= 1 && w <= n, "bucket '%s': w %d is not 1 to n %d", name, w, n);
        Check.argument(
                longestLifeSeconds >= 0 && longestLifeSeconds <= MAX_LIFE_SECONDS,
                "bucket '%s': a maximum TTL of %d s is not within 3650 days",
                name,
                longestLifeSeconds);
        int limit = longestLifeSeconds == 0 ? MAX_LIFE_SECONDS : longestLifeSeconds;
        Check.argument(
                expireAfterSeconds >= 0 && expireAfterSeconds <= limit,
                "bucket '%s': an expiry after %d s is not within the maximum TTL, %d s",
                name,
                expireAfterSeconds,
                limit);
        Check.argument(
                type == BucketType.SIBLINGS || blindWrites == BlindWrites.OVERWRITE_SEEN,
                "bucket '%s': a policy for blind writes needs the type siblings, not %s",
                name,
                type.text());
        Check.argument(
                type.mayCompress() || dictionary.isEmpty(),
                "bucket '%s': the type %s is never compressed, so it takes no dictionary",
                name,
                type.text());
        Check.argument(
                !local || !name.equals(DEFAULT_NAME),
                "the bucket '%s' cannot be local, since every cluster has it",
                name);
        Check.argument(
                separator.length() <= 1,
                "bucket '%s': a separator has exactly one byte, not %d; choose an ASCII character such as / or #",
                name,
                separator.length());
        Check.argument(
                separator.isEmpty() || !name.equals(DEFAULT_NAME),
                "the bucket '%s' cannot have a separator, since it takes every key; create a bucket with another name",
                name);
        Check.argument(
                type == BucketType.LINEARIZABLE || indexes.equals(BucketIndexes.NONE),
                "bucket '%s': only the type linearizable has indexes, not %s",
                name,
                type.text());
        long highestFirst = type == BucketType.LINEARIZABLE ? MAX_FIRST_VERSION : 0;
        Check.argument(
                firstVersion >= 0 && firstVersion <= highestFirst,
                "bucket '%s': the first version of the type %s is at most %d, not %s",
                name,
                type.text(),
                highestFirst,
                Long.toUnsignedString(firstVersion));
        if (type == BucketType.LINEARIZABLE) {
            Check.argument(
                    r == n / 2 + 1 && w == r && readMode == Mode.STRICT && writeMode == Mode.STRICT,
                    "bucket '%s': the type linearizable reads and writes strictly, with %d of %d owners; the type latest allows other quorums",
                    name,
                    n / 2 + 1,
                    n);
            Check.argument(
                    longestLifeSeconds == 0,
                    "bucket '%s': the type linearizable has no maximum TTL; give it a default expiry, or use the type latest",
                    name);
        }
    }

    public Bucket withDictionary(Bytes other) {
        return with(copy -> copy.dictionary = other);
    }

    /** With at most so many replicas; if that lowers n, with majorities for r and w. */
    public Bucket within(int replicas) {
        int majority = replicas / 2 + 1;
        return n <= replicas ? this : withQuorums(replicas, majority, majority);
    }

    /** For a cluster with another number of replicas. A bucket that had all replicas of the former cluster gets all of the new one, with majorities. */
    public Bucket fitted(int formerReplicas, int replicas) {
        int majority = replicas / 2 + 1;
        return n == formerReplicas && n < replicas ? withQuorums(replicas, majority, majority) : within(replicas);
    }

    public Bucket withQuorums(int replicas, int reads, int writes) {
        return with(copy -> {
            copy.n = replicas;
            copy.r = reads;
            copy.w = writes;
        });
    }

    public Bucket withType(BucketType other, long first) {
        return with(copy -> {
            copy.type = other;
            copy.firstVersion = first;
        });
    }

    /** A counter bucket gets a group that no former founding of this cluster had, since epochs begin again with each (rules.md N7). */
    public Bucket withNewShareGroup(IntUnaryOperator randomBelow) {
        return type == BucketType.COUNTER
                ? withShareGroup(FIRST_SHARE_GROUP + randomBelow.applyAsInt(SHARE_GROUPS))
                : this;
    }

    public Bucket withShareGroup(int group) {
        return with(copy -> copy.shareGroup = group);
    }

    /** What the names of this cluster's shares have in the place of its number. */
    public int shareGroupIn(int cluster) {
        return shareGroup == 0 ? cluster : shareGroup;
    }

    public Bucket withLocal(boolean staysHere) {
        return with(copy -> copy.local = staysHere);
    }

    public Bucket withFeed(ChangeFeed other) {
        return with(copy -> copy.feed = other);
    }

    public Bucket withSeparator(Bytes other) {
        return with(copy -> copy.separator = other);
    }

    public Bucket withIndexes(BucketIndexes other) {
        return with(copy -> copy.indexes = other);
    }

    /** The internal buckets of its indexes. */
    public Stream<Bucket> entryBuckets() {
        return indexes.all().stream().map(index -> index.entryBucket(this));
    }

    public Bucket withId(int other) {
        return with(copy -> copy.id = other);
    }

    /** Other owners that must know the new row before a dead one's successor may count (rules.md A18). */
    public int fence() {
        return n - Math.min(w, r) + 1;
    }

    /** Whether each key consists of a partition key, the separator and a sort key. */
    public boolean isGrouped() {
        return !separator.isEmpty();
    }

    public boolean compresses() {
        return !dictionary.isEmpty();
    }

    private Bucket with(Consumer<Copy> change) {
        Copy copy = new Copy();
        change.accept(copy);
        return new Bucket(
                copy.name,
                copy.id,
                copy.n,
                copy.r,
                copy.w,
                copy.blindWrites,
                copy.readMode,
                copy.writeMode,
                copy.readRepair,
                copy.dictionary,
                copy.expireAfterSeconds,
                copy.longestLifeSeconds,
                copy.type,
                copy.firstVersion,
                copy.shareGroup,
                copy.local,
                copy.feed,
                copy.separator,
                copy.indexes);
    }

    /** The components of this record, to be changed by name. */
    private final class Copy {
        String name = name();
        int id = id();
        int n = n();
        int r = r();
        int w = w();
        BlindWrites blindWrites = blindWrites();
        Mode readMode = readMode();
        Mode writeMode = writeMode();
        Repair readRepair = readRepair();
        Bytes dictionary = dictionary();
        int expireAfterSeconds = expireAfterSeconds();
        int longestLifeSeconds = longestLifeSeconds();
        BucketType type = type();
        long firstVersion = firstVersion();
        int shareGroup = shareGroup();
        boolean local = local();
        ChangeFeed feed = feed();
        Bytes separator = separator();
        BucketIndexes indexes = indexes();
    }
}
