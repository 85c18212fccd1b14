package dev.quorate.core.storage;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.SipHash;
import dev.quorate.core.version.Actor;
import dev.quorate.core.version.Sibling;
import dev.quorate.core.version.VersionedObject;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The digest of a record in the hash tree: SipHash-64 of the key's hash and, per sibling, its dot, kind, expiry if it has one, and the
 * checksum of its value. The checksum is included so that one dot with two values is noticed (rules.md A14). Contexts
 * are not included, because replicas with equal siblings may have different ones. Confined to the event loop.
 */
public final class ObjectDigest {
    private static final int SIBLING_LENGTH =
            Integer.BYTES + Integer.BYTES + Long.BYTES + Long.BYTES + 1 + Integer.BYTES;

    private final SipHash hash;
    private final CRC32C crc = new CRC32C();

    /** @param seed the cluster's hash seed: peers must compute the same */
    public ObjectDigest(Bytes seed) {
        this.hash = new SipHash(seed);
    }

    public long of(KeyHash key, VersionedObject object) {
        List<Sibling> siblings = object.siblings();
        if (object.counter() != null) {
            // Its dot never changes, so 32 bits of checksum alone would decide repair and collection.
            return hash.hash(key.toBytes().concat(siblings.get(0).value()).unsafeArray())
                    .high();
        }
        int length = KeyHash.LENGTH;
        for (int i = 0; i < siblings.size(); i++) {
            length += SIBLING_LENGTH + (siblings.get(i).expires() ? Integer.BYTES : 0);
        }
        ByteBuffer bytes = ByteBuffer.allocate(length);
        bytes.putLong(key.high()).putLong(key.low());
        for (int i = 0; i < siblings.size(); i++) {
            Sibling sibling = siblings.get(i);
            Actor actor = sibling.dot().actor();
            byte[] value = sibling.value().unsafeArray();
            crc.reset();
            crc.update(value, 0, value.length);
            bytes.putInt(actor.cluster())
                    .putInt(actor.node())
                    .putLong(actor.boot())
                    .putLong(sibling.dot().sequence())
                    .put((byte) sibling.kind().ordinal())
                    .putInt((int) crc.getValue());
            if (sibling.expires()) {
                bytes.putInt(sibling.expirySeconds());
            }
        }
        return hash.hash(bytes.array()).high();
    }
}
