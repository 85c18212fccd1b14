package dev.quorate.server.storage;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.ring.NodeStatus;
import dev.quorate.server.system.DurableFile;
import dev.quorate.server.system.IdentityFile;
import dev.quorate.server.system.JoinedFile;
import dev.quorate.server.system.RecoverFile;
import dev.quorate.server.system.SalvageFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The data of a node that has left or was removed. It moves into a folder of the data directory, which may be a mount and cannot be renamed, so that the
 * node can join as a new one.
 */
public final class FormerData {
    private static final Logger LOG = LoggerFactory.getLogger(FormerData.class);

    /** Names the folder while files move, so that a start after a crash completes the move. */
    private static final String MARK = "moving-aside";

    private static final String LEAVERS = "left-n[0-9]*";

    private static final String OWN_FILES = "{log,lmdb,bucket-*.zdict," + RecoverFile.NAME + "," + SalvageFile.NAME
            + "," + IdentityFile.NAME + "," + JoinedFile.UUID_NAME + "," + JoinedFile.SETTINGS.fileName() + ","
            + JoinedFile.VOTES.fileName() + "}";

    private FormerData() {}

    /** Call with the storage closed. */
    public static void moveAside(Path directory, NodeId node, NodeStatus status) throws IOException {
        String wanted = status.name().toLowerCase(Locale.ROOT) + "-" + node;
        String name = wanted;
        // From an earlier cluster.
        for (int number = 2; Files.exists(directory.resolve(name)); number++) {
            name = wanted + "." + number;
        }
        DurableFile.write(directory.resolve(MARK), name.getBytes(StandardCharsets.UTF_8));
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
            for (Path file : list(directory, OWN_FILES)) {
                Files.move(file, folder.resolve(file.getFileName()));
            }
            sync(folder);
            sync(directory);
            Files.delete(mark);
            sync(directory);
            LOG.warn("moved the data of the former node to {}; this one joins as a new node", folder);
        }
    }

    /** Deletes the data of a node that left at once if its successor could not hold as much beside it, and so might never get a slot. */
    public static void makeRoom(Path directory, long freeBytes) throws IOException {
        long bytes = 0;
        for (Path folder : Files.isDirectory(directory) ? list(directory, LEAVERS) : List.<Path>of()) {
            try (Stream<Path> files = Files.walk(folder)) {
                bytes += files.mapToLong(file -> file.toFile().length()).sum();
            }
        }
        if (bytes > freeBytes) {
            deleteThatOfLeavers(directory);
        }
    }

    /** A node that left had handed over all its data. That of a removed one may hold writes that exist nowhere else, and stays. */
    public static void deleteThatOfLeavers(Path directory) {
        try {
            for (Path folder : list(directory, LEAVERS)) {
                try (Stream<Path> files = Files.walk(folder)) {
                    for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                        Files.delete(file);
                    }
                }
                LOG.info("deleted {}", folder);
            }
        } catch (IOException failed) {
            LOG.warn("cannot delete the data of a node that left, in {}: {}", directory, failed.toString());
        }
    }

    private static List<Path> list(Path directory, String glob) throws IOException {
        List<Path> found = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, glob)) {
            files.forEach(found::add);
        }
        return found;
    }

    private static void sync(Path folder) throws IOException {
        try (FileChannel channel = FileChannel.open(folder, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }
}
