package dev.quorate.cli.backup;

import com.google.gson.JsonObject;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.FileErrors;
import dev.quorate.cli.terminal.Json;
import dev.quorate.cli.terminal.Quantities;
import dev.quorate.cli.terminal.ShellWord;
import dev.quorate.cli.terminal.TypeName;
import dev.quorate.files.FileLimitException;
import dev.quorate.proto.admin.v1.Bucket;
import dev.quorate.proto.backup.v1.Entry;
import dev.quorate.proto.backup.v1.Feed;
import dev.quorate.proto.backup.v1.Manifest;
import dev.quorate.proto.backup.v1.Part;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** A finished backup in its folder. */
record Backup(Path folder, Manifest manifest) {
    static final String FORMAT = "quorate.backup.v1";
    /** Differs only in its name: a kvctl without bucket types refuses it, and does not restore sets and counters as siblings. */
    private static final String TYPED_FORMAT = "quorate.backup.v2";

    /** A kvctl without increments refuses it, and does not take the changes for all keys. */
    private static final String INCREMENT_FORMAT = "quorate.backup.v3";

    /** For full backups and increments. A kvctl without separators refuses it, and does not restore buckets that cannot be queried. */
    private static final String GROUPED_FORMAT = "quorate.backup.v4";

    /** It holds whole transactions. An earlier kvctl refuses it, and does not restore the entries that later scans have superseded. */
    private static final String WHOLE_FORMAT = "quorate.backup.v5";

    /** It has indexes, and may hold a part of a transaction. A kvctl without indexes refuses it, as it refuses whole ones, and does not restore the buckets without them. */
    private static final String INDEXED_FORMAT = "quorate.backup.v6";

    static final String MANIFEST = "backup.json";

    private static final int PROBLEMS_NAMED = 20;

    /** @param whole whether it ends at a moment without a part of a transaction */
    static String formatFor(Collection<Bucket> buckets, boolean increment, boolean whole) {
        if (whole && buckets.stream().anyMatch(Backup::isLinearizable)) {
            return WHOLE_FORMAT;
        }
        if (buckets.stream().anyMatch(bucket -> bucket.getIndexesCount() > 0)) {
            return INDEXED_FORMAT;
        }
        if (buckets.stream().anyMatch(bucket -> !bucket.getSeparator().isEmpty())) {
            return GROUPED_FORMAT;
        }
        if (increment) {
            return INCREMENT_FORMAT;
        }
        return buckets.stream().allMatch(bucket -> TypeName.of(bucket.getType()) == TypeName.siblings)
                ? FORMAT
                : TYPED_FORMAT;
    }

    static boolean isLinearizable(Bucket bucket) {
        return TypeName.of(bucket.getType()) == TypeName.linearizable;
    }

    boolean holdsWholeTransactions() {
        return holdsWholeTransactions(manifest);
    }

    static boolean holdsWholeTransactions(Manifest manifest) {
        return manifest.getFormat().equals(WHOLE_FORMAT);
    }

    static boolean isKnownFormat(String format) {
        return List.of(FORMAT, TYPED_FORMAT, INCREMENT_FORMAT, GROUPED_FORMAT, WHOLE_FORMAT, INDEXED_FORMAT)
                .contains(format);
    }

    /** Reads the manifest only. */
    static Backup open(Path folder) {
        if (!Files.isDirectory(folder)) {
            throw new CommandFailure(ExitCode.NOT_FOUND, "there is no folder " + folder, null);
        }
        if (Files.notExists(folder.resolve(MANIFEST))) {
            throw Files.exists(folder.resolve(UnfinishedBackup.PROGRESS))
                    ? CommandFailure.precondition(
                            "the backup in " + folder + " is unfinished",
                            "continue it: kvctl backup create " + ShellWord.of(folder.toString()))
                    : new CommandFailure(
                            ExitCode.NOT_FOUND,
                            folder + " has no " + MANIFEST + ": it is no backup, or an incomplete copy of one",
                            null);
        }
        Manifest manifest;
        try {
            manifest = CheckedFiles.read(folder.resolve(MANIFEST), Manifest.newBuilder())
                    .build();
        } catch (FileLimitException tooLarge) {
            throw CommandFailure.usage(tooLarge);
        } catch (IOException e) {
            throw damaged(FileErrors.cause(e));
        }
        if (!isKnownFormat(manifest.getFormat())) {
            throw new CommandFailure(
                    ExitCode.FAILURE,
                    "the backup has the format '" + manifest.getFormat() + "', and this kvctl reads " + FORMAT + " to "
                            + INDEXED_FORMAT,
                    "use kvctl " + manifest.getRelease() + " or newer");
        }
        for (Part part : manifest.getPartsList()) {
            if (!PartNames.isValid(part.getName())) {
                throw damaged(MANIFEST + " lists '" + part.getName() + "', which is not the name of a part");
            }
        }
        return new Backup(folder, manifest);
    }

