package dev.quorate.server.storage;

import dev.quorate.core.model.NodeId;
import dev.quorate.files.DurableFiles;
import dev.quorate.server.system.IdentityFile;
import dev.quorate.server.system.JoinedFile;
import dev.quorate.server.system.RecoverFile;
import dev.quorate.server.system.SalvageFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Data that the cluster no longer wants from this node. It moves into a folder of the data directory, which may be a mount and cannot be renamed, so that the
 * node can join with an empty disk.
 */
public final class FormerData {
    private static final Logger LOG = LoggerFactory.getLogger(FormerData.class);

    /** Names the folder while files move, so that a start after a crash completes the move. */
    private static final String MARK = "moving-aside";

    /** The folder with a node's parts of snapshots. */
    public static final String SNAPSHOTS = "snapshots";

    private static final String OWN_FILES = "{log,lmdb,bucket-*.zdict," + RecoverFile.NAME + "," + SalvageFile.NAME
            + "," + IdentityFile.NAME + "," + JoinedFile.UUID_NAME + "," + JoinedFile.SETTINGS.fileName() + ","
            + JoinedFile.VOTES.fileName() + "}";

    /** Why the data was set aside. Its folder is named for that and for the node, such as {@code left-n4}. */
    public enum Fate {
        /** The node had handed over all its data. */
        LEFT,
        /** It may hold writes that exist nowhere else, so only an operator deletes it. */
        REMOVED,
        /** The cluster gave it up while the other owners had their data. */
        REPLACED;

        private String prefix() {
            return name().toLowerCase(Locale.ROOT) + "-";
        }
    }

    private FormerData() {}

    /** The files and folders by which a directory belongs to a node. */
    public static List<Path> filesOfNode(Path directory) throws IOException {
        return Files.isDirectory(directory) ? list(directory, OWN_FILES) : List.of();
    }

    /** Call with the storage closed. */
    public static void moveAside(Path directory, NodeId node, Fate fate) throws IOException {
        String wanted = fate.prefix() + node;
        String name = wanted;
        // From an earlier cluster, or an earlier disk of this member.
        for (int number = 2; Files.exists(directory.resolve(name)); number++) {
            name = wanted + "." + number;
        }
        DurableFiles.replace(directory.resolve(MARK), name.getBytes(StandardCharsets.UTF_8));
        complete(directory);
    }

    /** Completes a move that has begun, if any. Call before anything else reads the directory. */
    @SuppressWarnings("try")
    public static void complete(Path directory) throws IOException {
        Path mark = directory.resolve(MARK);
        if (!Files.exists(mark)) {
            return;
        }
        try (DirectoryLock lock = DirectoryLock.acquire(directory)) {
            Path folder = DataDirectory.create(directory.resolve(Files.readString(mark)));
            List<Path> files = new ArrayList<>(filesOfNode(directory));
            // They share the runs, so deleting the former data without them would free nothing.
            files.addAll(list(directory, SNAPSHOTS));
            for (Path file : files) {
                Files.move(file, folder.resolve(file.getFileName()));
            }
            DurableFiles.sync(folder);
            DurableFiles.sync(directory);
            Files.delete(mark);
            DurableFiles.sync(directory);
            LOG.warn("moved the former data to {}; this node asks the cluster to admit it with an empty disk", folder);
        }
    }

    /** Deletes the data of a node that left at once if its successor could not hold as much beside it, and so might never get a slot. */
    public static void makeRoom(Path directory, long freeBytes) throws IOException {
        if (bytes(directory, Fate.LEFT) > freeBytes) {
            delete(directory, Fate.LEFT);
        }
    }

    /** The size of all data with that fate; 0 if there is none. */
    public static long bytes(Path directory, Fate fate) throws IOException {
        long bytes = 0;
        for (Path folder : folders(directory, fate)) {
            bytes += FileTree.sum(FileTree.sizes(folder));
        }
        return bytes;
    }

    /** Returns false, after a warning, if some of it is left. */
    public static boolean delete(Path directory, Fate fate) {
        try {
            for (Path folder : folders(directory, fate)) {
                FileTree.delete(folder);
                LOG.info("deleted {}", folder);
            }
            return true;
        } catch (IOException failed) {
            LOG.warn("cannot delete the former data in {}: {}", directory, failed.toString());
            return false;
        }
    }

    private static List<Path> folders(Path directory, Fate fate) throws IOException {
        return Files.isDirectory(directory) ? list(directory, fate.prefix() + "n[0-9]*") : List.of();
    }

    private static List<Path> list(Path directory, String glob) throws IOException {
        List<Path> found = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, glob)) {
            files.forEach(found::add);
        }
        return found;
    }
}
