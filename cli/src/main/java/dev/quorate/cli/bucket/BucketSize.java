package dev.quorate.cli.bucket;

import dev.quorate.cli.connect.ClusterConnection;
import dev.quorate.cli.connect.ClusterConnection.Effect;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.DurationConverter;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Quantities;
import dev.quorate.proto.kv.v1.ScanRequest;
import dev.quorate.proto.kv.v1.ScanResponse;
import dev.quorate.proto.kv.v1.Sibling;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * What a scan has found in a bucket.
 *
 * @param bytes of keys and values, without replicas or compression
 * @param stoppedBecause null if the scan was complete; else the numbers are lower bounds
 */
record BucketSize(long keys, long bytes, @Nullable String stoppedBecause) {

    /** Reads at least one page. A scan that fails gives a lower bound too: a bucket can be dropped while replicas are down. */
    static BucketSize count(ClusterConnection cluster, String bucket, Duration patience) {
        long giveUpAtNanos = System.nanoTime() + patience.toNanos();
        ScanRequest.Builder request = ScanRequest.newBuilder().setBucket(bucket);
        long keys = 0;
        long bytes = 0;
        do {
            ScanResponse page;
            try {
                page = cluster.call(Effect.READS, stubs -> stubs.scan(request.build()));
            } catch (CommandFailure failure) {
                if (failure.exitCode() == ExitCode.INTERRUPTED) {
                    throw failure;
                }
                return new BucketSize(keys, bytes, "counting failed: " + failure.text());
            }
            for (ScanResponse.Entry entry : page.getEntriesList()) {
                keys++;
                bytes += entry.getKey().size();
                for (Sibling sibling : entry.getSiblingsList()) {
                    bytes += sibling.getValue().size();
                }
            }
            if (page.getNextPageToken().isEmpty()) {
                return new BucketSize(keys, bytes, null);
            }
            request.setPageToken(page.getNextPageToken());
        } while (System.nanoTime() - giveUpAtNanos < 0);
        return new BucketSize(
                keys, bytes, "counting stopped after " + DurationConverter.text(patience) + ", see --count-for");
    }

    String words() {
        String size = keys + (keys == 1 ? " key, " : " keys, ") + Quantities.bytes(bytes);
        return stoppedBecause == null ? size : "at least " + size + ", and perhaps far more (" + stoppedBecause + ")";
    }
}
