package dev.quorate.cli.backup;

import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.proto.admin.v1.Bucket;
import dev.quorate.proto.backup.v1.Manifest;
import dev.quorate.proto.kv.v1.Consistency;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The options that choose the buckets of a backup, and the scans that follow from them. */
final class BucketSelection {
    @Option(names = "--bucket", paramLabel = "NAME", split = ",", description = "Only these buckets. Default: all.")
    private List<String> included = List.of();

    @Option(
            names = "--exclude",
            paramLabel = "NAME",
            split = ",",
            description = "Leave these buckets out, for example a cache with N=1.")
    private List<String> excluded = List.of();

    /** A misspelt name is refused, since it would leave a bucket without a backup. */
    List<Bucket> of(List<Bucket> all) {
        List<String> names = names(all);
        for (String name : Stream.concat(included.stream(), excluded.stream()).toList()) {
            if (!names.contains(name)) {
                throw new CommandFailure(
                        ExitCode.NOT_FOUND,
                        "there is no bucket " + name + ", only " + String.join(", ", names) + "; nothing was written",
                        null);
            }
        }
        List<Bucket> chosen = all.stream()
                .filter(bucket -> (included.isEmpty() || included.contains(bucket.getName()))
                        && !excluded.contains(bucket.getName()))
                .toList();
        CommandFailure.require(!chosen.isEmpty(), "--exclude leaves no bucket; nothing was written");
        return chosen;
    }

    static List<String> names(List<Bucket> buckets) {
        return buckets.stream().map(Bucket::getName).toList();
    }

    /** Empty if no bucket is left out. */
    static List<String> chosen(Manifest manifest) {
        return manifest.getOmittedBucketsCount() == 0 ? List.of() : names(manifest.getBucketsList());
    }

    /**
     * The buckets to scan; an empty name stands for all. A scan of all needs the quorum of each, so it is of no use if some are omitted, or saved as
     * changes.
     */
    static List<String> scans(Manifest begun) {
        List<String> incremental = Backup.incrementalBuckets(begun);
        return begun.getOmittedBucketsCount() == 0 && incremental.isEmpty()
                ? List.of("")
                : names(begun.getBucketsList()).stream()
                        .filter(name -> !incremental.contains(name))
                        .toList();
    }

    /** The positions of an unfinished backup are valid only for its own scans. */
    static void requireSame(Manifest begun, Manifest fresh) {
        List<String> first = chosen(begun);
        if (!first.equals(chosen(fresh))) {
            throw CommandFailure.precondition(
                    "this backup began with "
                            + (first.isEmpty() ? "all buckets" : "--bucket " + String.join(",", first))
                            + "; nothing was written",
                    "continue it with the same buckets, or name a new folder");
        }
    }

    static boolean readsMayMissWrites(Bucket bucket) {
        return bucket.getSettings().getR() + bucket.getSettings().getW() <= bucket.getN();
    }

    /**
     * The lowest consistency with which a scan finds every acknowledged write.
     *
     * @param scanned empty for all buckets
     */
    static Consistency consistencyOf(String scanned, Manifest begun) {
        List<Bucket> buckets = begun.getBucketsList().stream()
                .filter(bucket -> scanned.isEmpty() || bucket.getName().equals(scanned))
                .toList();
        if (buckets.stream().noneMatch(BucketSelection::readsMayMissWrites)) {
            return Consistency.CONSISTENCY_UNSPECIFIED;
        }
        return buckets.stream()
                        .allMatch(bucket ->
                                bucket.getN() / 2 + 1 + bucket.getSettings().getW() > bucket.getN())
                ? Consistency.CONSISTENCY_QUORUM
                : Consistency.CONSISTENCY_ALL;
    }

    /** How to get a backup of the other buckets while a node is down; empty if leaving buckets out would not help. */
    static String adviceWithoutANode(Manifest begun) {
        List<String> fragile = names(begun.getBucketsList().stream()
                .filter(bucket -> bucket.getSettings().getR() == bucket.getN()
                        || consistencyOf(bucket.getName(), begun) == Consistency.CONSISTENCY_ALL)
                .toList());
        String withFewer = begun.getBucketsList().stream().anyMatch(BucketSelection::readsMayMissWrites)
                ? ". With --allow-missing-nodes, it reads only R owners, and may miss writes where R + W is not above N"
                : "";
        return fragile.isEmpty() || fragile.size() == begun.getBucketsCount()
                ? withFewer
                : ". Reads of " + String.join(", ", fragile)
                        + " need every replica; to back up the other buckets while a node is down, name a new folder and add --exclude "
                        + String.join(",", fragile) + withFewer;
    }
}
