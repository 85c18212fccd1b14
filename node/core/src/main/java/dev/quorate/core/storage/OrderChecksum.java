package dev.quorate.core.storage;

import dev.quorate.core.model.Bytes;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The value of an entry of {@link Table#ORDER}: the CRC32C of its key. Core writes it, and storage verifies each entry that it meets on the disk. Any
 * thread may call.
 */
public final class OrderChecksum {
    private OrderChecksum() {}

    public static Bytes of(Bytes key) {
        return Bytes.owning(ByteBuffer.allocate(Integer.BYTES).putInt(crc(key)).array());
    }

    public static boolean isSound(Storage.Entry entry) {
        Bytes value = entry.value();
        return value.length() == Integer.BYTES
                && ByteBuffer.wrap(value.unsafeArray()).getInt() == crc(entry.key());
    }

    private static int crc(Bytes key) {
        CRC32C crc = new CRC32C();
        crc.update(key.unsafeArray(), 0, key.length());
        return (int) crc.getValue();
    }
}
