package dev.quorate.core.version;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Check;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A set of dots, as closed intervals of sequence numbers per actor: all writes that a record or a client has seen. One
 * set has one form: actors ascend, and intervals of one actor neither overlap nor touch, because such ones are united.
 *
 * <p>Each interval has the time at which it was last extended, in seconds since 2020. This serves only to prune the
 * oldest ones first. A united interval takes the latest time of its parts. Every given interval ends up inside exactly
 * one united one, so that time is the maximum over the same parts in any order of unions: union stays commutative,
 * associative and idempotent, times included. Two contexts are {@linkplain #equals equal} if they cover the same dots;
 * times say nothing about causality.
 *
 * <p>Stored as two arrays: the usual context has one to three intervals, and every operation reads one.
 */
public final class CausalContext {
    public static final CausalContext EMPTY = new CausalContext(new Actor[0], new long[0]);

    /** Six varints of at least one byte each: limits what a count in a short message can make us allocate. */
    private static final int SMALLEST_ENTRY = 6;

    /** The numbers of one entry: its first sequence, its last one, and its time. */
    private static final int NUMBERS = 3;

    private final Actor[] actors;
    private final long[] numbers;

    private CausalContext(Actor[] actors, long[] numbers) {
        this.actors = actors;
        this.numbers = numbers;
    }

    public boolean isEmpty() {
        return actors.length == 0;
    }

    /** When the latest of its writes was made, in seconds since 2020 by the clock of its coordinator; 0 if it is empty. */
    public int latestSeconds() {
        int latest = 0;
        for (int i = 0; i < actors.length; i++) {
            latest = Math.max(latest, secondsOf(i));
        }
        return latest;
    }

    /** The number of intervals: the unit in which contexts grow, are pruned and are limited. */
    public int entryCount() {
        return actors.length;
    }

    public boolean covers(Dot dot) {
        return entryCovering(dot) >= 0;
    }

    /** The greatest sequence of the actor that this covers, or -1 if it covers none. */
    public long highest(Actor actor) {
        int last = lastEntryUpTo(actor, Long.MAX_VALUE);
        return last >= 0 && actors[last].compareTo(actor) == 0 ? lastOf(last) : -1;
    }

    /** Everything that one of the two covers. Returns this or the other instance itself if that covers everything. */
    public CausalContext union(CausalContext other) {
        if (includes(other)) {
            return this;
        }
        if (other.includes(this)) {
            return other;
        }
        int here = actors.length;
        int there = other.actors.length;
        Growing united = new Growing(here + there);
        int i = 0;
        int j = 0;
        while (i < here || j < there) {
            boolean takeHere = j == there || (i < here && precedes(i, other, j));
            if (takeHere) {
                united.append(actors[i], firstOf(i), lastOf(i), secondsOf(i));
                i++;
            } else {
                united.append(other.actors[j], other.firstOf(j), other.lastOf(j), other.secondsOf(j));
                j++;
            }
        }
        return united.finish();
    }

    /** Adds one interval, last extended at {@code seconds}. Returns this instance if that adds nothing. */
    public CausalContext withInterval(Actor actor, long from, long toInclusive, int seconds) {
        Check.argument(
                0 < from && from <= toInclusive, "%s..%s is not an interval of sequence numbers", from, toInclusive);
        Check.argument(seconds >= 0, "%s seconds since 2020 is negative", seconds);
        // [low, high) are the entries that overlap or touch the new one.
        int low = lastEntryUpTo(actor, from);
        if (low < 0 || actors[low].compareTo(actor) != 0 || lastOf(low) < from - 1) {
            low++;
        }
        int high = low;
        long first = from;
        long last = toInclusive;
        int latest = seconds;
        while (high < actors.length && actors[high].compareTo(actor) == 0 && firstOf(high) - 1 <= toInclusive) {
            first = Math.min(first, firstOf(high));
            last = Math.max(last, lastOf(high));
            latest = Math.max(latest, secondsOf(high));
            high++;
        }
        if (high == low + 1 && firstOf(low) == first && lastOf(low) == last && secondsOf(low) == latest) {
            return this;
        }
        int size = actors.length - (high - low) + 1;
        int tail = actors.length - high;
        Actor[] newActors = Arrays.copyOf(actors, size);
        long[] newNumbers = Arrays.copyOf(numbers, NUMBERS * size);
        System.arraycopy(actors, high, newActors, low + 1, tail);
        System.arraycopy(numbers, NUMBERS * high, newNumbers, NUMBERS * (low + 1), NUMBERS * tail);
        newActors[low] = actor;
        set(newNumbers, low, first, last, latest);
        return new CausalContext(newActors, newNumbers);
    }

    /** One text per interval, {@code cluster.node.boot:[first-last]}, for logs and operators. */
    public List<String> describe() {
        List<String> texts = new ArrayList<>(actors.length);
        for (int i = 0; i < actors.length; i++) {
            texts.add(actors[i] + ":[" + firstOf(i) + "-" + lastOf(i) + "]");
        }
        return texts;
    }

    /** The canonical bytes, for a message between nodes; clients get a {@link ContextToken}. */
    public Bytes encoded() {
        byte[] array = new byte[encodedSize()];
        writeTo(array, 0);
        return Bytes.owning(array);
    }

    /** Reads what {@link #encoded} wrote and nothing else. @throws MalformedException for anything else */
    public static CausalContext decode(Bytes encoded) {
        StrictReader reader = new StrictReader(encoded);
        CausalContext context = read(reader);
        reader.end();
        return context;
    }

    /** The length of {@link #encoded}. */
    public int encodedSize() {
        int size = Wire.varintSize(actors.length);
        for (int i = 0; i < actors.length; i++) {
            size += Wire.varintSize(actors[i].cluster())
                    + Wire.varintSize(actors[i].node())
                    + Wire.varintSize(actors[i].boot())
                    + Wire.varintSize(firstOf(i))
                    + Wire.varintSize(lastOf(i) - firstOf(i))
                    + Wire.varintSize(secondsOf(i));
        }
        return size;
    }

    /** Writes {@link #encoded}, and returns the position after it. */
    public int writeTo(byte[] target, int start) {
        int position = Wire.varint(target, start, actors.length);
        for (int i = 0; i < actors.length; i++) {
            position = Wire.varint(target, position, actors[i].cluster());
            position = Wire.varint(target, position, actors[i].node());
            position = Wire.varint(target, position, actors[i].boot());
            position = Wire.varint(target, position, firstOf(i));
            position = Wire.varint(target, position, lastOf(i) - firstOf(i));
            position = Wire.varint(target, position, secondsOf(i));
        }
        return position;
    }

    static CausalContext read(StrictReader reader) {
        int start = reader.position();
        check(reader);
        reader.moveTo(start);
        return readChecked(reader);
    }

    /** Passes over what {@link #writeTo} wrote, and returns its number of intervals. @throws MalformedException for anything else */
    static int check(StrictReader reader) {
        int size = (int) reader.varintBetween(0, reader.remaining() / SMALLEST_ENTRY, "number of intervals");
        // Cluster and node as one number. No actor has the node 0, so the first interval is above this.
        long previousNode = 0;
        long previousBoot = 0;
        long previousLast = 0;
        for (int i = 0; i < size; i++) {
            long cluster = reader.varintBetween(0, Integer.MAX_VALUE, "cluster number");
            long node = cluster << Integer.SIZE | reader.varintBetween(1, Integer.MAX_VALUE, "node number");
            long boot = reader.varint();
            long first = reader.varintBetween(1, Long.MAX_VALUE, "first sequence");
            long last = first + reader.varintBetween(0, Long.MAX_VALUE - first, "length");
            int order =
                    previousNode != node ? Long.compare(previousNode, node) : Long.compareUnsigned(previousBoot, boot);
            if (order > 0 || (order == 0 && first - 1 <= previousLast)) {
                throw reader.malformed("intervals out of order or not united");
            }
            reader.varintBetween(0, Integer.MAX_VALUE, "seconds");
            previousNode = node;
            previousBoot = boot;
            previousLast = last;
        }
        return size;
    }

    /** Reads bytes that have passed {@link #check}. */
    static CausalContext readChecked(StrictReader reader) {
        int size = (int) reader.varint();
        if (size == 0) {
            return EMPTY;
        }
        Actor[] actors = new Actor[size];
        long[] numbers = new long[NUMBERS * size];
        for (int i = 0; i < size; i++) {
            Actor actor = new Actor((int) reader.varint(), (int) reader.varint(), reader.varint());
            actors[i] = i > 0 && actors[i - 1].compareTo(actor) == 0 ? actors[i - 1] : actor;
            long first = reader.varint();
            long last = first + reader.varint();
            set(numbers, i, first, last, (int) reader.varint());
        }
        return new CausalContext(actors, numbers);
    }

    /** Passes over so many intervals of bytes that have passed {@link #check}. */
    static void passIntervals(StrictReader reader, int count) {
        for (int i = 0; i < count * SMALLEST_ENTRY; i++) {
            reader.varint();
        }
    }

    /** Whether the next interval, in bytes that have passed {@link #check}, has that sequence. It leaves the reader within the interval. */
    static boolean intervalCovers(StrictReader reader, long sequence) {
        // Cluster, node and boot.
        reader.varint();
        reader.varint();
        reader.varint();
        long first = reader.varint();
        return first <= sequence && sequence - first <= reader.varint();
    }

    /** The entry that covers the dot, or a negative number. */
    int entryCovering(Dot dot) {
        int entry = lastEntryUpTo(dot.actor(), dot.sequence());
        return entry >= 0 && lastOf(entry) >= dot.sequence() && actors[entry].compareTo(dot.actor()) == 0 ? entry : -1;
    }

    /** How many of the last entries have actors with this cluster number or a higher one. */
    int entriesFromCluster(int cluster) {
        int first = actors.length;
        while (first > 0 && actors[first - 1].cluster() >= cluster) {
            first--;
        }
        return actors.length - first;
    }

    Actor actorOf(int entry) {
        return actors[entry];
    }

    /** The time at which the entry was last extended. */
    int secondsOf(int entry) {
        return (int) numbers[NUMBERS * entry + 2];
    }

    private long firstOf(int entry) {
        return numbers[NUMBERS * entry];
    }

    private long lastOf(int entry) {
        return numbers[NUMBERS * entry + 1];
    }

    private static void set(long[] numbers, int entry, long first, long last, int seconds) {
        numbers[NUMBERS * entry] = first;
        numbers[NUMBERS * entry + 1] = last;
        numbers[NUMBERS * entry + 2] = seconds;
    }

    /** Whether entry {@code a} was last extended before entry {@code b}; ties are broken by their order in the set. */
    boolean olderThan(int a, int b) {
        return secondsOf(a) != secondsOf(b) ? secondsOf(a) < secondsOf(b) : a < b;
    }

    CausalContext withoutEntries(boolean[] dropped, int droppedCount) {
        Growing kept = new Growing(actors.length - droppedCount);
        for (int i = 0; i < actors.length; i++) {
            if (!dropped[i]) {
                kept.append(actors[i], firstOf(i), lastOf(i), secondsOf(i));
            }
        }
        return kept.finish();
    }

    /** The same context, except that it does not cover this dot. */
    public CausalContext without(Dot dot) {
        int entry = entryCovering(dot);
        if (entry < 0) {
            return this;
        }
        boolean[] dropped = new boolean[actors.length];
        dropped[entry] = true;
        CausalContext rest = withoutEntries(dropped, 1);
        if (firstOf(entry) < dot.sequence()) {
            rest = rest.withInterval(dot.actor(), firstOf(entry), dot.sequence() - 1, secondsOf(entry));
        }
        return lastOf(entry) > dot.sequence()
                ? rest.withInterval(dot.actor(), dot.sequence() + 1, lastOf(entry), secondsOf(entry))
                : rest;
    }

    /** Whether the union with the other would be this, times included. */
    boolean includes(CausalContext other) {
        if (other == this) {
            return true;
        }
        int i = 0;
        for (int j = 0; j < other.actors.length; j++) {
            int order = -1;
            while (i < actors.length) {
                order = actors[i].compareTo(other.actors[j]);
                if (order > 0 || (order == 0 && lastOf(i) >= other.firstOf(j))) {
                    break;
                }
                i++;
            }
            if (i == actors.length
                    || order != 0
                    || firstOf(i) > other.firstOf(j)
                    || lastOf(i) < other.lastOf(j)
                    || secondsOf(i) < other.secondsOf(j)) {
                return false;
            }
        }
        return true;
    }

    private boolean precedes(int i, CausalContext other, int j) {
        int byActor = actors[i].compareTo(other.actors[j]);
        return byActor != 0 ? byActor < 0 : firstOf(i) < other.firstOf(j);
    }

    /** The last entry that begins at or before this point of the order, or -1. */
    private int lastEntryUpTo(Actor actor, long sequence) {
        int low = 0;
        int high = actors.length - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int byActor = actors[middle].compareTo(actor);
            if (byActor < 0 || (byActor == 0 && firstOf(middle) <= sequence)) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return high;
    }

    /** Whether both cover the same dots. */
    @Override
    public boolean equals(@Nullable Object other) {
        if (!(other instanceof CausalContext context) || !Arrays.equals(actors, context.actors)) {
            return false;
        }
        for (int i = 0; i < actors.length; i++) {
            if (firstOf(i) != context.firstOf(i) || lastOf(i) != context.lastOf(i)) {
                return false;
            }
        }
        return true;
    }

    @Override
    public int hashCode() {
        int hash = Arrays.hashCode(actors);
        for (int i = 0; i < actors.length; i++) {
            hash = 31 * (31 * hash + Long.hashCode(firstOf(i))) + Long.hashCode(lastOf(i));
        }
        return hash;
    }

    @Override
    public String toString() {
        return describe().toString();
    }

    /** Builds a context from entries in ascending order of actor and first sequence, and unites intervals. */
    private static final class Growing {
        // Only so many of its entries are set.
        private final CausalContext room;
        private int size;

        Growing(int capacity) {
            room = new CausalContext(new Actor[capacity], new long[NUMBERS * capacity]);
        }

        void append(Actor actor, long first, long last, int latest) {
            int previous = size - 1;
            if (previous >= 0 && first - 1 <= room.lastOf(previous) && room.actors[previous].compareTo(actor) == 0) {
                set(
                        room.numbers,
                        previous,
                        room.firstOf(previous),
                        Math.max(room.lastOf(previous), last),
                        Math.max(room.secondsOf(previous), latest));
                return;
            }
            room.actors[size] = actor;
            set(room.numbers, size, first, last, latest);
            size++;
        }

        /** A new instance, whose final fields publish the filled arrays to any thread. */
        CausalContext finish() {
            return size == room.actors.length
                    ? new CausalContext(room.actors, room.numbers)
                    : new CausalContext(Arrays.copyOf(room.actors, size), Arrays.copyOf(room.numbers, NUMBERS * size));
        }
    }

    /** The causal relation of two versions of a key. */
    public enum Relation {
        /** The same siblings. */
        EQUAL,
        /** The other has seen all of this one. */
        BEFORE,
        /** This one has seen all of the other. */
        AFTER,
        /** Each has seen something that the other has not. */
        CONCURRENT
    }
}
