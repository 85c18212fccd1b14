package dev.quorate.cli.terminal;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;

/** Failures of the file system in words. */
public final class FileErrors {
    private FileErrors() {}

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
