package dev.quorate.files;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Writes files and folders that survive a loss of power. When a method returns, the content and the name are on the disk.
 *
 * <p>A file is written under a temporary name, synced, and renamed; then its folder is synced. So a reader, or the next start after a crash, finds the former
 * file or the whole new one. Only {@link #overwrite} and {@link #append} change a file in place. If only the sync of the folder fails, the file has its name,
 * and the failure is a {@link NotSyncedException}.
 */
public final class DurableFiles {
    /** The end of the name of a file that is not complete yet. */
    public static final String TEMPORARY = ".tmp";

    /** Btrfs stores smaller new files in its metadata, where a full disk does not allow overwriting them. */
    private static final int BLOCK_BYTES = 4096;

    private DurableFiles() {}

    /** Creates or replaces a file that only its owner can read. One process at a time may write it. */
    public static void replace(Path file, byte[] content) throws IOException {
        replace(file, content, FileMode.OWNER_ONLY);
    }

    /** The same for a text, in UTF-8. */
    public static void replace(Path file, String text) throws IOException {
        replace(file, text, FileMode.OWNER_ONLY);
    }

    public static void replace(Path file, String text, FileMode mode) throws IOException {
        replace(file, text.getBytes(StandardCharsets.UTF_8), mode);
    }

    public static void replace(Path file, byte[] content, FileMode mode) throws IOException {
        try (Draft draft = begin(file, temporary(file), mode)) {
            writeAll(draft.channel, content);
            draft.replace();
        }
    }

    /** As {@link #replace(Path, byte[])}, for a small file that {@link #overwrite} must be able to change on a full disk. */
    public static void replaceInOwnBlock(Path file, byte[] content) throws IOException {
        try (Draft draft = begin(file, temporary(file), FileMode.OWNER_ONLY)) {
            writeAll(draft.channel, Arrays.copyOf(content, Math.max(content.length, BLOCK_BYTES)));
            draft.channel.force(true);
            draft.channel.truncate(content.length);
            draft.replace();
        }
    }

    /** Replaces a user's file, or the file that a link leads to. It keeps its owner, group and mode, so that its readers can still open it. */
    public static void replaceKeepingAccess(Path file, byte[] content) throws IOException {
        Path real = file.toRealPath();
        try (Draft draft = begin(real, uniqueTemporary(real), FileMode.OWNER_ONLY)) {
            writeAll(draft.channel, content);
            PosixFileAttributeView view = Files.getFileAttributeView(draft.temporary, PosixFileAttributeView.class);
            if (view != null) {
                PosixFileAttributes former = Files.readAttributes(real, PosixFileAttributes.class);
                view.setOwner(former.owner());
                view.setGroup(former.group());
                view.setPermissions(former.permissions());
            }
            draft.replace();
        }
    }

    /** @throws FileAlreadyExistsException if the name is taken, also by a link that leads nowhere; nothing is changed then */
    public static void create(Path file, byte[] content, FileMode mode) throws IOException {
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            throw new FileAlreadyExistsException(file.toString());
        }
        try (Draft draft = begin(file, uniqueTemporary(file), mode)) {
            writeAll(draft.channel, content);
            draft.create();
        }
    }

    /** Fails as {@link #create} would for a name that is taken or a folder that cannot be written, and leaves no file. */
    public static void checkCreatable(Path file) throws IOException {
        Files.delete(Files.createFile(file));
    }

    /**
     * Begins a file that is too large to be held in memory.
     *
     * @param temporary is on the file system of {@code file}. What an earlier process has left under this name is deleted
     */
    public static Draft begin(Path file, Path temporary, FileMode mode) throws IOException {
        Files.deleteIfExists(temporary);
        try {
            return new Draft(
                    file, temporary, FileChannel.open(temporary, Set.of(CREATE_NEW, WRITE), mode.forFile(temporary)));
        } catch (NoSuchFileException noFolder) {
            throw naming(new NoSuchFileException(file.toString()), noFolder);
        } catch (AccessDeniedException denied) {
            throw naming(new AccessDeniedException(file.toString()), denied);
        }
    }

    /** The user does not know the temporary name. */
    private static IOException naming(IOException withName, IOException cause) {
        withName.initCause(cause);
        return withName;
    }

    /** The name under which {@link #replace} writes. It is always the same, so that what a crash leaves does not pile up. */
    public static Path temporary(Path file) {
        return file.resolveSibling(file.getFileName() + TEMPORARY);
    }

    /** A temporary name beside the file, for a folder in which the user or other processes keep files too. */
    public static Path uniqueTemporary(Path file) {
        return file.resolveSibling(
                "quorate-" + Long.toHexString(ThreadLocalRandom.current().nextLong()) + TEMPORARY);
    }

    /**
     * Writes over a file and cuts off what follows, which needs no free space unless the file grows. A loss of power may leave a mixture of both contents, unless
     * the new one fits into one sector and is no longer than the former.
     */
    public static void overwrite(Path file, byte[] content) throws IOException {
        try (FileChannel channel = FileChannel.open(file, WRITE)) {
            writeAll(channel, content);
            channel.truncate(content.length);
            channel.force(true);
        }
    }

    /** Creates the file if it is absent. It may also be a pipe or a device, which cannot be synced. */
    public static void append(Path file, byte[] content, FileMode mode) throws IOException {
        try (FileChannel channel = FileChannel.open(file, Set.of(CREATE, WRITE, APPEND), mode.forFile(file))) {
            boolean isRegular = Files.isRegularFile(file);
            // A rotation may have created it without a sync.
            boolean isNew = isRegular && channel.size() == 0;
            writeAll(channel, content);
            if (isRegular) {
                channel.force(true);
            }
            if (isNew) {
                syncRealName(file);
            }
        }
    }

    /** Gives a synced file, or a folder, another name on its file system. A file of that name is replaced. */
    public static void rename(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        syncName(to);
    }

    /** Creates the folder and its missing parents with this mode, and returns it. Folders that exist stay as they are. */
    public static Path createFolders(Path folder, FileMode mode) throws IOException {
        List<Path> missing = new ArrayList<>();
        for (Path each = folder.toAbsolutePath(); each != null && !Files.isDirectory(each); each = each.getParent()) {
            missing.add(each);
        }
        if (!missing.isEmpty()) {
            Files.createDirectories(folder, mode.forFolder(folder));
            for (Path created : missing) {
                syncName(created);
            }
        }
        return folder;
    }

    /** Creates a folder that only its owner can enter, unless it exists. Missing parents get the usual mode, since the user may keep other files there. */
    public static void createPrivateFolder(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            createFolders(folderOf(folder), FileMode.BY_UMASK);
            createFolders(folder, FileMode.OWNER_ONLY);
        }
    }

    /** Syncs a file that another program has written, or the names that were created, changed or deleted in a folder. */
    public static void sync(Path fileOrFolder) throws IOException {
        try (FileChannel channel = FileChannel.open(fileOrFolder, READ)) {
            channel.force(true);
        }
    }

    /** Some folders that users name cannot be synced, and must work all the same. A node calls {@link #sync} for its data directory, which tolerates nothing. */
    private static void syncName(Path path) throws NotSyncedException {
        try {
            sync(folderOf(path));
        } catch (IOException failure) {
            if (!meansNoSyncOfFolders(failure)) {
                throw new NotSyncedException(path, failure);
            }
        }
    }

    /** True for a folder that allows only to add entries, and for one whose file system has no such sync, as with some shared folders. */
    static boolean meansNoSyncOfFolders(IOException failure) {
        return failure instanceof AccessDeniedException || UnsupportedSync.isMeantBy(failure);
    }

    /** The name that a link leads to may be in another folder. */
    private static void syncRealName(Path file) throws IOException {
        try {
            syncName(file.toRealPath());
        } catch (NoSuchFileException nameless) {
            // A rotation has just moved it, or it is a deleted file behind /dev/stdout.
        }
    }

    private static Path folderOf(Path path) {
        return Objects.requireNonNull(path.toAbsolutePath().getParent(), "the root is never written");
    }

    private static void writeAll(FileChannel channel, byte[] content) throws IOException {
        for (ByteBuffer bytes = ByteBuffer.wrap(content); bytes.hasRemaining(); ) {
            channel.write(bytes);
        }
    }

    /** A file that is being written. It gets its name from {@link #replace} or {@link #create}; closing it before that deletes it. */
    public static final class Draft implements AutoCloseable {
        private final Path file;
        private final Path temporary;
        private final FileChannel channel;
        private boolean named;

        private Draft(Path file, Path temporary, FileChannel channel) {
            this.file = file;
            this.temporary = temporary;
            this.channel = channel;
        }

        /** Leave it open. */
        public FileChannel channel() {
            return channel;
        }

        /** Takes the place of any file of that name. */
        public void replace() throws IOException {
            takePlace();
            syncName(file);
        }

        /** As {@link #replace}, but it also fails in a folder that does not support a sync. */
        public void replaceStrictly() throws IOException {
            takePlace();
            sync(folderOf(file));
        }

        private void takePlace() throws IOException {
            finish();
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
            named = true;
        }

        /** @throws FileAlreadyExistsException if the name is taken */
        public void create() throws IOException {
            finish();
            try {
                // Unlike a rename, a link fails if another process takes the name at the same moment.
                Files.createLink(file, temporary);
            } catch (FileAlreadyExistsException taken) {
                throw naming(new FileAlreadyExistsException(file.toString()), taken);
            } catch (FileSystemException | UnsupportedOperationException noHardLinks) {
                Files.move(temporary, file);
            }
            Files.deleteIfExists(temporary);
            named = true;
            syncName(file);
        }

        private void finish() throws IOException {
            channel.force(true);
            channel.close();
        }

        @Override
        public void close() throws IOException {
            try (channel) {
                if (!named) {
                    Files.deleteIfExists(temporary);
                }
            }
        }
    }
}
