package dev.quorate.server.storage;

/** Another storage, in this or another process, uses the directory. */
public final class DirectoryInUseException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    DirectoryInUseException(String message) {
        super(message);
    }
}
