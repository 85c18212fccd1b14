package dev.quorate.files;

import java.io.IOException;
import java.nio.file.Path;

/** A file is complete and has its name, but the sync of its folder failed. A command must not report it as absent or unchanged. */
public final class NotSyncedException extends IOException {
    private static final long serialVersionUID = 1L;

    NotSyncedException(Path file, IOException cause) {
        super(
                file + " was written, but its folder could not be synced (" + cause.getMessage()
                        + "), so a loss of power may undo that",
                cause);
    }
}
