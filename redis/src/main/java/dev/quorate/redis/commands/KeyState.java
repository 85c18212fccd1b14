package dev.quorate.redis.commands;

import dev.quorate.redis.protocol.Bytes;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One key's value and expiry at one moment, as commands see and change them. Each unit works on a {@link #draft}, which is dropped if the unit is refused.
 * Only one thread uses a state at a time.
 */
public final class KeyState {
    /** The expiry of a key that has none. */
    public static final long NEVER = Long.MAX_VALUE;

    /** No cluster takes more for a key and its value together. */
    public static final int LARGEST_RECORD_BYTES = 1 << 20;

    private static final int LONGEST_LIFE_DAYS = 3650;

    private final int keyBytes;
    private final int recordLimitBytes;
    private final long nowMillis;

    /** Null if the key is absent, or if {@link #fields} holds its value. */
    private @Nullable Bytes stored;

    /** A hash, once a command has looked into it. Drafts share the map until they change it. */
    private @Nullable Map<Bytes, Bytes> fields;

    private boolean ownsFields;
    private int hashBytes;
    private long expiryMillis;
    private boolean changed;

    /**
     * @param stored in the {@link ValueFormat}; null if the key is absent
     * @param expiryMillis the last millisecond in which the key exists, as in Redis; or {@link #NEVER}
     */
    public KeyState(int keyBytes, @Nullable Bytes stored, long expiryMillis, long nowMillis, int recordLimitBytes) {
        this.keyBytes = keyBytes;
        this.stored = stored;
        this.expiryMillis = expiryMillis;
        this.nowMillis = nowMillis;
        this.recordLimitBytes = recordLimitBytes;
    }

    /** For commands and scripts that need only the time. */
    public static KeyState withoutKey(long nowMillis) {
        return new KeyState(0, null, NEVER, nowMillis, LARGEST_RECORD_BYTES);
    }

    /** A copy that has not changed yet. This state must not be changed afterwards. */
    public KeyState draft() {
        KeyState draft = new KeyState(keyBytes, stored, expiryMillis, nowMillis, recordLimitBytes);
        draft.fields = fields;
        draft.hashBytes = hashBytes;
        return draft;
    }

    /** Whether a command has written to this draft, even the value that it had. */
    public boolean changed() {
        return changed;
    }

    /** What the bucket has to hold; null if the key is absent. */
    public @Nullable Bytes stored() {
        return fields == null ? stored : ValueFormat.ofHash(fields);
    }

    public long expiryMillis() {
        return expiryMillis;
    }

    public long nowMillis() {
        return nowMillis;
    }

    boolean exists() {
        return stored != null || fields != null;
    }

    ValueFormat.Type type() {
        if (fields != null) {
            return ValueFormat.Type.HASH;
        }
        return stored == null ? ValueFormat.Type.NONE : ValueFormat.typeOf(stored);
    }

    /** Null if the key is absent. */
    @Nullable
    Bytes string() {
        require(ValueFormat.Type.STRING);
        return stored == null ? null : ValueFormat.string(stored);
    }

    /** Replaces a value of any type, and keeps the expiry. */
    void setString(Bytes string) {
        Bytes next = ValueFormat.ofString(string);
        requireRoom(next.length());
        stored = next;
        fields = null;
        changed = true;
    }

    /** Empty if the key is absent. The caller must not change the map. */
    Map<Bytes, Bytes> hash() {
        require(ValueFormat.Type.HASH);
        if (stored != null) {
            fields = ValueFormat.hash(stored);
            ownsFields = true;
            hashBytes = stored.length();
            stored = null;
        }
        return fields == null ? Collections.emptyMap() : fields;
    }

    /** @return whether the field is new */
    boolean setField(Bytes name, Bytes value) {
        Bytes former = hash().get(name);
        int before = fields == null ? ValueFormat.HEADER_BYTES : hashBytes;
        int after = before + (former == null ? ValueFormat.fieldBytes(name, value) : value.length() - former.length());
        requireRoom(after);
        ownFields().put(name, value);
        hashBytes = after;
        changed = true;
        return former == null;
    }

    /** The key goes with its last field. */
    boolean deleteField(Bytes name) {
        Bytes former = hash().get(name);
        if (former == null) {
            return false;
        }
        if (hash().size() == 1) {
            return delete();
        }
        int after = hashBytes - ValueFormat.fieldBytes(name, former);
        requireRoom(after);
        ownFields().remove(name);
        hashBytes = after;
        changed = true;
        return true;
    }

    /** @return whether the key existed */
    boolean delete() {
        boolean existed = exists();
        stored = null;
        fields = null;
        expiryMillis = NEVER;
        changed |= existed;
        return existed;
    }

    /** A time that has come deletes the key. */
    void expireAt(long millis) {
        if (millis <= nowMillis) {
            delete();
            return;
        }
        if (millis - nowMillis > TimeUnit.DAYS.toMillis(LONGEST_LIFE_DAYS)) {
            throw Refusal.limit(
                    "the longest expiry",
                    "the key would expire in " + TimeUnit.MILLISECONDS.toSeconds(millis - nowMillis)
                            + " seconds, more than the limit of " + LONGEST_LIFE_DAYS + " days");
        }
        requireRoom(valueBytes());
        expiryMillis = millis;
        changed = true;
    }

    /** @return whether the key had an expiry */
    boolean persist() {
        if (expiryMillis == NEVER) {
            return false;
        }
        requireRoom(valueBytes());
        expiryMillis = NEVER;
        changed = true;
        return true;
    }

    private int valueBytes() {
        return stored == null ? hashBytes : stored.length();
    }

    private Map<Bytes, Bytes> ownFields() {
        if (fields == null || !ownsFields) {
            fields = new LinkedHashMap<>(hash());
            ownsFields = true;
        }
        return fields;
    }

    private void require(ValueFormat.Type wanted) {
        ValueFormat.Type type = type();
        if (type == ValueFormat.Type.UNKNOWN) {
            throw ValueFormat.unreadable();
        }
        if (type != wanted && type != ValueFormat.Type.NONE) {
            throw new CommandError("WRONGTYPE Operation against a key holding the wrong kind of value");
        }
    }

    /** Every change writes the whole value, which may be from a time or a node with a higher limit. */
    private void requireRoom(int valueBytes) {
        if (keyBytes + valueBytes > recordLimitBytes) {
            throw new Refusal(
                    Refusal.Kind.TOO_LARGE,
                    "replication.maxRecord",
                    "key and value together would have " + (keyBytes + valueBytes) + " bytes, more than the limit of "
                            + recordLimitBytes + " (setting replication.maxRecord, at most 1MiB); nothing was written");
        }
    }
}
