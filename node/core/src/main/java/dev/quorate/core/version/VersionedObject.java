package dev.quorate.core.version;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Check;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The state of a key that replicas exchange: its siblings, ascending by dot, and the context of everything they
 * replaced, which also covers their own dots. Immutable. A key that was never written has no object, but null.
 *
 * <p>Equal states have equal bytes, so objects are compared, hashed and sent as bytes. The bytes are computed once and
 * kept, and a decoded object keeps those that it was read from: storing or forwarding it unchanged is a copy.
 */
public final class VersionedObject {
    /** Index, sequence, clock, kind and length: limits what a count in a short message can make us allocate. */
    private static final int SMALLEST_SIBLING = 1 + 1 + Long.BYTES + 1 + 1;

    /** In the byte of the kind: the expiry follows. */
    private static final int EXPIRES = 0x80;

    /** In the byte of the kind: {@link Sibling#latestWins}. */
    private static final int LATEST_WINS = 0x40;

    /** In the byte of the kind: {@link Sibling#earlyMillis} follows the expiry. */
    private static final int ENDS_EARLY = 0x20;

    /** In the byte of the kind: {@link Sibling#call} comes before the value. */
    private static final int NAMES_CALL = 0x10;

    private static final Sibling.Content[] KINDS = Sibling.Content.values();

    private final CausalContext context;
    private final Sibling[] siblings;

    /** The array from which this was decoded, of which one range is the encoding; null if this was computed. */
    private final byte @Nullable [] source;

    private final int sourceStart;
    private final int sourceLength;
    private @Nullable Bytes encoded;
    private @Nullable CounterState counter;

    /** Takes the array, which must ascend by dot. The encoding checks that the context covers each dot. */
    VersionedObject(CausalContext context, Sibling[] siblings) {
        this(context, siblings, null, 0, 0);
    }

    private VersionedObject(
            CausalContext context, Sibling[] siblings, byte @Nullable [] source, int sourceStart, int sourceLength) {
        this.context = context;
        this.siblings = siblings;
        this.source = source;
        this.sourceStart = sourceStart;
        this.sourceLength = sourceLength;
    }

    /** From siblings in any order. */
    public static VersionedObject of(CausalContext context, List<Sibling> siblings) {
        Sibling[] sorted = siblings.toArray(new Sibling[0]);
        Arrays.sort(sorted, (a, b) -> a.dot().compareTo(b.dot()));
        for (int i = 0; i < sorted.length; i++) {
            Check.argument(
                    context.covers(sorted[i].dot()), "%s does not cover its sibling %s", context, sorted[i].dot());
            Check.argument(
                    i == 0 || sorted[i - 1].dot().compareTo(sorted[i].dot()) != 0,
                    "two siblings have the dot %s",
                    sorted[i].dot());
        }
        return new VersionedObject(context, sorted);
    }

    /** Keeps the state from which the sibling was encoded. */
    static VersionedObject ofCounter(CausalContext context, Sibling sibling, CounterState state) {
        VersionedObject object = new VersionedObject(context, new Sibling[] {sibling});
        object.counter = state;
        return object;
    }

    /** Null unless this is a counter. It is decoded once. */
    public @Nullable CounterState counter() {
        CounterState known = counter;
        if (known == null && siblings.length == 1 && siblings[0].kind() == Sibling.Content.COUNTER) {
            known = CounterState.decode(siblings[0].value());
            counter = known;
        }
        return known;
    }

    /** The only sibling of a key in a bucket of the type latest; null for the other types. */
    public @Nullable Sibling latest() {
        return siblings.length == 1 && siblings[0].latestWins() ? siblings[0] : null;
    }

    public CausalContext context() {
        return context;
    }

    /** All siblings, tombstones too, ascending by dot. */
    public List<Sibling> siblings() {
        return Collections.unmodifiableList(Arrays.asList(siblings));
    }

    /** The siblings that are not tombstones, ascending by dot. */
    public List<Sibling> values() {
        List<Sibling> live = new ArrayList<>(siblings.length);
        for (Sibling sibling : siblings) {
            if (sibling.isValue()) {
                live.add(sibling);
            }
        }
        return live;
    }

    /**
     * Whether all siblings are tombstones, or this is a deleted counter or register. Reads do not find the key, but its context still matters to the next write.
     */
    public boolean isDeleted() {
        for (Sibling sibling : siblings) {
            if (sibling.isValue()) {
                return sibling.kind() == Sibling.Content.COUNTER && sibling.expirySeconds() == CounterState.ENDED
                        || sibling.kind() == Sibling.Content.REGISTER
                                && sibling.expirySeconds() == RegisterState.DELETED;
            }
        }
        return true;
    }

