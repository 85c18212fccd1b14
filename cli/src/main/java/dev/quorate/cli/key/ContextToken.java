package dev.quorate.cli.key;

import com.google.protobuf.ByteString;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/** Contexts as text: base64 of the node's opaque bytes, in the alphabet that needs no quoting in a shell. */
final class ContextToken {
    private ContextToken() {}

    static String text(ByteString context) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(context.toByteArray());
    }

    /** @param text null for a write without a context. An empty text is an error: a script whose read failed passes one */
    static ByteString parse(@Nullable String text) {
        if (text == null) {
            return ByteString.EMPTY;
        }
        if (text.isBlank()) {
            throw CommandFailure.usage(
                    "--context is empty; nothing was written",
                    "check the exit code of kvctl get KEY --context-only; without --context, the write replaces"
                            + " all earlier values");
        }
        try {
            return ByteString.copyFrom(Base64.getUrlDecoder().decode(text.strip()));
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "--context is not a valid context: " + e.getMessage() + "; nothing was written",
                    "use the output of kvctl get KEY --context-only",
                    e);
        }
    }
}
