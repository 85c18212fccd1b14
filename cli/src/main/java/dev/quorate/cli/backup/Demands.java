package dev.quorate.cli.backup;

import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.proto.backup.v1.Entry;
import dev.quorate.proto.kv.v1.Limits;
import dev.quorate.proto.kv.v1.Sibling;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** What the entries of a backup demand of the cluster that is to take them. Threads may share it. */
final class Demands {
    private final long nowSeconds;
    private final Map<String, Long> longestLifeSeconds = new ConcurrentHashMap<>();
    private final AtomicLong largestRecordBytes = new AtomicLong();

    Demands(Instant now) {
        nowSeconds = now.getEpochSecond();
    }

    void add(Entry entry) {
        for (Sibling sibling : entry.getSiblingsList()) {
            // A node rounds the time of a write up to a second.
            long life =
                    sibling.hasExpireTime() ? sibling.getExpireTime().getSeconds() - nowSeconds - 1 : Long.MAX_VALUE;
            if (life >= 0) {
                longestLifeSeconds.merge(entry.getBucket(), life, Math::max);
                largestRecordBytes.accumulateAndGet(
                        (long) entry.getKey().size() + sibling.getValue().size(), Math::max);
            }
        }
    }

    /** The largest long if a value does not expire. */
    long longestLifeSeconds(String bucket) {
        return longestLifeSeconds.getOrDefault(bucket, 0L);
    }

    void requireWithin(Limits limits) {
        if (largestRecordBytes.get() > limits.getMaxRecordBytes()) {
            throw CommandFailure.precondition(
                    "the backup has a key and value of " + largestRecordBytes
                            + " bytes, and this cluster takes at most " + limits.getMaxRecordBytes()
                            + "; nothing was written",
                    "raise replication.maxRecord on all nodes");
        }
    }
}
