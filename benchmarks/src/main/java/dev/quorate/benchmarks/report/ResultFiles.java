package dev.quorate.benchmarks.report;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import dev.quorate.files.DurableFiles;
import dev.quorate.files.FileMode;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/** Writes the results, charts and timelines that a user asks for. Files are synced; pipes and devices, which cannot be, are only written. */
public final class ResultFiles {
    private ResultFiles() {}

    public static void write(Path file, String text) throws IOException {
        byte[] content = text.getBytes(UTF_8);
        if (!Files.exists(file, NOFOLLOW_LINKS)) {
            DurableFiles.create(file, content, FileMode.BY_UMASK);
        } else if (Files.exists(file) && !Files.isRegularFile(file)) {
            Files.write(file, content);
        } else if (!replaced(file, content)) {
            Files.write(file, new byte[0]);
            DurableFiles.append(file, content, FileMode.BY_UMASK);
        }
    }

    public static void write(Path file, List<String> lines) throws IOException {
        write(file, textOf(lines));
    }

    public static void append(Path file, List<String> lines) throws IOException {
        DurableFiles.append(file, textOf(lines).getBytes(UTF_8), FileMode.BY_UMASK);
    }

    /** False if the file must be written in place. A link may be /dev/stdout, and lead to a file that the shell holds open. */
    private static boolean replaced(Path file, byte[] content) throws IOException {
        if (Files.isSymbolicLink(file) || !Files.isWritable(file)) {
            return false;
        }
        try {
            DurableFiles.replaceKeepingAccess(file, content);
            return true;
        } catch (FileSystemException notReplaceable) {
            // The file or its folder belongs to another user, or the file is mounted into a container.
            return false;
        }
    }

    private static String textOf(List<String> lines) {
        return lines.stream().map(line -> line + "\n").collect(Collectors.joining());
    }
}