    /** When the last value expires, in seconds since 2020: 0 if all siblings are tombstones, {@link Sibling#NO_EXPIRY} if a value stays. */
    public int endSeconds() {
        int end = 0;
        for (Sibling sibling : siblings) {
            end = sibling.isValue() ? Math.max(end, sibling.expirySeconds()) : end;
        }
        return end;
    }

    /** The latest second that the context records for the write of this sibling. */
    public int secondsOf(Sibling sibling) {
        return context.secondsOf(entryOf(sibling));
    }

    /** The same context with each sibling replaced by one with the same dot. */
    public VersionedObject map(UnaryOperator<Sibling> change) {
        return of(context, siblings().stream().map(change).toList());
    }

    /** Ascending. */
    public List<Dot> dots() {
        List<Dot> dots = new ArrayList<>(siblings.length);
        for (Sibling sibling : siblings) {
            dots.add(sibling.dot());
        }
        return dots;
    }

    public int siblingCount() {
        return siblings.length;
    }

    /** Size of the values in memory. */
    public long valueBytes() {
        long bytes = 0;
        for (Sibling sibling : siblings) {
            bytes += sibling.value().length();
        }
        return bytes;
    }

    /** The canonical bytes: the body of a record and of every message about the key. */
    public Bytes encoded() {
        // If two threads compute it, they get the same bytes.
        Bytes known = encoded;
        if (known == null) {
            known = source != null
                    ? Bytes.owning(Arrays.copyOfRange(source, sourceStart, sourceStart + sourceLength))
                    : encode();
            encoded = known;
        }
        return known;
    }

    /** Reads what {@link #encoded} wrote and nothing else. @throws MalformedException for anything else */
    public static VersionedObject decode(Bytes bytes) {
        StrictReader reader = new StrictReader(bytes.unsafeArray(), 0, bytes.length());
        VersionedObject object = readRest(bytes.unsafeArray(), reader);
        object.encoded = bytes;
        return object;
    }

    /** Reads an object that ends where the reader ends, and keeps the array as its encoding. */
    static VersionedObject readRest(byte[] array, StrictReader reader) {
        int start = reader.position();
        CausalContext context = CausalContext.read(reader);
        Sibling[] siblings = readSiblings(reader, context);
        reader.end();
        VersionedObject object = new VersionedObject(context, siblings, array, start, reader.position() - start);
        CounterState state = object.counter();
        if (state != null && state.endSeconds() != siblings[0].expirySeconds()) {
            throw reader.malformed("a counter whose expiry is not that of its shares");
        }
        return object;
    }

    int encodedLength() {
        return source != null ? sourceLength : encoded().length();
    }

    int copyEncodedTo(byte[] target, int position) {
        if (source != null) {
            System.arraycopy(source, sourceStart, target, position, sourceLength);
            return position + sourceLength;
        }
        byte[] bytes = encoded().unsafeArray();
        System.arraycopy(bytes, 0, target, position, bytes.length);
        return position + bytes.length;
    }

    /** Whether both are encoded already, with the same bytes: the usual case of a replica that is up to date. */
    boolean knownEqual(VersionedObject other) {
        byte[] mine = knownArray();
        byte[] theirs = other.knownArray();
        return mine != null
                && theirs != null
                && Arrays.equals(
                        mine,
                        knownStart(),
                        knownStart() + encodedLength(),
                        theirs,
                        other.knownStart(),
                        other.knownStart() + other.encodedLength());
    }

    Sibling[] siblingArray() {
        return siblings;
    }

    private byte @Nullable [] knownArray() {
        return source != null ? source : encoded != null ? encoded.unsafeArray() : null;
    }

    private int knownStart() {
        return source != null ? sourceStart : 0;
    }

