package dev.quorate.server.storage;

import dev.quorate.server.storage.runs.RunDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Watches the directory of the tables. At each step it builds what a kill and what a loss of power would leave there, and has both images checked.
 *
 * <p>A kill leaves all that was written. After a loss of power, each page of a file that was not synced may be lost, as may its new length, and each
 * change of a directory that was not synced. Files named {@code *.mdb} lose nothing, since LMDB syncs their commits. No other thread may write
 * during a step.
 */
public class CrashImages implements RunDisk {
    private static final int PAGE_BYTES = 4096;
    private static final int PAGE_SIZE_AT = 40;
    private static final int LAST_PAGE_AT = 136;

    /** Throws if a node that starts on the image breaks a promise. It may change the image. */
    public interface ImageCheck {
        void check(Path image) throws IOException;
    }

    /** A file or a directory, whatever its names are. */
    private static final class Inode {
        boolean isDirectory;
        byte[] written = {};
        byte[] synced = {};
        Map<String, Inode> entries = Map.of();
        Map<String, Inode> syncedEntries = Map.of();
    }

    private final Path directory;
    private final SplittableRandom random;
    private final ImageCheck check;
    private final Map<Object, Inode> inodes = new HashMap<>();
    private final Set<String> steps = new TreeSet<>();

    public CrashImages(Path directory, SplittableRandom random, ImageCheck check) {
        this.directory = directory;
        this.random = random;
        this.check = check;
    }

    /** Counts all that exists now as durable. Call when the tables are open. */
    public void begin() throws IOException {
        inodes.clear();
        look(directory);
        for (Inode inode : inodes.values()) {
            inode.synced = inode.written;
            inode.syncedEntries = inode.entries;
        }
    }

    /** The kinds of steps that were checked. */
    public Set<String> steps() {
        return steps;
    }

    @Override
    public void syncFile(Path file, Runnable sync) {
        reached("written");
        try {
            Inode inode = look(file);
            inode.synced = inode.written;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Override
    public void syncDirectory(Path synced) throws IOException {
        reached("files synced");
        Inode inode = look(synced);
        inode.syncedEntries = inode.entries;
        reached("directory synced");
    }

    @Override
    public void delete(Path file) throws IOException {
        if (Files.exists(file)) {
            inodes.remove(Files.readAttributes(file, BasicFileAttributes.class).fileKey());
            Files.delete(file);
            reached("deleted");
        }
    }

    @Override
    public void reached(String step) {
        if (!inodes.isEmpty()) {
            steps.add(step);
            crash(step, false);
            crash(step, true);
        }
    }

    private void crash(String step, boolean powerLoss) {
        try {
            Path image = FastDirectory.create("quorate-image-");
            try {
                build(look(directory), image, powerLoss);
                check.check(image);
            } finally {
                FastDirectory.delete(image);
            }
        } catch (IOException | RuntimeException | AssertionError broken) {
            throw new AssertionError(
                    "after " + (powerLoss ? "a loss of power" : "a kill") + " at the step '" + step + "': "
                            + broken.getMessage(),
                    broken);
        }
    }

    /** Replaces the directory by what a loss of power leaves of it. Call with the tables closed. */
    public void losePower() throws IOException {
        Inode root = look(directory);
        FastDirectory.delete(directory);
        build(root, directory, true);
        inodes.clear();
    }

    private Inode look(Path path) throws IOException {
        BasicFileAttributes attributes = Files.readAttributes(path, BasicFileAttributes.class);
        Inode inode = inodes.computeIfAbsent(attributes.fileKey(), key -> new Inode());
        inode.isDirectory = attributes.isDirectory();
        if (inode.isDirectory) {
            inode.entries = new TreeMap<>();
            try (DirectoryStream<Path> files = Files.newDirectoryStream(path, file -> !file.endsWith("lock.mdb"))) {
                for (Path file : files) {
                    inode.entries.put(file.getFileName().toString(), look(file));
                }
            }
        } else if (path.toString().endsWith(".mdb")) {
            inode.written = usedPages(path);
            inode.synced = inode.written;
        } else {
            inode.written = Files.readAllBytes(path);
        }
        return inode;
    }

    /** The rest of the file is a long hole. {@link LmdbFile} shows the layout. */
    private static byte[] usedPages(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file)) {
            ByteBuffer metas = ByteBuffer.allocate(1 << 16).order(ByteOrder.nativeOrder());
            channel.read(metas, 0);
            int pageBytes = metas.getInt(PAGE_SIZE_AT);
            long lastPage = Math.max(metas.getLong(LAST_PAGE_AT), metas.getLong(pageBytes + LAST_PAGE_AT));
            ByteBuffer used = ByteBuffer.allocate((int) Math.min(channel.size(), (lastPage + 1) * pageBytes));
            channel.read(used, 0);
            return used.array();
        }
    }

    private void build(Inode inode, Path target, boolean powerLoss) throws IOException {
        if (!inode.isDirectory) {
            Files.write(target, powerLoss ? torn(inode) : inode.written);
            return;
        }
        Files.createDirectories(target);
        Set<String> names = new TreeSet<>(inode.entries.keySet());
        names.addAll(inode.syncedEntries.keySet());
        for (String name : names) {
            Inode entry = (powerLoss && random.nextBoolean() ? inode.syncedEntries : inode.entries).get(name);
            if (entry != null) {
                build(entry, target.resolve(name), powerLoss);
            }
        }
    }

    private byte[] torn(Inode file) {
        byte[] left = Arrays.copyOf(file.synced, random.nextBoolean() ? file.synced.length : file.written.length);
        int length = Math.min(left.length, file.written.length);
        for (int at = 0; at < length; at += PAGE_BYTES) {
            if (random.nextBoolean()) {
                System.arraycopy(file.written, at, left, at, Math.min(PAGE_BYTES, length - at));
            }
        }
        return left;
    }
}
