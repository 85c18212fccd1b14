package dev.quorate.cli.key;

import com.google.protobuf.ByteString;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Key;
import dev.quorate.cli.terminal.RawText;
import java.util.Base64;
import picocli.CommandLine.Option;

/**
 * How keys are written on the command line. Any text can be a key, so an option has to announce another form. Some bytes, such as zero, cannot be
 * typed.
 */
final class KeyArgument {
    enum Form {
        text,
        base64,
        file
    }

    @Option(
            names = "--key-as",
            paramLabel = "FORM",
            description = "How KEY is written: text, base64, or file, the name of a file whose bytes are the key,"
                    + " including a final newline. Default: text.")
    private Form form = Form.text;

    Form form() {
        return form;
    }

    Key read(String argument, ValueReader values) {
        return new Key(
                switch (form) {
                    case text -> RawText.bytes(argument);
                    case base64 -> decoded(argument);
                    case file -> values.file(argument, "leave out --key-as if the key is text");
                });
    }

    private static ByteString decoded(String argument) {
        // 'base64' breaks its lines, and URLs have an alphabet of their own.
        String digits = argument.replaceAll("\\s", "").replace('-', '+').replace('_', '/');
        try {
            return ByteString.copyFrom(Base64.getDecoder().decode(digits));
        } catch (IllegalArgumentException bad) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "the key '" + argument + "' is not base64: " + bad.getMessage(),
                    "leave out --key-as if the key is text",
                    bad);
        }
    }
}
