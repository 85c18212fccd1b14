package dev.quorate.server.storage.snapshot;

import dev.quorate.core.storage.WriteBatch;
import dev.quorate.files.DurableFiles;
import dev.quorate.files.FileMode;
import dev.quorate.server.storage.DataDirectory;
import dev.quorate.server.storage.DirectoryLock;
import dev.quorate.server.storage.FileTree;
import dev.quorate.server.storage.FormerData;
import dev.quorate.server.storage.LmdbFile;
import dev.quorate.server.storage.damage.UnreadablePages;
import dev.quorate.server.storage.lmdb.RestoredTables;
import dev.quorate.server.storage.runs.RunDisk;
import dev.quorate.server.storage.runs.RunFolder;
import dev.quorate.server.system.NativeLibraries;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * Fills a data directory from a part. A mark keeps nodes off the directory from the first file until {@link #complete}, and lets a repeated restore keep
 * the runs that it has. It never changes a file of the part.
 */
public final class PartRestore implements AutoCloseable {
    private static final String MARK = "restoring";
    private static final long STEP_BYTES = 64 << 20;

    private final Path directory;
    private final Path lmdb;
    private final DirectoryLock lock;

    private PartRestore(Path directory, DirectoryLock lock) {
        this.directory = directory;
        this.lmdb = directory.resolve("lmdb");
        this.lock = lock;
    }

    /** Call before a node starts on the directory. */
    public static void requireNoneUnderWay(Path directory) throws IOException {
        if (isUnderWay(directory)) {
            throw new IOException("the restore into " + directory
                    + " is unfinished, so the node was not started. Next: run the same 'kvnode restore' again");
        }
    }

    public static boolean isUnderWay(Path directory) {
        return Files.exists(directory.resolve(MARK));
    }

    /** For a node that has fetched its part while its empty storage was open: {@link #begin} will discard that storage. */
    public static void claim(Path directory) throws IOException {
        DurableFiles.replace(directory.resolve(MARK), new byte[0]);
    }

    /** Refuses a directory with any file of a node, unless an unfinished restore has left it there. Snapshots may stay. */
    public static void requireEmpty(Path directory) throws IOException {
        List<Path> found = isUnderWay(directory) ? List.of() : FormerData.filesOfNode(directory);
        if (!found.isEmpty()) {
            throw new IOException(
                    directory + " has the files of a node, such as " + found.get(0)
                            + ". Nothing was written. Next: name an empty directory with --dir, or stop that node and move its files away");
        }
    }

    /** @param source stands for the files that will be restored; the runs of another source are not kept, and an empty one keeps none */
    public static PartRestore begin(Path directory, String source) throws IOException {
        DataDirectory.requireAccess(DataDirectory.create(directory));
        PartRestore restore = new PartRestore(directory, DirectoryLock.acquire(directory));
        try {
            requireEmpty(directory);
            restore.clear(source);
            return restore;
        } catch (IOException | RuntimeException failure) {
            restore.close();
            throw failure;
        }
    }

    private void clear(String source) throws IOException {
        Path mark = directory.resolve(MARK);
        boolean sameSource = !source.isEmpty()
                && Files.exists(mark)
                && Files.readString(mark).equals(source);
        for (Path file : FormerData.filesOfNode(directory)) {
            if (!sameSource || !file.equals(lmdb)) {
                FileTree.delete(file);
            }
        }
        Files.deleteIfExists(LmdbFile.ofEnvironment(lmdb));
        DurableFiles.sync(directory);
        DurableFiles.replace(mark, source.getBytes(StandardCharsets.UTF_8));
        NativeLibraries.prepare(directory);
        DataDirectory.turnOffCopyOnWrite(directory);
        DataDirectory.create(lmdb);
    }

    /**
     * Links the runs if they are on the same file system, and otherwise copies them.
     *
     * @param salvage leaves out the missing runs, and copies the others with zeros for their unreadable pages
     * @param restored receives further bytes
     */
    public void bring(Path folder, PartFiles files, boolean salvage, LongConsumer restored) throws IOException {
        RunFolder runs = new RunFolder(lmdb, RunDisk.REAL);
        Path runFolder = DataDirectory.create(lmdb.resolve(RunFolder.NAME));
        List<PartFiles.LinkedRun> toCopy = new ArrayList<>();
        for (PartFiles.LinkedRun run : files.runs()) {
            Path source = folder.resolve(run.path());
            Path target = runs.file(run.id());
            if (Files.exists(target) || (salvage ? Files.notExists(source) : link(source, target))) {
                restored.accept(run.bytes());
            } else {
                toCopy.add(run);
            }
        }
        requireRoom(files.tables().bytes()
                + toCopy.stream().mapToLong(PartFiles.LinkedRun::bytes).sum());
        for (PartFiles.LinkedRun run : toCopy) {
            copy(folder.resolve(run.path()), runs.file(run.id()), salvage, restored);
        }
        copy(folder.resolve(files.tables().path()), LmdbFile.ofEnvironment(lmdb), false, restored);
        DurableFiles.sync(runFolder);
    }

    /** A link shares its owner and its permissions, which a node must not have to change in the part. */
    private boolean link(Path source, Path target) throws IOException {
        if (!Files.isWritable(source) || !Files.getOwner(source).equals(Files.getOwner(lmdb))) {
            return false;
        }
        try {
            Files.createLink(target, source.toRealPath());
        } catch (FileSystemException | UnsupportedOperationException elsewhere) {
            return false;
        }
        // The tool that fetched the part may have left it in the page cache.
        DurableFiles.sync(target);
        return true;
    }

    private void requireRoom(long bytes) throws IOException {
        long freeBytes = directory.toFile().getUsableSpace();
        if (bytes > freeBytes) {
            throw new IOException(
                    "the restore needs %d MiB more in %s, which has %d MiB free. Next: free or add space, and run the same command again"
                            .formatted((bytes >> 20) + 1, directory, freeBytes >> 20));
        }
    }

    /** The file has its name only when it is whole. It keeps its time, so that later snapshots give it the same name. */
    private static void copy(Path source, Path target, boolean salvage, LongConsumer copied) throws IOException {
        Path unfinished = target.resolveSibling("copy.new");
        try (FileChannel from = FileChannel.open(source);
                DurableFiles.Draft draft = DurableFiles.begin(target, unfinished, FileMode.OWNER_ONLY)) {
            FileChannel to = draft.channel();
            if (salvage) {
                UnreadablePages.copyReadable(from, to);
                copied.accept(from.size());
            } else {
                long position = 0;
                for (long bytes; (bytes = from.transferTo(position, STEP_BYTES, to)) > 0; position += bytes) {
                    copied.accept(bytes);
                }
            }
            Files.setLastModifiedTime(unfinished, Files.getLastModifiedTime(source));
            draft.replace();
        }
    }

    /** Call after {@link #bring}, or without it for a node that starts empty. */
    public void store(WriteBatch changes, int format) throws IOException {
        RestoredTables.prepare(lmdb, changes, format);
        DurableFiles.sync(lmdb);
    }

    /** Call when the directory also has the node's identity and settings. */
    public void complete() throws IOException {
        DurableFiles.sync(directory);
        Files.delete(directory.resolve(MARK));
        DurableFiles.sync(directory);
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}
