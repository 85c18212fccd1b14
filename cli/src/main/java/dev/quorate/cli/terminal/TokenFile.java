package dev.quorate.cli.terminal;

import dev.quorate.files.FileLimit;
import dev.quorate.files.FileLimitException;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Reads a token from a file in UTF-8, or in UTF-16 as Windows PowerShell writes it. */
public final class TokenFile {
    private static final FileLimit SIZE =
            new FileLimit("a token file", 4 << 10, "name a file that holds only the token");

    private TokenFile() {}

    /** @return with the byte order mark and the line end, if the file has them */
    public static String read(Path file) {
        try {
            return decode(SIZE.read(file));
        } catch (FileLimitException tooLarge) {
            throw CommandFailure.usage(tooLarge);
        } catch (IOException e) {
            String why = e instanceof NoSuchFileException
                    ? "it does not exist"
                    : e instanceof AccessDeniedException ? "permission denied" : e.getMessage();
            throw new CommandFailure(ExitCode.USAGE, "cannot read the token file " + file + ": " + why, null, e);
        }
    }

    /** For any text that begins with a byte order mark or with ASCII. The mark stays. */
    public static String decode(byte[] bytes) {
        return new String(bytes, charset(bytes));
    }

    private static Charset charset(byte[] bytes) {
        if (bytes.length < 2) {
            return StandardCharsets.UTF_8;
        }
        if (bytes[0] == (byte) 0xFF || bytes[1] == 0) {
            return StandardCharsets.UTF_16LE;
        }
        return bytes[0] == (byte) 0xFE || bytes[0] == 0 ? StandardCharsets.UTF_16BE : StandardCharsets.UTF_8;
    }
}
