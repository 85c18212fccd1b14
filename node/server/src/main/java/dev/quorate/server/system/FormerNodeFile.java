package dev.quorate.server.system;

import dev.quorate.core.model.NodeId;
import dev.quorate.files.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Names the member whose data a node has set aside, until the node is admitted again. It then gets the placement of that member. */
public final class FormerNodeFile {
    private static final String NAME = "former-node";

    private FormerNodeFile() {}

    public static void write(Path directory, NodeId former) throws IOException {
        DurableFiles.replace(directory.resolve(NAME), (former + "\n").getBytes(StandardCharsets.UTF_8));
    }

    /** Null if there is no such file, or it is damaged. */
    public static @Nullable NodeId read(Path directory) throws IOException {
        Path file = directory.resolve(NAME);
        String text = Files.exists(file)
                ? Files.readString(file, StandardCharsets.ISO_8859_1).strip()
                : "";
        return text.matches("n[1-9][0-9]{0,8}") ? NodeId.parse(text) : null;
    }

    public static void delete(Path directory) throws IOException {
        Files.deleteIfExists(directory.resolve(NAME));
    }
}
