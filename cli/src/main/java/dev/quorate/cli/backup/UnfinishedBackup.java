package dev.quorate.cli.backup;

import com.google.protobuf.ByteString;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.FileErrors;
import dev.quorate.cli.terminal.FileLocks;
import dev.quorate.cli.terminal.Quantities;
import dev.quorate.files.DurableFiles;
import dev.quorate.proto.admin.v1.Bucket;
import dev.quorate.proto.backup.v1.CreateProgress;
import dev.quorate.proto.backup.v1.Feed;
import dev.quorate.proto.backup.v1.Manifest;
import dev.quorate.proto.backup.v1.Part;
import dev.quorate.proto.files.CheckedJson;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A backup that is being written, by one process. {@code unfinished.json} lists the parts that are synced, and where each scan goes on after them; so a
 * crash at any moment loses only the open parts, and no key is written twice. Threads may share it.
 */
final class UnfinishedBackup implements AutoCloseable {
    static final String PROGRESS = "unfinished.json";

    private static final String LOCK = "unfinished.lock";

    private final Path folder;
    private final FileChannel lock;
    private CreateProgress progress;

    private UnfinishedBackup(Path folder, FileChannel lock, CreateProgress progress) {
        this.folder = folder;
        this.lock = lock;
        this.progress = progress;
    }

    /** A new backup begins with that manifest and those counts of locks. One that is continued keeps its own. */
    static UnfinishedBackup open(Path folder, Manifest fresh, ByteString counts) throws IOException {
        DurableFiles.createPrivateFolder(folder);
        requireUnused(folder);
        FileChannel lock = FileChannel.open(folder.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            if (!FileLocks.tryLock(lock)) {
                throw CommandFailure.precondition(
                        "another kvctl is writing the backup in " + folder, "wait until it has ended");
            }
            requireUnused(folder); // the holder of the lock may have finished meanwhile
            CreateProgress progress =
                    Files.exists(folder.resolve(PROGRESS)) ? continued(folder, fresh) : begun(folder, fresh, counts);
            deleteUnlisted(folder, progress.getManifest());
            return new UnfinishedBackup(folder, lock, progress);
        } catch (IOException | RuntimeException failed) {
            lock.close();
            throw failed;
        }
    }

    private static void requireUnused(Path folder) throws IOException {
        List<String> names = names(folder);
        if (names.contains(Backup.MANIFEST)) {
            throw CommandFailure.precondition(
                    folder + " holds a finished backup; nothing was written", "name a new folder");
        }
        List<String> foreign = names.stream()
                .filter(name -> !name.startsWith("unfinished.") && !name.equals("lost+found"))
                .toList();
        if (!names.contains(PROGRESS) && !foreign.isEmpty()) {
            throw CommandFailure.precondition(
                    folder + " is not empty: it has " + Quantities.count(foreign.size(), "file") + ", such as "
                            + foreign.get(0) + "; nothing was written",
                    "name a new folder");
        }
    }

    private static CreateProgress begun(Path folder, Manifest fresh, ByteString counts) throws IOException {
        CreateProgress progress = CreateProgress.newBuilder()
                .setManifest(fresh)
                .setFirstCounts(counts)
                .addAllScans(BucketSelection.scans(fresh))
                .addAllRanges(Collections.nCopies(HashRange.COUNT, CreateProgress.Range.getDefaultInstance()))
                .build();
        DurableFiles.replace(folder.resolve(PROGRESS), CheckedJson.bytesOf(progress));
        return progress;
    }

