package dev.quorate.redis.commands;

import dev.quorate.redis.protocol.Bytes;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The fields of a hash, in the order of their creation. */
final class HashContent implements Content<HashContent> {
    private final Map<Bytes, Bytes> fields;
    private int storedBytes;

    HashContent() {
        this(new LinkedHashMap<>(), ValueFormat.HEADER_BYTES);
    }

    HashContent(Bytes stored) {
        this(ValueFormat.hash(stored), stored.length());
    }

    private HashContent(Map<Bytes, Bytes> fields, int storedBytes) {
        this.fields = fields;
        this.storedBytes = storedBytes;
    }

    Map<Bytes, Bytes> fields() {
        return Collections.unmodifiableMap(fields);
    }

    @Nullable
    Bytes get(Bytes name) {
        return fields.get(name);
    }

    boolean has(Bytes name) {
        return fields.containsKey(name);
    }

    void put(Bytes name, Bytes value) {
        Bytes former = fields.put(name, value);
        storedBytes += former == null ? ValueFormat.fieldBytes(name, value) : value.length() - former.length();
    }

    void remove(Bytes name) {
        Bytes former = fields.remove(name);
        storedBytes -= former == null ? 0 : ValueFormat.fieldBytes(name, former);
    }

    @Override
    public ValueFormat.Type type() {
        return ValueFormat.Type.HASH;
    }

    @Override
    public int size() {
        return fields.size();
    }

    @Override
    public int storedBytes() {
        return storedBytes;
    }

    @Override
    public Bytes stored() {
        return ValueFormat.ofHash(fields);
    }

    @Override
    public HashContent copy() {
        return new HashContent(new LinkedHashMap<>(fields), storedBytes);
    }
}
