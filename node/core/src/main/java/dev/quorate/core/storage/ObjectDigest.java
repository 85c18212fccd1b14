package dev.quorate.core.storage;

import dev.quorate.core.model.BigEndian;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.SipHash;
import dev.quorate.core.version.Actor;
import dev.quorate.core.version.Sibling;
import dev.quorate.core.version.VersionedObject;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The digest of a record in the hash tree: SipHash-64 of the key's hash and, per sibling, its dot, kind, expiry if it has one, and the
 * checksum of its value. The checksum is included so that one dot with two values is noticed (rules.md A14). Contexts
 * are not included, because replicas with equal siblings may have different ones. Confined to the event loop.
 */
public final class ObjectDigest {
    /** With an expiry. */
    private static final int SIBLING_LENGTH =
            Integer.BYTES + Integer.BYTES + Long.BYTES + Long.BYTES + 1 + Integer.BYTES + Integer.BYTES;

    /** Larger objects are rare, and get an array of their own. */
    private static final int USUAL_SIBLINGS = 8;

    private final SipHash hash;
    private final byte[] usual = new byte[USUAL_SIBLINGS * SIBLING_LENGTH];
    private final CRC32C crc = new CRC32C();

    /** @param seed the cluster's hash seed: peers must compute the same */
    public ObjectDigest(Bytes seed) {
        this.hash = new SipHash(seed);
    }

    public long of(KeyHash key, VersionedObject object) {
        List<Sibling> siblings = object.siblings();
        if (object.counter() != null) {
            // Its dot never changes, so 32 bits of checksum alone would decide repair and collection.
            Bytes state = siblings.get(0).value();
            return hash.hash(key, state.backingArray(), state.offset(), state.length())
                    .high();
        }
        byte[] bytes = siblings.size() <= USUAL_SIBLINGS ? usual : new byte[siblings.size() * SIBLING_LENGTH];
        int length = 0;
        for (int i = 0; i < siblings.size(); i++) {
            length = put(bytes, length, siblings.get(i));
        }
        return hash.hash(key, bytes, 0, length).high();
    }

    /** Returns the position after the sibling. */
    private int put(byte[] target, int start, Sibling sibling) {
        Actor actor = sibling.dot().actor();
        crc.reset();
        sibling.value().addTo(crc);
        int position = BigEndian.putInt(target, start, actor.cluster());
        position = BigEndian.putInt(target, position, actor.node());
        position = BigEndian.putLong(target, position, actor.boot());
        position = BigEndian.putLong(target, position, sibling.dot().sequence());
        target[position++] = (byte) sibling.kind().ordinal();
        position = BigEndian.putInt(target, position, (int) crc.getValue());
        return sibling.expires() ? BigEndian.putInt(target, position, sibling.expirySeconds()) : position;
    }
}
