package dev.quorate.sdk;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import dev.quorate.proto.kv.v1.ScanRequest;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Which keys a {@link Scan} gives, and how it reads them. Immutable. */
public final class ScanOptions {
    /** All keys from the first, with all their values, at the bucket's R. */
    public static final ScanOptions DEFAULT =
            new ScanOptions(ScanRequest.getDefaultInstance(), null, ScanToken.START, null);

    private static final int HASH_BYTES = 16;

    /** Without bucket and page token. */
    private final ScanRequest request;

    private final @Nullable Duration timeout;
    private final ScanToken start;
    private final @Nullable ByteString afterKey;

    private ScanOptions(
            ScanRequest request, @Nullable Duration timeout, ScanToken start, @Nullable ByteString afterKey) {
        this.request = request;
        this.timeout = timeout;
        this.start = start;
        this.afterKey = afterKey;
    }

    /** Only keys that begin with it. Nodes still read the whole bucket, unless the prefix contains the bucket's separator. */
    public ScanOptions withPrefix(String prefix) {
        return withPrefix(Utf8.encode("prefix", requireNonNull(prefix, "prefix")));
    }

    public ScanOptions withPrefix(byte[] prefix) {
        return with(request.toBuilder().setPrefix(ByteString.copyFrom(requireNonNull(prefix, "prefix"))));
    }

    /** Leaves out values and contexts. */
    public ScanOptions withKeysOnly(boolean only) {
        return with(request.toBuilder().setKeysOnly(only));
    }

    /** Of concurrent values, gives only the one with the latest {@link Sibling#updateTime()}. */
    public ScanOptions withLatestOnly(boolean only) {
        return with(request.toBuilder().setLatestOnly(only));
    }

    /** Only keys whose hashes lie in this range. Hashes have 16 bytes and compare as unsigned big-endian numbers. */
    public ScanOptions withHashRange(byte[] firstInclusive, byte[] lastInclusive) {
        requireNonNull(firstInclusive, "firstInclusive");
        requireNonNull(lastInclusive, "lastInclusive");
        BigInteger first = hash("firstInclusive", firstInclusive);
        BigInteger last = hash("lastInclusive", lastInclusive);
        if (first.compareTo(last) > 0) {
            throw new IllegalArgumentException("firstInclusive is above lastInclusive");
        }
        return with(request.toBuilder().setFirstHash(bytes(first)).setLastHash(bytes(last)));
    }

    /** One of {@code count} equal hash ranges, numbered from 0, for scans side by side. Together they give every key once. It replaces an earlier range. */
    public ScanOptions withPart(int index, int count) {
        if (count < 1) {
            throw new IllegalArgumentException("count is " + count + ", below 1");
        }
        if (index < 0 || index >= count) {
            throw new IllegalArgumentException("index is " + index + ", not 0 to " + (count - 1));
        }
        return with(request.toBuilder()
                .setFirstHash(bytes(firstOfPart(index, count)))
                .setLastHash(bytes(firstOfPart(index + 1, count).subtract(BigInteger.ONE))));
    }

    /** The most keys that one request brings, 1 to 1000, which is the default. A page also ends after 1 MiB. */
    public ScanOptions withPageSize(int keys) {
        Options.checkPageSize(keys);
        return with(request.toBuilder().setPageSize(keys));
    }

    /** How many owners are asked for each key. Scans have no {@link Consistency#LOCAL_QUORUM}. */
    public ScanOptions withConsistency(Consistency consistency) {
        if (requireNonNull(consistency, "consistency") == Consistency.LOCAL_QUORUM) {
            throw new IllegalArgumentException("consistency is LOCAL_QUORUM, which scans do not have");
        }
        return with(request.toBuilder()
                .setOptions(request.getOptions().toBuilder().setConsistency(Options.toWire(consistency))));
    }

    /** The same as a number; overrides the level. */
    public ScanOptions withR(int replicas) {
        Options.checkQuorum("r", replicas);
        return with(
                request.toBuilder().setOptions(request.getOptions().toBuilder().setR(replicas)));
    }

    /** The deadline of each page, retries included. Null for the client's. */
    public ScanOptions withTimeout(@Nullable Duration timeout) {
        Options.checkTimeout(timeout);
        return new ScanOptions(request, timeout, start, afterKey);
    }

    /** Continues an earlier scan after the last key that it gave; see {@link Scan#token()}. */
    public ScanOptions withResumeAfter(ScanToken token) {
        return new ScanOptions(request, timeout, requireNonNull(token, "token"), afterKey);
    }

    /**
     * Only keys that a scan gives after this one, which need not exist. It continues a scan whose last key is known, but not its token. If the key lies outside
     * the hash range, the scan fails with {@code REQUEST_INVALID}, and with {@code afterKey} as the detail {@code field}.
     */
    public ScanOptions withAfterKey(String key) {
        return withAfterKey(Bucket.utf8(key));
    }

    public ScanOptions withAfterKey(byte[] key) {
        return new ScanOptions(request, timeout, start, ByteString.copyFrom(requireNonNull(key, "key")));
    }

    @Nullable
    ByteString afterKey() {
        return afterKey;
    }

    /** With the rest of the hash range in place of the key that has this hash; null if nothing is left. */
    @Nullable
    ScanOptions behind(byte[] keyHash) {
        BigInteger hash = new BigInteger(1, keyHash);
        BigInteger last = request.getLastHash().isEmpty()
                ? firstOfPart(1, 1).subtract(BigInteger.ONE)
                : new BigInteger(1, request.getLastHash().toByteArray());
        if (hash.compareTo(new BigInteger(1, request.getFirstHash().toByteArray())) < 0 || hash.compareTo(last) > 0) {
            throw new QuorateException(
                    QuorateException.Reason.REQUEST_INVALID,
                    "the key to continue after lies outside the scan's hash range; nothing was sent. Pass a key that this part has given",
                    false,
                    false,
                    List.of(),
                    Map.of("field", "afterKey"),
                    null);
        }
        return hash.equals(last)
                ? null
                : new ScanOptions(
                        request.toBuilder()
                                .setFirstHash(bytes(hash.add(BigInteger.ONE)))
                                .build(),
                        timeout,
                        start,
                        null);
    }

    ScanRequest request(String bucket, ByteString pageToken) {
        return request.toBuilder()
                .setBucket(bucket)
                .setPageToken(pageToken)
                .setKnowsGroups(true)
                .build();
    }

    boolean keysOnly() {
        return request.getKeysOnly();
    }

    @Nullable
    Duration timeout() {
        return timeout;
    }

    ScanToken start() {
        return start;
    }

    private ScanOptions with(ScanRequest.Builder changed) {
        return new ScanOptions(changed.build(), timeout, start, afterKey);
    }

    private static BigInteger firstOfPart(int index, int count) {
        return BigInteger.valueOf(index).shiftLeft(8 * HASH_BYTES).divide(BigInteger.valueOf(count));
    }

    private static BigInteger hash(String name, byte[] bytes) {
        if (bytes.length != HASH_BYTES) {
            throw new IllegalArgumentException(name + " has " + bytes.length + " bytes, not " + HASH_BYTES);
        }
        return new BigInteger(1, bytes);
    }

    private static ByteString bytes(BigInteger hash) {
        return ByteString.copyFrom(ByteBuffer.allocate(HASH_BYTES)
                .putLong(hash.shiftRight(Long.SIZE).longValue())
                .putLong(hash.longValue())
                .array());
    }
}
