package dev.quorate.cli.terminal;

import dev.quorate.files.NotSyncedException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;

/** Failures of the file system in words. */
public final class FileErrors {
    private FileErrors() {}

    /** The file can be used, so the next step is not to repeat the command. */
    public static CommandFailure notSynced(NotSyncedException failure) {
        return new CommandFailure(
                ExitCode.FAILURE,
                String.valueOf(failure.getMessage()),
                "check the disk, and copy the file to another one",
                failure);
    }

    /** Java's message for the commonest causes is only the file's name. */
    public static String cause(IOException failure) {
        if (failure instanceof AccessDeniedException) {
            return failure.getMessage() + ": permission denied";
        }
        if (failure instanceof NoSuchFileException) {
            return failure.getMessage() + " does not exist";
        }
        return failure instanceof FileAlreadyExistsException
                ? failure.getMessage() + " is not a folder"
                : String.valueOf(failure.getMessage());
    }
}