    private static CreateProgress continued(Path folder, Manifest fresh) {
        try {
            CreateProgress progress = CheckedFiles.read(folder.resolve(PROGRESS), CreateProgress.newBuilder())
                    .build();
            Manifest begun = progress.getManifest();
            if (!begun.getParentId().equals(fresh.getParentId())) {
                throw CommandFailure.precondition(
                        "the backup in " + folder + " began "
                                + (begun.getParentId().isEmpty()
                                        ? "without --since"
                                        : "with --since " + begun.getParentFolder())
                                + "; nothing was written",
                        "continue it in the same way, or name a new folder");
            }
            // A bucket that was created meanwhile may need another format, which the end of the backup sets.
            if (!begun.getClusterId().equals(fresh.getClusterId()) || !Backup.isKnownFormat(begun.getFormat())) {
                throw CommandFailure.precondition(
                        folder + " holds an unfinished backup of cluster " + begun.getClusterId() + " ("
                                + begun.getFormat() + "), and this is cluster " + fresh.getClusterId()
                                + "; nothing was written",
                        "name a new folder");
            }
            for (Part part : begun.getPartsList()) {
                PartReader.checkFile(folder, part);
            }
            // The kvctl of 1.4.0 has not listed them.
            return progress.getScansCount() > 0
                    ? progress
                    : progress.toBuilder()
                            .addAllScans(BucketSelection.scans(begun))
                            .build();
        } catch (IOException e) {
            throw new CommandFailure(
                    ExitCode.FAILURE,
                    "cannot continue the backup: " + FileErrors.cause(e),
                    "begin again in a new folder",
                    e);
        }
    }

    private static void deleteUnlisted(Path folder, Manifest manifest) throws IOException {
        Set<String> listed = manifest.getPartsList().stream().map(Part::getName).collect(Collectors.toSet());
        for (String name : names(folder)) {
            if (PartNames.isValid(name.replace(DurableFiles.TEMPORARY, "")) && !listed.contains(name)) {
                Files.delete(folder.resolve(name));
            }
        }
    }

