package dev.quorate.server.storage.snapshot;

import dev.quorate.files.DurableFiles;
import dev.quorate.server.storage.FileTree;
import dev.quorate.server.storage.lmdb.TablesCopy;
import dev.quorate.server.storage.runs.RunFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The folder of a part. It is finished exactly while it has a list. */
public record PartFolder(Path path) {
    /** Those in {@code snapshots}, by name. Other files there are left alone. */
    static List<PartFolder> allIn(Path snapshots) throws IOException {
        return filesIn(snapshots).stream()
                .map(PartFolder::new)
                .filter(folder -> PartName.isValid(folder.name()) && folder.exists())
                .toList();
    }

    private static List<Path> filesIn(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(folder)) {
            return files.sorted().toList();
        }
    }

    public String name() {
        return String.valueOf(path.getFileName());
    }

    boolean exists() {
        return Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS);
    }

    /** A node writes one. A folder into which several parts were copied has one for each. */
    public List<Path> lists() throws IOException {
        return filesIn(path).stream().filter(PartName::isList).toList();
    }

    /** Such a part goes when its upload has ended in any way, or failed uploads would fill the disk. */
    public void markForUpload() throws IOException {
        DurableFiles.replace(uploadMark(), new byte[0]);
    }

    boolean isForUpload() {
        return Files.exists(uploadMark());
    }

    private Path uploadMark() {
        return path.resolve(name() + ".upload");
    }

    boolean isFinished() throws IOException {
        return !lists().isEmpty();
    }

    /** False for a folder into which an operator has fetched other things, such as the parts of all nodes. */
    boolean hasOnlyFilesOfAPart() throws IOException {
        return filesIn(path).stream()
                .map(file -> String.valueOf(file.getFileName()))
                .allMatch(file ->
                        file.equals(RunFolder.NAME) || file.equals(TablesCopy.FOLDER) || file.startsWith(name() + "."));
    }

    /** The list goes first, so that a crash leaves an unfinished part and not an incomplete one. */
    void delete() throws IOException {
        for (Path list : lists()) {
            Files.delete(list);
            DurableFiles.sync(path);
        }
        FileTree.delete(path);
    }
}
