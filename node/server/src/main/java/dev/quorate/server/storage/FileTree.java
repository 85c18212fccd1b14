package dev.quorate.server.storage;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A folder with all that is in it. Symbolic links are not followed, and files that vanish meanwhile are no error. */
public final class FileTree {
    private FileTree() {}

    /** The size of each file by its identity, so that several hard links to it count once. */
    public static Map<Object, Long> sizes(Path folder) throws IOException {
        Map<Object, Long> sizes = new HashMap<>();
        Files.walkFileTree(folder, new PresentFiles() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                sizes.put(Objects.requireNonNullElse(attributes.fileKey(), file), attributes.size());
                return FileVisitResult.CONTINUE;
            }
        });
        return sizes;
    }

    public static long sum(Map<Object, Long> sizes) {
        return sizes.values().stream().mapToLong(Long::longValue).sum();
    }

    public static void delete(Path folder) throws IOException {
        Files.walkFileTree(folder, new PresentFiles() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                Files.deleteIfExists(file);
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult postVisitDirectory(Path emptied, @Nullable IOException failure) throws IOException {
                if (failure != null) {
                    throw failure;
                }
                Files.deleteIfExists(emptied);
                return FileVisitResult.CONTINUE;
            }
        });
    }

    private static class PresentFiles extends SimpleFileVisitor<Path> {
        @Override
        public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
            if (failure instanceof NoSuchFileException) {
                return FileVisitResult.CONTINUE;
            }
            throw failure;
        }
    }
}
