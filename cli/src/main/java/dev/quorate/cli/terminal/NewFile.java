package dev.quorate.cli.terminal;

import dev.quorate.files.DurableFiles;
import dev.quorate.files.FileMode;
import dev.quorate.files.NotSyncedException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The file of {@code --out}. A shell empties the target of {@code >} even if the command then fails; this never touches a file that exists. */
public final class NewFile {
    public static final String SECRET_HELP = "Write it to this new file, with mode 0600. Nothing is overwritten.";

    private final Path path;

    private NewFile(Path path) {
        this.path = path;
    }

    /** Checks that the file can be created. Call it before the cluster is changed, since a token is shown only once. Null without a name. */
    public static @Nullable NewFile named(@Nullable Path name, Terminal terminal) {
        if (name == null) {
            return null;
        }
        Path path = terminal.workingDirectory().resolve(name);
        try {
            DurableFiles.checkCreatable(path);
        } catch (FileAlreadyExistsException exists) {
            throw CommandFailure.precondition(
                    name + " already exists; nothing was changed",
                    "name a new file, and move it over the old one afterwards");
        } catch (IOException failed) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "cannot create " + name + " ("
                            + failed.getClass().getSimpleName().replace("Exception", "") + "); nothing was changed",
                    "name a file in a folder that exists, and that you may write to",
                    failed);
        }
        return new NewFile(path);
    }

    public void writeSecret(String text) {
        writeSecret(text.getBytes(StandardCharsets.UTF_8));
    }

    public void writeSecret(byte[] bytes) {
        write(bytes, FileMode.OWNER_ONLY);
    }

    public void writePublic(String text) {
        write(text.getBytes(StandardCharsets.UTF_8), FileMode.ALL_READ);
    }

    private void write(byte[] bytes, FileMode mode) {
        try {
            DurableFiles.create(path, bytes, mode);
        } catch (NotSyncedException notSynced) {
            throw FileErrors.notSynced(notSynced);
        } catch (IOException failed) {
            throw new CommandFailure(
                    ExitCode.FAILURE,
                    "cannot write " + path + " (" + failed.getMessage() + "); the rest of the command was carried out",
                    "do not use that file. If it was for a token, make another one with 'kvctl user token', and revoke this one",
                    failed);
        }
    }

    @Override
    public String toString() {
        return path.toString();
    }
}
