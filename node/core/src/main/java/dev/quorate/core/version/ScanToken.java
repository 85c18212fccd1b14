package dev.quorate.core.version;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.SipHash;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Converts the position of a scan to the token that its client sends back for the next page. The signature covers what the scan asks for, so a
 * token of another scan, or of a bucket that was dropped and created again, is refused instead of skipping keys. Immutable.
 *
 * <pre>u8 version = 1 | 16 bytes of signature | 16 bytes of the next hash</pre>
 */
public final class ScanToken {
    private static final Bytes VERSION = Bytes.owning(new byte[] {1});
    private static final int LENGTH = 1 + 2 * KeyHash.LENGTH;

    private final SipHash signer;

    public ScanToken(Bytes clusterKey) {
        this.signer = ContextToken.signer(clusterKey, "scan token");
    }

    /** @param scan all that must stay the same from page to page */
    public Bytes seal(Bytes scan, KeyHash next) {
        KeyHash signature = signer.hash(next.toBytes().concat(scan).unsafeArray());
        return VERSION.concat(signature.toBytes()).concat(next.toBytes());
    }

    /** The hash with which the scan continues; null unless {@link #seal} made the token for this scan. */
    public @Nullable KeyHash open(Bytes scan, Bytes token) {
        if (token.length() != LENGTH) {
            return null;
        }
        KeyHash next = KeyHash.fromBytes(
                Bytes.owning(Arrays.copyOfRange(token.unsafeArray(), LENGTH - KeyHash.LENGTH, LENGTH)));
        return seal(scan, next).equals(token) ? next : null;
    }
}
