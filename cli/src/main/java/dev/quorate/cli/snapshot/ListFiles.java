package dev.quorate.cli.snapshot;

import dev.quorate.cli.backup.CheckedFiles;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.FileErrors;
import dev.quorate.files.FileLimitException;
import dev.quorate.proto.backup.v1.SnapshotList;
import java.io.IOException;
import java.nio.file.FileSystemLoopException;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Finds and reads the lists of parts. It opens no other file of a part. */
final class ListFiles {
    private static final String FORMAT = "quorate.snapshot.v1";
    private static final Pattern FILE_NAME =
            Pattern.compile("(" + SnapshotNames.NAME + ")\\.n[0-9]+\\.([0-9a-f]{16})\\.json");

    /** Reaches the lists from the folder of a local cluster, in n1/data/snapshots/NAME. */
    private static final int DEEPEST = 5;

    private ListFiles() {}

    /**
     * @param place a list, or a folder with lists in it or below
     * @param wanted the name or id of a snapshot. The lists of others in a folder are not opened, so their damage is no obstacle
     */
    static List<Path> in(Path place, @Nullable String wanted) {
        if (Files.isRegularFile(place)) {
            return List.of(place);
        }
        List<Path> found = new ArrayList<>();
        try {
            Files.walkFileTree(place, EnumSet.of(FileVisitOption.FOLLOW_LINKS), DEEPEST, new SimpleFileVisitor<>() {
                @Override
                public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                    Matcher name = FILE_NAME.matcher(String.valueOf(file.getFileName()));
                    if (name.matches()
                            && (wanted == null || wanted.equals(name.group(1)) || wanted.equals(name.group(2)))) {
                        found.add(file);
                    }
                    return FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
                    if (failure instanceof FileSystemLoopException || file.endsWith("lost+found")) {
                        return FileVisitResult.CONTINUE;
                    }
                    throw failure;
                }
            });
        } catch (IOException failure) {
            throw new CommandFailure(
                    failure instanceof NoSuchFileException ? ExitCode.NOT_FOUND : ExitCode.FAILURE,
                    FileErrors.cause(failure) + "; nothing was written",
                    "name the folders of the parts, and run the command as a user who may read them",
                    failure);
        }
        if (found.isEmpty()) {
            throw new CommandFailure(
                    ExitCode.NOT_FOUND,
                    place + " has no list of " + (wanted == null ? "a snapshot" : "snapshot " + wanted)
                            + ", a file named NAME.NODE.ID.json; nothing was written",
                    "copy the part again; if it is lost, leave its folder out");
        }
        return found.stream().sorted().toList();
    }

    static SnapshotList read(Path file) {
        SnapshotList list;
        try {
            list = CheckedFiles.read(file, SnapshotList.newBuilder()).build();
        } catch (FileLimitException tooLarge) {
            throw CommandFailure.usage(tooLarge);
        } catch (IOException failure) {
            throw new CommandFailure(
                    ExitCode.FAILURE,
                    FileErrors.cause(failure) + "; nothing was written",
                    "copy that file again; if no sound copy is left, leave out its part",
                    failure);
        }
        if (!list.getFormat().equals(FORMAT)) {
            throw CommandFailure.precondition(
                    file + " has the format '" + list.getFormat() + "', and a list has " + FORMAT
                            + "; nothing was written",
                    "name the list of a part, and use the kvctl of the release that took it");
        }
        return list;
    }
}
