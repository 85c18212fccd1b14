package dev.quorate.cli.backup;

import com.google.protobuf.Message;
import dev.quorate.files.ManifestFile;
import dev.quorate.proto.files.CheckedJson;
import java.io.IOException;
import java.nio.file.Path;

/** Reads a file of {@link CheckedJson} up to its largest size, also from a pipe. */
public final class CheckedFiles {
    private CheckedFiles() {}

    public static <B extends Message.Builder> B read(Path file, B message) throws IOException {
        return CheckedJson.parse(file.toString(), ManifestFile.read(file, CheckedJson.MOST_BYTES), message);
    }
}
