package dev.quorate.core.storage;

import dev.quorate.core.model.Bytes;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * The value of an entry of {@link Table#ORDER}: a CRC32C of its key and its tail, followed by that tail. The tail is the part of a long sort key that the
 * key has no room for, and usually empty. Core writes the value, and storage verifies each entry that it meets on the disk. Any thread may call.
 */
public final class OrderChecksum {
    private OrderChecksum() {}

    /** For an entry without a tail. */
    public static Bytes of(Bytes key) {
        return of(key, Bytes.EMPTY);
    }

    static Bytes of(Bytes key, Bytes tail) {
        byte[] value = new byte[Integer.BYTES + tail.length()];
        tail.putInto(value, Integer.BYTES);
        ByteBuffer.wrap(value).putInt(crc(key, value));
        return Bytes.owning(value);
    }

    public static boolean isSound(Storage.Entry entry) {
        byte[] value = entry.value().unsafeArray();
        return value.length >= Integer.BYTES && ByteBuffer.wrap(value).getInt() == crc(entry.key(), value);
    }

    /** Of a sound entry. */
    static Bytes tailIn(Bytes value) {
        return Bytes.owning(Arrays.copyOfRange(value.unsafeArray(), Integer.BYTES, value.length()));
    }

    private static int crc(Bytes key, byte[] value) {
        CRC32C crc = new CRC32C();
        key.addTo(crc);
        crc.update(value, Integer.BYTES, value.length - Integer.BYTES);
        return (int) crc.getValue();
    }
}
