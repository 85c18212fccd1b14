package dev.quorate.cli.bulk;

import com.google.protobuf.ByteString;
import dev.quorate.cli.connect.Levels;
import dev.quorate.cli.connect.RotatingConnection;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.TypeName;
import dev.quorate.proto.kv.v1.Consistency;
import dev.quorate.proto.kv.v1.DeleteRequest;
import dev.quorate.proto.kv.v1.GetResponse;
import dev.quorate.proto.kv.v1.Mode;
import dev.quorate.proto.kv.v1.MultiWriteRequest.Write;
import dev.quorate.proto.kv.v1.ReadOptions;
import dev.quorate.proto.kv.v1.ScanRequest;
import dev.quorate.proto.kv.v1.ScanResponse;
import dev.quorate.proto.kv.v1.Sibling;
import dev.quorate.proto.kv.v1.Topology;
import dev.quorate.proto.kv.v1.WriteOptions;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** A bucket, with quorums under which each read finds the writes before it, even if the bucket's own are lower (rules.md I2). */
final class BulkBucket {
    private final Topology.Bucket bucket;
    private final CopyWrites writes;
    private final AtomicLong checkedLifeSeconds = new AtomicLong();

    private BulkBucket(Topology topology, Topology.Bucket bucket) {
        this.bucket = bucket;
        writes = new CopyWrites(
                bucket.getName(),
                TypeName.of(bucket.getType()),
                CopyWrites.Expiry.SAME_TIME,
                Levels.allowExactExpiry(topology));
    }

    /** Handles one key of a scan. */
    interface Visitor {
        void visit(ScanResponse.Entry entry) throws IOException, InterruptedException;
    }

    static BulkBucket named(Topology topology, String name, String nextStep) {
        return topology.getBucketsList().stream()
                .filter(bucket -> bucket.getName().equals(name))
                .findFirst()
                .map(bucket -> new BulkBucket(topology, bucket))
                .orElseThrow(() -> new CommandFailure(
                        ExitCode.NOT_FOUND,
                        "there is no bucket " + name + ", or this user has no right in it",
                        nextStep));
    }

    String name() {
        return bucket.getName();
    }

    TypeName type() {
        return writes.type();
    }

    boolean holdsOneValue() {
        return writes.holdsOneValue();
    }

    /** Whether this life is the first, or over a minute longer than all that were asked about before. */
    boolean isLongestSoFar(long lifeSeconds) {
        long checked = checkedLifeSeconds.get();
        return (checked == 0 || lifeSeconds > checked + 60) && checkedLifeSeconds.compareAndSet(checked, lifeSeconds);
    }

    /** The read before a write. */
    ReadOptions readOptions(boolean allOwners) {
        if (type() == TypeName.counter || type() == TypeName.linearizable) {
            return writes.readOptions();
        }
        return ReadOptions.newBuilder()
                .setConsistency(allOwners ? Consistency.CONSISTENCY_ALL : atLeastMajority(bucket.getR()))
                .setMode(Mode.MODE_STRICT)
                .build();
    }

    /** The writes that replace what the key holds; a delete if nothing is wanted. */
    List<Write> writes(ByteString key, Map<ByteString, Sibling> wanted, GetResponse held, Instant now) {
        if (wanted.isEmpty()) {
            return List.of(Write.newBuilder()
                    .setDelete(DeleteRequest.newBuilder()
                            .setBucket(name())
                            .setKey(key)
                            .setContext(held.getContext())
                            .setOptions(strict(WriteOptions.newBuilder())))
                    .build());
        }
        List<Write> all = new ArrayList<>();
        for (Write write : writes.of(key, wanted, held, now)) {
            Write.Builder changed = write.toBuilder();
            strict(
                    write.hasPut()
                            ? changed.getPutBuilder().getOptionsBuilder()
                            : changed.getUpdateSetBuilder().getOptionsBuilder());
            all.add(changed.build());
        }
        return all;
    }

    void scan(RotatingConnection cluster, ByteString prefix, boolean keysOnly, Visitor visitor)
            throws IOException, InterruptedException {
        ScanRequest.Builder request = ScanRequest.newBuilder()
                .setBucket(name())
                .setPrefix(prefix)
                .setKeysOnly(keysOnly)
                .setOptions(ReadOptions.newBuilder().setConsistency(atLeastMajority(bucket.getR())));
        do {
            ScanResponse page = cluster.scan(request.build());
            for (ScanResponse.Entry entry : page.getEntriesList()) {
                visitor.visit(entry);
            }
            request.setPageToken(page.getNextPageToken());
        } while (!request.getPageToken().isEmpty());
    }

    private WriteOptions.Builder strict(WriteOptions.Builder options) {
        return options.setMode(Mode.MODE_STRICT).setConsistency(atLeastMajority(bucket.getW()));
    }

    private Consistency atLeastMajority(int own) {
        return own > bucket.getN() / 2 ? Consistency.CONSISTENCY_UNSPECIFIED : Consistency.CONSISTENCY_QUORUM;
    }
}
