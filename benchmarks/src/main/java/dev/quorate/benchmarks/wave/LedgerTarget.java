package dev.quorate.benchmarks.wave;

import dev.quorate.benchmarks.load.BenchKey;
import dev.quorate.benchmarks.load.PipelineTarget;
import dev.quorate.benchmarks.load.Target;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Consistency;
import dev.quorate.sdk.Mode;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.ReadOptions;
import dev.quorate.sdk.Sibling;
import dev.quorate.sdk.Transport;
import dev.quorate.sdk.Versioned;
import dev.quorate.sdk.WriteOptions;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Strict gets and puts through the Java SDK, which it enters in a {@link WriteLedger}. Both use a majority of the owners, so a get must see every put that
 * was acknowledged before it began. A value begins with the id of this run and the number of its write.
 */
public final class LedgerTarget implements Target {
    static final int STAMP_BYTES = 2 * Long.BYTES;

    /** Above the keys of other loads, whose writes would look like losses. */
    private static final long FIRST_KEY = 900_000_000_000_000L;

    private static final ReadOptions READS =
            ReadOptions.DEFAULT.withMode(Mode.STRICT).withConsistency(Consistency.QUORUM);
    private static final WriteOptions WRITES =
            WriteOptions.DEFAULT.withMode(Mode.STRICT).withConsistency(Consistency.QUORUM);

    private final long run = ThreadLocalRandom.current().nextLong();
    private final QuorateClient client;
    private final Bucket<byte[]> bucket;
    private final byte[] filling;
    private final WriteLedger ledger;

    public LedgerTarget(QuorateClient.Builder cluster, String bucketName, byte[] filling, WriteLedger ledger) {
        this.client = cluster.transport(Transport.PIPELINE)
                .maxInFlight(PipelineTarget.mostInFlight())
                .maxInFlightBytes(Integer.MAX_VALUE)
                .build();
        this.bucket = client.bucket(bucketName);
        this.filling = filling.clone();
        this.ledger = ledger;
    }

    /** The key in the cluster for a key of the ledger. */
    static byte[] storedKey(int key) {
        return BenchKey.of(FIRST_KEY + key);
    }

    @Override
    public void start(Operation operation, byte[] key, Completion completion) {
        int number = Math.toIntExact(BenchKey.numberOf(key));
        CompletableFuture<Void> entered = switch (operation) {
            case GET -> get(number);
            case PUT -> put(number);
            case DELETE -> throw new IllegalArgumentException("a ledger has no deletes");
        };
        var unused = entered.whenComplete(
                (done, failure) -> completion.completed(failure == null ? null : PipelineTarget.reason(failure)));
    }

    private CompletableFuture<Void> get(int key) {
        long expected = ledger.expected(key);
        return bucket.getAsync(storedKey(key), READS).thenAccept(found -> ledger.read(key, expected, latest(found)));
    }

    private CompletableFuture<Void> put(int key) {
        long write = ledger.nextWrite();
        byte[] value = filling.clone();
        ByteBuffer.wrap(value).putLong(run).putLong(write);
        return bucket.putAsync(storedKey(key), value, WRITES).thenAccept(stored -> ledger.acknowledged(key, write));
    }

    private long latest(Versioned<byte[]> found) {
        long latest = WriteLedger.NONE;
        for (Sibling<byte[]> sibling : found.siblings()) {
            ByteBuffer value = ByteBuffer.wrap(sibling.value());
            if (value.remaining() >= STAMP_BYTES && value.getLong() == run) {
                latest = Math.max(latest, value.getLong());
            }
        }
        return latest;
    }

    @Override
    public void close() {
        client.close();
    }
}