    private Bytes encode() {
        int size = context.encodedSize() + Wire.varintSize(siblings.length);
        for (Sibling sibling : siblings) {
            int length = sibling.value().length();
            size += Wire.varintSize(entryOf(sibling))
                    + Wire.varintSize(sibling.dot().sequence())
                    + Long.BYTES
                    + 1
                    + (sibling.expires() ? Wire.varintSize(sibling.expirySeconds()) : 0)
                    + (sibling.earlyMillis() != 0 ? Wire.varintSize(sibling.earlyMillis()) : 0)
                    + (sibling.call() != Sibling.NO_CALL ? Long.BYTES : 0)
                    + Wire.varintSize(length)
                    + length;
        }
        byte[] array = new byte[size];
        int position = context.writeTo(array, 0);
        position = Wire.varint(array, position, siblings.length);
        for (Sibling sibling : siblings) {
            byte[] value = sibling.value().unsafeArray();
            position = Wire.varint(array, position, entryOf(sibling));
            position = Wire.varint(array, position, sibling.dot().sequence());
            position = Wire.fixed64(array, position, sibling.hybridTime());
            array[position++] = (byte) (sibling.kind().ordinal()
                    | (sibling.expires() ? EXPIRES : 0)
                    | (sibling.earlyMillis() != 0 ? ENDS_EARLY : 0)
                    | (sibling.call() != Sibling.NO_CALL ? NAMES_CALL : 0)
                    | (sibling.latestWins() ? LATEST_WINS : 0));
            if (sibling.expires()) {
                position = Wire.varint(array, position, sibling.expirySeconds());
            }
            if (sibling.earlyMillis() != 0) {
                position = Wire.varint(array, position, sibling.earlyMillis());
            }
            if (sibling.call() != Sibling.NO_CALL) {
                position = Wire.fixed64(array, position, sibling.call());
            }
            position = Wire.varint(array, position, value.length);
            System.arraycopy(value, 0, array, position, value.length);
            position += value.length;
        }
        return Bytes.owning(array);
    }

    /** The context's entry that covers the sibling. It represents the actor in the sibling's encoding. */
    private int entryOf(Sibling sibling) {
        int entry = context.entryCovering(sibling.dot());
        Check.state(entry >= 0, "%s does not cover its sibling %s", context, sibling.dot());
        return entry;
    }

    private static Sibling[] readSiblings(StrictReader reader, CausalContext context) {
        int size = (int) reader.varintBetween(0, reader.remaining() / SMALLEST_SIBLING, "number of siblings");
        Sibling[] siblings = new Sibling[size];
        int previousEntry = -1;
        long previousSequence = 0;
        for (int i = 0; i < size; i++) {
            int entry = (int) reader.varintBetween(0, context.entryCount() - 1L, "interval of a sibling");
            long sequence = reader.varint();
            if (!context.entryCovers(entry, sequence)) {
                throw reader.malformed("a sibling outside its interval");
            }
            if (entry < previousEntry || (entry == previousEntry && sequence <= previousSequence)) {
                throw reader.malformed("siblings out of order");
            }
            previousEntry = entry;
            previousSequence = sequence;
            long hybridTime = reader.fixed64();
            int kind = reader.unsignedByte();
            boolean latestWins = (kind & LATEST_WINS) != 0;
            boolean namesCall = (kind & NAMES_CALL) != 0;
            kind &= ~(LATEST_WINS | NAMES_CALL);
            int expirySeconds = Sibling.NO_EXPIRY;
            int earlyMillis = 0;
            int bareKind = kind & ~(EXPIRES | ENDS_EARLY);
            if (kind >= EXPIRES && bareKind != Sibling.Content.TOMBSTONE.ordinal()) {
                expirySeconds = (int) reader.varintBetween(1, Sibling.NO_EXPIRY - 1, "expiry");
                if ((kind & ENDS_EARLY) != 0) {
                    earlyMillis = (int) reader.varintBetween(1, 999, "milliseconds of an expiry");
                }
                kind = bareKind;
            }
            if (kind >= KINDS.length) {
                throw reader.malformed("unknown kind " + kind);
            }
            long call = namesCall ? reader.fixed64() : Sibling.NO_CALL;
            if (namesCall && (call == Sibling.NO_CALL || latestWins || kind != Sibling.Content.VALUE.ordinal())) {
                throw reader.malformed("a call that is 0, or not that of an item");
            }
            int longest = kind == Sibling.Content.TOMBSTONE.ordinal() ? 0 : Integer.MAX_VALUE;
            int length = (int) reader.varintBetween(0, longest, "length of a value");
            siblings[i] = new Sibling(
                    new Dot(context.actorOf(entry), sequence),
                    hybridTime,
                    KINDS[kind],
                    reader.bytes(length),
                    expirySeconds,
                    latestWins,
                    earlyMillis,
                    call);
        }
        return siblings;
    }

    /** Equal bytes: the same siblings and the same context, its times included. */
    @Override
    public boolean equals(@Nullable Object other) {
        return this == other
                || (other instanceof VersionedObject object && encoded().equals(object.encoded()));
    }

    @Override
    public int hashCode() {
        return encoded().hashCode();
    }

    @Override
    public String toString() {
        return Arrays.toString(siblings) + " with context " + context;
    }
}
