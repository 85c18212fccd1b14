package dev.quorate.core.version;

import dev.quorate.core.model.BigEndian;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Check;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.version.StoredRecord.Hint;
import dev.quorate.core.version.StoredRecord.OwnInterval;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of a {@link StoredRecord}:
 *
 * <pre>
 * u8 format = 1 | u8 flags | u32 crc32c of flags and rest | varint bucket | varint key length, key
 * | with flag 1: varint own boot, varint own from
 * | with flag 2: varint hints { varint node, u64 hybrid time }
 * | with flag 4: varint second of the last change
 * | object: varint intervals { varint cluster, node, boot, first, last - first, seconds }
 *           varint siblings  { varint interval, varint sequence, u64 hybrid time, u8 kind, what its flags announce, varint length, value }
 * </pre>
 *
 * <p>LMDB has no checksums, so this one is checked at every read. Has no state: any thread may use it.
 */
public final class RecordCodec {
    /** The result of {@link #bucketOf} for a damaged record. */
    public static final int UNKNOWN_BUCKET = -1;

    private static final byte FORMAT = 1;
    private static final int FLAG_OWN = 1;
    private static final int FLAG_HINTS = 2;
    private static final int FLAG_CHANGED = 4;
    private static final int FLAGS_AT = 1;
    private static final int CHECKSUM_AT = 2;
    private static final int HEADER = CHECKSUM_AT + Integer.BYTES;

    public Bytes encode(StoredRecord record) {
        Key key = record.key();
        byte[] keyBytes = key.bytes().unsafeArray();
        OwnInterval own = record.own();
        Check.argument(key.bucketId() >= 0, "bucket %s is negative", key.bucketId());
        Check.argument(
                0 < keyBytes.length && keyBytes.length <= Key.MAX_LENGTH,
                "a key of %s bytes is empty or too long",
                keyBytes.length);
        int size = HEADER
                + Wire.varintSize(key.bucketId())
                + Wire.varintSize(keyBytes.length)
                + keyBytes.length
                + record.object().encoded().length();
        if (own != null) {
            size += Wire.varintSize(own.boot()) + Wire.varintSize(own.from());
        }
        List<Hint> hints = record.hints();
        if (!hints.isEmpty()) {
            size += hintsSize(hints);
        }
        if (record.changedSeconds() != 0) {
            size += Wire.varintSize(record.changedSeconds());
        }
        byte[] array = new byte[size];
        array[0] = FORMAT;
        int position = Wire.varint(array, HEADER, key.bucketId());
        position = Wire.varint(array, position, keyBytes.length);
        System.arraycopy(keyBytes, 0, array, position, keyBytes.length);
        position += keyBytes.length;
        if (own != null) {
            array[FLAGS_AT] |= FLAG_OWN;
            position = Wire.varint(array, position, own.boot());
            position = Wire.varint(array, position, own.from());
        }
        if (!hints.isEmpty()) {
            array[FLAGS_AT] |= FLAG_HINTS;
            position = Wire.varint(array, position, hints.size());
            for (Hint hint : hints) {
                position = Wire.varint(array, position, hint.owner().number());
                position = BigEndian.putLong(array, position, hint.sinceHybridTime());
            }
        }
        if (record.changedSeconds() != 0) {
            array[FLAGS_AT] |= FLAG_CHANGED;
            position = Wire.varint(array, position, record.changedSeconds());
        }
        record.object().encoded().putInto(array, position);
        BigEndian.putInt(array, CHECKSUM_AT, checksum(array));
        return Bytes.owning(array);
    }

    /**
     * Keeps the given bytes as the object's encoding. @throws CorruptRecordException if {@link #encode} did not write
     * them
     */
    public StoredRecord decode(Bytes bytes) {
        return decode(bytes, null);
    }

