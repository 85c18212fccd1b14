package dev.quorate.redis.steps;

import dev.quorate.gateway.store.SdkStore;
import dev.quorate.redis.protocol.Bytes;
import dev.quorate.sdk.Scan;
import dev.quorate.sdk.ScanEntry;
import dev.quorate.sdk.ScanOptions;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Supplier;

/** Scans as the Java SDK provides them. */
public final class SdkListings implements Listings {
    private static final int HASH_BYTES = 16;

    private final SdkStore store;
    private final Duration pageTimeout;

    public SdkListings(SdkStore store, Duration pageTimeout) {
        this.store = store;
        this.pageTimeout = pageTimeout;
    }

    @Override
    public Supplier<Listing> scan(String bucket, long firstHash, Bytes prefix, int pageSize, boolean withValues) {
        Scan<byte[]> scan = store.bucket(bucket)
                .scan(ScanOptions.DEFAULT
                        .withHashRange(hash(firstHash, 0), hash(-1, -1))
                        .withPrefix(prefix.array())
                        .withPageSize(pageSize)
                        .withKeysOnly(!withValues)
                        .withTimeout(pageTimeout));
        return () -> nextPage(scan, withValues);
    }

    private static Listing nextPage(Scan<byte[]> scan, boolean withValues) {
        List<Listed> keys = new ArrayList<>();
        Iterator<ScanEntry<byte[]>> entries = scan.iterator();
        for (int left = scan.readPage(); left > 0; left--) {
            ScanEntry<byte[]> entry = entries.next();
            byte[] stored = withValues ? entry.versioned().valueOrNull() : null;
            keys.add(new Listed(
                    firstBits(scan.lastHash()),
                    Bytes.wrap(entry.keyBytes()),
                    stored == null ? null : Bytes.wrap(stored)));
        }
        return new Listing(
                keys, scan.nextHash().stream().mapToLong(SdkListings::firstBits).findFirst());
    }

    private static long firstBits(byte[] hash) {
        return ByteBuffer.wrap(hash).getLong();
    }

    private static byte[] hash(long high, long low) {
        return ByteBuffer.allocate(HASH_BYTES).putLong(high).putLong(low).array();
    }
}
