package dev.quorate.server.system;

import dev.quorate.core.model.NodeId;
import dev.quorate.files.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Marks the directory of a founding node that has set its data aside. From then on the node takes its id and its first ring from its admission, and not from
 * its founding file. The mark names the founder, so that the directory of another node is still refused.
 */
public final class FounderFile {
    private static final String NAME = "former-founder";

    private FounderFile() {}

    /** Call before the data moves. The mark has no effect until it has moved. */
    public static void write(Path directory, NodeId founder) throws IOException {
        DurableFiles.replace(directory.resolve(NAME), text(founder));
    }

    /** Whether that founder has been admitted with this directory, or has to ask for that. */
    public static boolean needsAdmission(Path directory, NodeId founder) throws IOException {
        Path file = directory.resolve(NAME);
        return Files.exists(file)
                && Arrays.equals(Files.readAllBytes(file), text(founder))
                && (Files.exists(directory.resolve(JoinedFile.SETTINGS.fileName()))
                        || !Files.exists(directory.resolve(IdentityFile.NAME)));
    }

    private static byte[] text(NodeId founder) {
        return (founder + "\n").getBytes(StandardCharsets.UTF_8);
    }
}
