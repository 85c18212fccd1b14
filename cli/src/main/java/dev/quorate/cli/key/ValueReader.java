package dev.quorate.cli.key;

import com.google.protobuf.ByteString;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.RawText;
import dev.quorate.cli.terminal.Terminal;
import dev.quorate.files.FileLimit;
import dev.quorate.files.FileLimitException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Reads the bytes that arguments name. One for each run of a command, because standard input can be read only once. */
final class ValueReader {
    /** Enough for the file of a transaction. {@link RecordLimit} refuses smaller values too, with the limit of the cluster. */
    private static final FileLimit SIZE = new FileLimit(
            "a file with a key, a value or a transaction",
            16 << 20,
            "name a smaller file: the setting replication.maxRecord allows at most 1 MiB for a key and its value. Nothing was written");

    private final Terminal terminal;
    private boolean inputTaken;

    ValueReader(Terminal terminal) {
        this.terminal = terminal;
    }

    /**
     * The value of an argument: {@code -} reads standard input, {@code @file} a file, {@code @@...} is text that begins
     * with one {@code @}. Bytes are taken as they are, a last newline included.
     */
    ByteString value(String argument) {
        if (argument.startsWith("@@")) {
            return RawText.bytes(argument.substring(1));
        }
        if (argument.startsWith("@")) {
            return file(argument.substring(1), "if the value is text that begins with @, write @@ in place of @");
        }
        return argument.equals("-") ? input() : RawText.bytes(argument);
    }

    /** The content of a file, or for {@code -} of standard input. */
    ByteString file(String name, String otherwise) {
        if (name.equals("-")) {
            return input();
        }
        Path file = terminal.workingDirectory().resolve(RawText.path(name));
        try {
            return ByteString.copyFrom(SIZE.read(file));
        } catch (FileLimitException tooLarge) {
            throw CommandFailure.usage(tooLarge);
        } catch (IOException e) {
            throw new CommandFailure(ExitCode.USAGE, "cannot read " + name + ": " + reason(e), otherwise, e);
        }
    }

    private ByteString input() {
        if (inputTaken) {
            throw CommandFailure.usage(
                    "two arguments read standard input, which can be read only once; nothing was written",
                    "write one of them to a file first");
        }
        inputTaken = true;
        try {
            return ByteString.copyFrom(SIZE.read("standard input", terminal.in()));
        } catch (FileLimitException tooLarge) {
            throw CommandFailure.usage(tooLarge);
        } catch (IOException e) {
            throw new CommandFailure(ExitCode.USAGE, "cannot read standard input: " + reason(e), null, e);
        }
    }

    /** For the two most frequent reasons, Java's message is only the name of the file. */
    private static String reason(IOException failure) {
        if (failure instanceof NoSuchFileException) {
            return "there is no such file";
        }
        return failure instanceof AccessDeniedException ? "permission denied" : String.valueOf(failure.getMessage());
    }
}
