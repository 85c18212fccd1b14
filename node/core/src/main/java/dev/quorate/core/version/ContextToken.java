package dev.quorate.core.version;

import dev.quorate.core.model.BigEndian;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Check;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.SipHash;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Converts causal contexts to the tokens that clients receive. A context decides which values a write removes, so a
 * forged one, or one of another key, could remove writes that were never read. So tokens are signed with a key that all
 * nodes of the cluster share, and are valid for one key only.
 *
 * <pre>u8 version = 2 | 12 bytes of signature | varint bucket | u32 start of the key's hash | context</pre>
 *
 * <p>The signature covers version, bucket, the whole hash and the context. Bucket and hash are also in the token so
 * that using the token of another key, the usual mistake, gets its own error message.
 *
 * <p>The signature is a shortened SipHash-2-4-128, which was designed to authenticate short messages (Aumasson and
 * Bernstein, 2012): every answer has a token, and HMAC-SHA-256 took a tenth of a node's time for a put. Its key is
 * derived from the cluster's key and has no other use. Immutable.
 */
public final class ContextToken {
    /** Longer tokens are refused unread. */
    public static final int MAX_LENGTH = 8192;

    private static final byte VERSION = 2;
    private static final int SIGNATURE = 12;
    static final int HEADER = 1 + SIGNATURE;
    private static final String DERIVATION = "HmacSHA256";

    private final SipHash signer;

    /** @param clusterKey shared by all nodes, at least 16 bytes */
    public ContextToken(Bytes clusterKey) {
        Check.argument(clusterKey.length() >= 16, "a cluster key of %s bytes is too short", clusterKey.length());
        signer = signer(clusterKey, "context token " + VERSION);
    }

    /** Each purpose has a key of its own. */
    static SipHash signer(Bytes clusterKey, String purpose) {
        try {
            Mac derivation = Mac.getInstance(DERIVATION);
            derivation.init(new SecretKeySpec(clusterKey.toByteArray(), DERIVATION));
            byte[] derived = derivation.doFinal(purpose.getBytes(StandardCharsets.US_ASCII));
            return new SipHash(Bytes.owning(Arrays.copyOf(derived, SipHash.KEY_LENGTH)));
        } catch (GeneralSecurityException absent) {
            throw new IllegalStateException(
                    "this Java lacks " + DERIVATION + ", which every Java must provide", absent);
        }
    }

    /** The token that a client sends back with its next write of the key. */
    public Bytes seal(Key key, KeyHash hash, CausalContext context) {
        int bodyAt = HEADER + Wire.varintSize(key.bucketId()) + Integer.BYTES;
        byte[] token = new byte[bodyAt + context.encodedSize()];
        token[0] = VERSION;
        int position = Wire.varint(token, HEADER, key.bucketId());
        BigEndian.putInt(token, position, start(hash));
        context.writeTo(token, bodyAt);
        sign(hash, token);
        return Bytes.owning(token);
    }

    /** Signs the token in place, without checking its content. */
    void sign(KeyHash hash, byte[] token) {
        KeyHash signature = signature(hash, token);
        int position = BigEndian.putLong(token, 1, signature.high());
        BigEndian.putInt(token, position, (int) signature.low());
    }

    /** @throws InvalidContextException unless {@link #seal} made the token for this key with the same cluster key */
    public CausalContext open(Key key, KeyHash hash, Bytes token) {
        byte[] array = token.unsafeArray();
        if (array.length > MAX_LENGTH) {
            throw new InvalidContextException(
                    InvalidContextException.Flaw.TOO_LARGE,
                    "a context of " + array.length + " bytes; the maximum is " + MAX_LENGTH);
        }
        if (array.length == 0) {
            throw malformed("it is empty");
        }
        if (array[0] != VERSION) {
            throw new InvalidContextException(
                    InvalidContextException.Flaw.OTHER_VERSION,
                    "a context of version " + (array[0] & 0xff) + "; this node reads version " + VERSION);
        }
        if (array.length < HEADER) {
            throw malformed("it is cut short");
        }
        try {
            StrictReader reader = new StrictReader(array, 0, array.length);
            reader.skip(HEADER);
            long bucket = reader.varint();
            int hashStart = reader.fixed32();
            if (bucket != key.bucketId() || hashStart != start(hash)) {
                throw new InvalidContextException(
                        InvalidContextException.Flaw.OTHER_KEY, "the context belongs to another key or bucket");
            }
            if (!isSigned(hash, array)) {
                throw new InvalidContextException(
                        InvalidContextException.Flaw.BAD_SIGNATURE,
                        "the context is not from this cluster, or was modified");
            }
            CausalContext context = CausalContext.read(reader);
            reader.end();
            return context;
        } catch (MalformedException unreadable) {
            InvalidContextException invalid = malformed(String.valueOf(unreadable.getMessage()));
            invalid.initCause(unreadable);
            throw invalid;
        }
    }

    /** Covers everything after the signature, and the part of the hash that is not in the token. */
    private KeyHash signature(KeyHash hash, byte[] token) {
        return signer.hash(hash, token, HEADER, token.length - HEADER);
    }

    /** Takes the same time wherever the difference is, so that an attacker learns nothing from it. */
    private boolean isSigned(KeyHash hash, byte[] token) {
        KeyHash signature = signature(hash, token);
        long difference = signature.high() ^ BigEndian.longAt(token, 1);
        difference |= (int) signature.low() ^ BigEndian.intAt(token, 1 + Long.BYTES);
        return difference == 0;
    }

    private static int start(KeyHash hash) {
        return (int) (hash.high() >>> 32);
    }

    private static InvalidContextException malformed(String why) {
        return new InvalidContextException(InvalidContextException.Flaw.MALFORMED, "not a context: " + why);
    }
}
