package dev.quorate.core.version;

import dev.quorate.core.model.ByteWriter;
import dev.quorate.core.model.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of a linearizable key. Time and expiry are stored in the fields of its sibling, and the rest as that sibling's value:
 *
 * <pre>u8 kind | varint version | u64 writer | varint ballots { varint distance from the one before } | varint length, value</pre>
 *
 * <p>With an {@link Intent}, the kind is 3 higher, and the expiry and the intent follow. The sibling then has no expiry, so nothing ends or collects a
 * locked key (transactions.md M3).
 *
 * @param kind a value, compressed or not, or a tombstone
 * @param expiryMillis in Unix time; {@link ExpiryTimes#NEVER} for none. It means nothing in a tombstone
 * @param version of the last put, delete or increment
 * @param writer a hash of that write's request id; {@link #NO_WRITER} if it had none
 * @param lineage ascending: of each of the last terms that changed the state, the last ballot that did (consensus.md P8)
 * @param intent null unless a transaction has locked the key
 */
public record RegisterState(
        Sibling.Content kind,
        Bytes value,
        long expiryMillis,
        long hybridTime,
        long version,
        long writer,
        List<Long> lineage,
        @Nullable Intent intent) {
    public static final int LINEAGE_LENGTH = 8;
    public static final long NO_WRITER = 0;

    /** The expiry of a state without a value. It is long past, so the record is collected like any that has ended. */
    public static final int DELETED = 1;

    private static final long DELETED_MILLIS = ExpiryTimes.millisOf(DELETED, 0);

    /** Of a key that was never written, or was collected. */
    public static final RegisterState NOTHING =
            new RegisterState(Sibling.Content.TOMBSTONE, Bytes.EMPTY, DELETED_MILLIS, 0, 0, NO_WRITER, List.of());

    /** Its sequence numbers are versions. It occurs in answers and contexts, and in no record. */
    private static final Actor VERSIONS = new Actor(0, Integer.MAX_VALUE, 0x13);

    static final List<Sibling.Content> KINDS =
            List.of(Sibling.Content.VALUE, Sibling.Content.TOMBSTONE, Sibling.Content.COMPRESSED);

    public RegisterState {
        expiryMillis = kind == Sibling.Content.TOMBSTONE ? DELETED_MILLIS : expiryMillis;
    }

    /** Without an intent. */
    public RegisterState(
            Sibling.Content kind,
            Bytes value,
            long expiryMillis,
            long hybridTime,
            long version,
            long writer,
            List<Long> lineage) {
        this(kind, value, expiryMillis, hybridTime, version, writer, lineage, null);
    }

    /** Whether the object is the record of a locked key. It decodes no state. */
    public static boolean isLocked(VersionedObject object) {
        for (Sibling sibling : object.siblingArray()) {
            if (sibling.kind() == Sibling.Content.REGISTER) {
                return !sibling.value().isEmpty() && sibling.value().at(0) >= KINDS.size();
            }
        }
        return false;
    }

    /** The accepted state of a record. @throws MalformedException unless {@link #acceptedAt} has written it */
    public static RegisterState of(@Nullable VersionedObject object) {
        return object == null ? NOTHING : object.register();
    }

    static RegisterState acceptedIn(Sibling[] siblings) {
        for (Sibling sibling : siblings) {
            if (sibling.kind() == Sibling.Content.REGISTER) {
                return decode(sibling);
            }
        }
        return NOTHING;
    }

    private static RegisterState decode(Sibling sibling) {
        StrictReader reader = new StrictReader(sibling.value());
        int form = (int) reader.varintBetween(0, 2L * KINDS.size() - 1, "kind of a state");
        Sibling.Content kind = KINDS.get(form % KINDS.size());
        boolean deleted = kind == Sibling.Content.TOMBSTONE;
        long version = reader.varintBetween(deleted ? 0 : 1, Long.MAX_VALUE, "version");
        long writer = reader.fixed64();
        int count = (int) reader.varintBetween(0, LINEAGE_LENGTH, "length of a lineage");
        List<Long> lineage = new ArrayList<>(count);
        for (long ballot = 0; lineage.size() < count; ) {
            ballot += reader.varintBetween(1, Long.MAX_VALUE - ballot, "distance of ballots");
            lineage.add(ballot);
        }
        Bytes value = reader.part((int) reader.varintBetween(0, deleted ? 0 : Integer.MAX_VALUE, "length of a value"));
        boolean locked = form >= KINDS.size();
        long expiryMillis = locked ? reader.varintBetween(0, Long.MAX_VALUE, "expiry") : sibling.expiryMillis();
        Intent intent = locked ? Intent.read(reader) : null;
        reader.end();
        return new RegisterState(kind, value, expiryMillis, sibling.hybridTime(), version, writer, lineage, intent);
    }

    private Bytes encode() {
        ByteWriter out = new ByteWriter(32 + 9 * lineage.size() + value.length());
        out.varint(KINDS.indexOf(kind) + (intent == null ? 0L : KINDS.size()));
        out.varint(version);
        out.fixed64(writer);
        out.varint(lineage.size());
        long before = 0;
        for (long ballot : lineage) {
            out.varint(ballot - before);
            before = ballot;
        }
        out.sized(value);
        if (intent != null) {
            out.varint(expiryMillis);
            intent.writeTo(out);
        }
        return out.bytes();
    }

    /** The object of an accept. It includes the promise, so that an owner that missed the prepare gets the same record as the others. */
    public VersionedObject acceptedAt(long ballot) {
        VersionedObject promise = Ballots.promise(Ballots.termOf(ballot));
        Dot dot = new Dot(Ballots.ACCEPTED, ballot);
        Sibling accepted = intent == null
                ? sibling(dot, Sibling.Content.REGISTER, encode())
                : new Sibling(dot, hybridTime, Sibling.Content.REGISTER, encode());
        return new VersionedObject(
                promise.context().withInterval(Ballots.ACCEPTED, 1, ballot, 0),
                new Sibling[] {promise.siblingArray()[0], accepted});
    }

    private Sibling sibling(Dot dot, Sibling.Content content, Bytes bytes) {
        return isPresent()
                ? new Sibling(
                        dot,
                        hybridTime,
                        content,
                        bytes,
                        ExpiryTimes.secondsOf(expiryMillis),
                        false,
                        ExpiryTimes.earlyMillisOf(expiryMillis))
                : new Sibling(
                        dot,
                        hybridTime,
                        content,
                        bytes,
                        content == Sibling.Content.REGISTER ? DELETED : Sibling.NO_EXPIRY);
    }

    /** Whether it has a value that has an expiry. */
    public boolean expires() {
        return isPresent() && expiryMillis != ExpiryTimes.NEVER;
    }

    /** Whether a chosen state may be shown without a get, which alone waits for an intent and ends a value (consensus.md P10). */
    public boolean isSettledAt(long nowMillis) {
        return intent == null && !(expires() && expiryMillis <= nowMillis);
    }

    /** Whether it has a value, expired or not. */
    public boolean isPresent() {
        return kind != Sibling.Content.TOMBSTONE;
    }

    /** The version with which conditions are compared; 0 without a value. */
    public long presentVersion() {
        return isPresent() ? version : 0;
    }

    /** The state after its value has expired. */
    public RegisterState expired() {
        return new RegisterState(
                Sibling.Content.TOMBSTONE, Bytes.EMPTY, DELETED_MILLIS, hybridTime, version, NO_WRITER, lineage);
    }

    public RegisterState withExpiry(long unixMillis) {
        return new RegisterState(kind, value, unixMillis, hybridTime, version, writer, lineage, intent);
    }

    /** @param other null unlocks the key */
    public RegisterState with(@Nullable Intent other) {
        return new RegisterState(kind, value, expiryMillis, hybridTime, version, writer, lineage, other);
    }

    /** An accepted sibling with an empty value, for scans of keys. */
    public static Sibling withoutValue(Sibling accepted) {
        RegisterState state = decode(accepted);
        RegisterState bare = new RegisterState(
                state.kind,
                Bytes.EMPTY,
                state.expiryMillis,
                state.hybridTime,
                state.version,
                NO_WRITER,
                List.of(),
                state.intent == null ? null : state.intent.with(null));
        return accepted.withValue(Sibling.Content.REGISTER, bare.encode());
    }

    /** For operators: a record's accepted state as an ordinary sibling, whose dot holds the ballot. The promise remains in the context. */
    public static VersionedObject inspected(VersionedObject object) {
        long ballot = Ballots.of(object).accepted();
        if (ballot == 0) {
            return object;
        }
        RegisterState state = of(object);
        return VersionedObject.of(
                object.context(), List.of(state.sibling(new Dot(Ballots.ACCEPTED, ballot), state.kind, state.value)));
    }

    /** Notes in the lineage that this ballot has changed the state. */
    public RegisterState changedAt(long ballot) {
        List<Long> longer = new ArrayList<>(lineage);
        longer.removeIf(earlier -> earlier >= Ballots.termOf(ballot));
        if (longer.size() == LINEAGE_LENGTH) {
            longer.remove(0);
        }
        longer.add(ballot);
        return new RegisterState(kind, value, expiryMillis, hybridTime, version, writer, longer, intent);
    }

    /** The state as answers carry it: an ordinary value whose dot and context hold the version. Null without a value. */
    public @Nullable VersionedObject shown() {
        return isPresent()
                ? new VersionedObject(contextOf(version), new Sibling[] {sibling(dotOf(version), kind, value)})
                : null;
    }

    /** Whether {@link #shown} has made the sibling. No clock may hide it then, since only an accept ends a value (consensus.md P10). */
    public static boolean isChosenValue(Sibling sibling) {
        return sibling.dot().actor().compareTo(VERSIONS) == 0;
    }

    public static Dot dotOf(long version) {
        return new Dot(VERSIONS, version);
    }

    /** Empty for version 0, which stands for an absent key. */
    public static CausalContext contextOf(long version) {
        return version == 0 ? CausalContext.EMPTY : CausalContext.EMPTY.withInterval(VERSIONS, 1, version, 0);
    }

    /** 0 for the context of an absent key, and for those of other types of buckets. */
    public static long versionIn(CausalContext context) {
        return Math.max(0, context.highest(VERSIONS));
    }
}