    private static List<String> names(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .sorted()
                    .toList();
        }
    }

    /** With the parts so far. */
    synchronized Backup soFar() {
        return new Backup(folder, progress.getManifest());
    }

    synchronized List<HashRange> openRanges() {
        return IntStream.range(0, HashRange.COUNT)
                .filter(number -> !progress.getRanges(number).getDone())
                .mapToObj(HashRange::new)
                .toList();
    }

    synchronized ByteString pageToken(HashRange range) {
        return progress.getRanges(range.number()).getPageToken();
    }

    /** The buckets that are left to scan in that range; an empty name stands for all. */
    synchronized List<String> openScans(HashRange range) {
        return progress.getScansList().subList(finishedScans(range), progress.getScansCount());
    }

    private int finishedScans(HashRange range) {
        return progress.getRanges(range.number()).getFinishedScans();
    }

    synchronized boolean hasScanned() {
        return progress.getRangesList().stream()
                .anyMatch(range ->
                        range.getFinishedScans() > 0 || !range.getPageToken().isEmpty());
    }

    /** From before the first key was read; empty if the nodes did not count then. */
    synchronized ByteString firstCounts() {
        return progress.getFirstCounts();
    }

    synchronized List<String> heldFeeds() {
        return progress.getHeldFeedsList();
    }

    synchronized void noteHeld(Collection<String> buckets) throws IOException {
        save(progress.toBuilder().clearHeldFeeds().addAllHeldFeeds(buckets));
    }

    /** With the cursor after its last part; empty if the backup does not follow that bucket. */
    synchronized Optional<Feed> feedOf(String bucket) {
        return progress.getManifest().getFeedsList().stream()
                .filter(feed -> feed.getBucket().equals(bucket))
                .findFirst();
    }

    /** Call before the scans begin. */
    synchronized void follow(Feed fresh) throws IOException {
        CreateProgress.Builder next = withoutFeed(fresh.getBucket());
        next.getManifestBuilder().addFeeds(fresh);
        save(next);
    }

    synchronized PartWriter nextPart(HashRange range) throws IOException {
        return new PartWriter(
                folder,
                nextOf(PartNames.seriesOf(range)).setFirstHash(range.first()).setLastHash(range.last()));
    }

    synchronized PartWriter nextChanges(Bucket bucket) throws IOException {
        return new PartWriter(folder, nextOf(PartNames.seriesOfChanges(bucket)));
    }

    private Part.Builder nextOf(String series) {
        return Part.newBuilder()
                .setName(PartNames.next(series, progress.getManifest().getPartsList()));
    }

    /** The feeds whose changes are not all written yet, each with the cursor after its last part. */
    synchronized List<Feed> openFeeds() {
        return progress.getManifest().getFeedsList().stream()
                .filter(feed -> feed.getIncremental()
                        && !progress.getFinishedFeedsList().contains(feed.getBucket()))
                .toList();
    }

    /** @param part null if the pages had no keys */
    synchronized void recordChanges(Feed after, @Nullable Part part, boolean finished) throws IOException {
        CreateProgress.Builder next = withoutFeed(after.getBucket());
        next.getManifestBuilder().addFeeds(after);
        if (part != null) {
            next.getManifestBuilder().addParts(part);
        }
        if (finished && !progress.getFinishedFeedsList().contains(after.getBucket())) {
            next.addFinishedFeeds(after.getBucket());
        }
        save(next);
    }

    /**
     * Discards all that was read of the bucket, and adds a scan of it. No other scan of it may be under way or still to come.
     *
     * @param fresh null if the bucket has no feed any more
     */
    synchronized void saveInFull(Bucket bucket, @Nullable Feed fresh) throws IOException {
        Map<Boolean, List<Part>> discarded = progress.getManifest().getPartsList().stream()
                .collect(Collectors.partitioningBy(
                        part -> part.getName().startsWith(PartNames.seriesOfChanges(bucket))));
        CreateProgress.Builder next = withoutFeed(bucket.getName());
        next.getManifestBuilder().clearParts();
        for (Part part : discarded.getOrDefault(false, List.of())) {
            Part.Builder kept = part.toBuilder();
            if (Backup.keysByBucket(List.of(part)).containsKey(bucket.getName())) {
                kept.addSupersededBuckets(bucket.getName());
            }
            next.getManifestBuilder().addParts(kept);
        }
        if (!BucketSelection.names(next.getManifest().getBucketsList()).contains(bucket.getName())) {
            next.getManifestBuilder().addBuckets(bucket);
        }
        next.addScans(bucket.getName()).getRangesBuilderList().forEach(range -> range.setDone(false));
        if (fresh != null) {
            next.getManifestBuilder().addFeeds(fresh);
        }
        save(next);
        for (Part part : discarded.getOrDefault(true, List.of())) {
            Files.delete(folder.resolve(part.getName()));
        }
    }

    private CreateProgress.Builder withoutFeed(String bucket) {
        CreateProgress.Builder next = progress.toBuilder();
        next.getManifestBuilder()
                .clearFeeds()
                .addAllFeeds(progress.getManifest().getFeedsList().stream()
                        .filter(feed -> !feed.getBucket().equals(bucket))
                        .toList());
        return next;
    }

    /**
     * @param part null if the pages had no keys
     * @param nextPageToken empty at the end of a scan
     */
    synchronized void record(HashRange range, @Nullable Part part, ByteString nextPageToken) throws IOException {
        CreateProgress.Builder next = progress.toBuilder();
        int finished = finishedScans(range) + (nextPageToken.isEmpty() ? 1 : 0);
        next.getRangesBuilder(range.number())
                .setPageToken(nextPageToken)
                .setFinishedScans(finished)
                .setDone(finished == progress.getScansCount());
        if (part != null) {
            next.getManifestBuilder().addParts(part);
        }
        save(next);
    }

    private void save(CreateProgress.Builder next) throws IOException {
        DurableFiles.replace(folder.resolve(PROGRESS), CheckedJson.bytesOf(next.build()));
        progress = next.build();
    }

    /** @param complete is written with its parts in order; changes have no range, and keep their order at the front */
    synchronized Backup finish(Manifest complete) throws IOException {
        Manifest manifest = complete.toBuilder()
                .clearParts()
                .addAllParts(complete.getPartsList().stream()
                        .sorted(Comparator.comparing(Part::getFirstHash))
                        .toList())
                .build();
        DurableFiles.replace(folder.resolve(Backup.MANIFEST), CheckedJson.bytesOf(manifest));
        Files.delete(folder.resolve(PROGRESS));
        Files.delete(folder.resolve(LOCK));
        return new Backup(folder, manifest);
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}
