package dev.quorate.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads the manifest of a backup, the list of a snapshot or the plan of a restore. The module that parses them is published, and cannot depend on this one. */
public final class ManifestFile {
    private ManifestFile() {}

    /** @throws FileLimitException if it is larger than its format allows */
    public static byte[] read(Path file, int maxBytes) throws IOException {
        if (Files.isDirectory(file)) {
            throw new IOException(file + " is a folder, and not a file");
        }
        String nextStep = "name the file that kvctl or a node has written, or copy it again";
        return new FileLimit("a manifest, list or plan", maxBytes, nextStep).read(file);
    }
}
