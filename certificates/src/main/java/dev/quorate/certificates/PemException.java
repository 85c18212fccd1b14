package dev.quorate.certificates;

import java.io.IOException;

/** A file of certificates or keys cannot be used. The message names the file, the cause and the next step, and never holds a key. */
public final class PemException extends IOException {
    public PemException(String message) {
        super(message);
    }

    public PemException(String message, Throwable cause) {
        super(message, cause);
    }
}