    /** The same for a caller that has looked a key up. If that is the record's key, the record shares it. */
    public StoredRecord decode(Bytes bytes, @Nullable Key expected) {
        byte[] array = bytes.unsafeArray();
        if (array.length < HEADER) {
            throw new CorruptRecordException(array.length + " bytes are shorter than a header", null);
        }
        if (array[0] != FORMAT) {
            throw new CorruptRecordException("unknown format " + (array[0] & 0xff), null);
        }
        int stored = BigEndian.intAt(array, CHECKSUM_AT);
        int actual = checksum(array);
        if (stored != actual) {
            throw new CorruptRecordException(
                    "checksum " + Integer.toHexString(actual) + " instead of " + Integer.toHexString(stored), null);
        }
        int flags = array[FLAGS_AT];
        if ((flags & ~(FLAG_OWN | FLAG_HINTS | FLAG_CHANGED)) != 0) {
            throw new CorruptRecordException("unknown flags " + (flags & 0xff), null);
        }
        try {
            StrictReader reader = new StrictReader(array, 0, array.length);
            reader.skip(HEADER);
            int bucket = (int) reader.varintBetween(0, Integer.MAX_VALUE, "bucket");
            int keyLength = (int) reader.varintBetween(1, Key.MAX_LENGTH, "key length");
            Key key =
                    expected != null && expected.bucketId() == bucket && reader.passIfEqual(keyLength, expected.bytes())
                            ? expected
                            : new Key(bucket, reader.bytes(keyLength));
            OwnInterval own = (flags & FLAG_OWN) != 0
                    ? new OwnInterval(reader.varint(), reader.varintBetween(1, Long.MAX_VALUE, "own from"))
                    : null;
            List<Hint> hints = (flags & FLAG_HINTS) != 0 ? readHints(reader) : List.of();
            int changedSeconds = (flags & FLAG_CHANGED) != 0
                    ? (int) reader.varintBetween(1, Integer.MAX_VALUE, "second of the last change")
                    : 0;
            return new StoredRecord(key, VersionedObject.readRest(reader), own, hints, changedSeconds);
        } catch (MalformedException malformed) {
            throw new CorruptRecordException("the checksum fits, but " + malformed.getMessage(), malformed);
        }
    }

    /** The bucket of the record in the remaining bytes, which it consumes. It verifies the checksum, but decodes nothing else. */
    public static int bucketOf(ByteBuffer record) {
        int start = record.position();
        if (record.remaining() <= HEADER || record.get(start) != FORMAT) {
            return UNKNOWN_BUCKET;
        }
        CRC32C crc = new CRC32C();
        crc.update(record.get(start + FLAGS_AT));
        crc.update(record.position(start + HEADER));
        if ((int) crc.getValue() != record.getInt(start + CHECKSUM_AT)) {
            return UNKNOWN_BUCKET;
        }
        int bucket = 0;
        for (int at = start + HEADER, shift = 0; at < record.limit() && shift < Integer.SIZE; at++, shift += 7) {
            byte next = record.get(at);
            bucket |= (next & 0x7f) << shift;
            if (next >= 0) {
                return bucket;
            }
        }
        return UNKNOWN_BUCKET;
    }

    /** Whether the record belongs to one of these buckets, or is damaged. */
    public static boolean mayBeIn(Set<Integer> bucketIds, Bytes record) {
        int bucket = bucketOf(ByteBuffer.wrap(record.unsafeArray()));
        return bucket == UNKNOWN_BUCKET || bucketIds.contains(bucket);
    }

    private static int hintsSize(List<Hint> hints) {
        int size = Wire.varintSize(hints.size());
        for (Hint hint : hints) {
            size += Wire.varintSize(hint.owner().number()) + Long.BYTES;
        }
        return size;
    }

    private static List<Hint> readHints(StrictReader reader) {
        int count = (int) reader.varintBetween(1, StoredRecord.MAX_HINTS, "number of hints");
        List<Hint> hints = new ArrayList<>(count);
        int previous = 0;
        for (int i = 0; i < count; i++) {
            int owner = (int) reader.varintBetween(previous + 1L, Integer.MAX_VALUE, "node of a hint");
            hints.add(new Hint(new NodeId(owner), reader.fixed64()));
            previous = owner;
        }
        return hints;
    }

    private static int checksum(byte[] array) {
        CRC32C crc = new CRC32C();
        crc.update(array, FLAGS_AT, 1);
        crc.update(array, HEADER, array.length - HEADER);
        return (int) crc.getValue();
    }
}