    /**
     * Reads these parts to their end.
     *
     * @param entries is called from several threads
     * @throws CommandFailure naming the parts that are missing or damaged
     */
    void verify(List<Part> parts, Workers workers, Consumer<Entry> entries) throws IOException, InterruptedException {
        Queue<String> problems = new ConcurrentLinkedQueue<>();
        AtomicInteger read = new AtomicInteger();
        workers.run(parts, () -> "checked " + read + " of " + Quantities.count(parts.size(), "part"), part -> {
            try (PartReader reader = new PartReader(folder, part)) {
                for (Entry entry = reader.next(); entry != null; entry = reader.next()) {
                    entries.accept(entry);
                }
            } catch (IOException e) {
                problems.add(FileErrors.cause(e));
            }
            read.incrementAndGet();
        });
        if (!problems.isEmpty()) {
            throw damaged(problems.size() + " of " + Quantities.count(parts.size(), "part") + " cannot be used:\n  "
                    + problems.stream().sorted().limit(PROBLEMS_NAMED).collect(Collectors.joining("\n  ")));
        }
    }

    private static CommandFailure damaged(String problem) {
        return new CommandFailure(
                ExitCode.FAILURE,
                problem,
                "nothing was written. Fetch these files again from another copy, or use another backup");
    }

    /** Without the entries that later scans have superseded. */
    static SortedMap<String, Long> keysByBucket(List<Part> parts) {
        SortedMap<String, Long> keys = new TreeMap<>();
        for (Part part : parts) {
            part.getCountsList().stream()
                    .filter(count -> !part.getSupersededBucketsList().contains(count.getBucket()))
                    .forEach(count -> keys.merge(count.getBucket(), count.getKeys(), Long::sum));
        }
        return keys;
    }

    /** The entries of each bucket: its changes in an incremental one, and else what its scans have read. */
    SortedMap<String, Long> keysByBucket() {
        SortedMap<String, Long> keys = keysByBucket(manifest.getPartsList());
        changesAfterScans().forEach((bucket, changes) -> keys.merge(bucket, -changes, Long::sum));
        return keys;
    }

    /** Of the buckets that it has in full. */
    SortedMap<String, Long> changesAfterScans() {
        SortedMap<String, Long> changes = keysByBucket(
                manifest.getPartsList().stream().filter(PartNames::holdsChanges).toList());
        incrementalBuckets(manifest).forEach(changes::remove);
        return changes;
    }

    long keys() {
        return keysByBucket().values().stream().mapToLong(Long::longValue).sum();
    }

    long fileBytes() {
        return manifest.getPartsList().stream().mapToLong(Part::getFileBytes).sum();
    }

    long partialKeys() {
        return manifest.getPartsList().stream().mapToLong(Part::getPartialKeys).sum();
    }

    /** Of the cluster that was read. Backups of earlier releases do not say, so their largest N stands for it. */
    int replicas() {
        return manifest.getReplicas() != 0
                ? manifest.getReplicas()
                : manifest.getBucketsList().stream()
                        .mapToInt(Bucket::getN)
                        .max()
                        .orElse(0);
    }

    boolean isIncrement() {
        return !manifest.getParentId().isEmpty();
    }

    /** The buckets of which it has only the changes since its parent. */
    static List<String> incrementalBuckets(Manifest manifest) {
        return manifest.getFeedsList().stream()
                .filter(Feed::getIncremental)
                .map(Feed::getBucket)
                .toList();
    }

    List<String> missingNodes() {
        return manifest.getFeedsList().stream()
                .flatMap(feed -> feed.getMissingNodesList().stream())
                .distinct()
                .sorted()
                .toList();
    }

    void warnOfMissingNodes(Consumer<String> messages) {
        if (!missingNodes().isEmpty()) {
            messages.accept("warning: " + folder + " was made without " + String.join(", ", missingNodes())
                    + ", and lacks the changes that no other node held");
        }
    }

    Instant start() {
        return Instant.ofEpochSecond(manifest.getStartTime().getSeconds());
    }

    String summary() {
        return (isIncrement() ? "an increment of " : "") + Quantities.count(keys(), "key") + " in "
                + Quantities.count(manifest.getBucketsCount(), "bucket") + ", "
                + Quantities.bytes(fileBytes())
                + (manifest.getOmittedBucketsCount() == 0
                        ? ""
                        : ", without " + String.join(" and ", manifest.getOmittedBucketsList()));
    }

    JsonObject json() {
        JsonObject json = new JsonObject();
        json.addProperty("id", manifest.getId());
        json.addProperty("clusterId", manifest.getClusterId());
        json.addProperty("startTime", start().toString());
        json.addProperty("keys", keys());
        json.addProperty("partialKeys", partialKeys());
        json.addProperty("fileBytes", fileBytes());
        json.addProperty("users", manifest.getUsersCount());
        SortedMap<String, Long> buckets = keysByBucket();
        manifest.getBucketsList().forEach(bucket -> buckets.putIfAbsent(bucket.getName(), 0L));
        json.add("buckets", Json.numbers(buckets));
        json.add("omittedBuckets", Json.strings(manifest.getOmittedBucketsList()));
        if (isIncrement()) {
            json.addProperty("parentId", manifest.getParentId());
            json.add("incrementalBuckets", Json.strings(incrementalBuckets(manifest)));
            json.add("missingNodes", Json.strings(missingNodes()));
        }
        return json;
    }
}
