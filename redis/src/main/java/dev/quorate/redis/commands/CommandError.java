package dev.quorate.redis.commands;

import dev.quorate.redis.protocol.Bytes;
import dev.quorate.redis.protocol.Reply;

/** An error that Redis gives too, such as WRONGTYPE. It is the reply of one command, and the rest of a transaction goes on. */
public final class CommandError extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public CommandError(String text) {
        super(text, null, false, false);
    }

    public static CommandError syntax() {
        return new CommandError("ERR syntax error");
    }

    static CommandError arity(String command) {
        return new CommandError("ERR wrong number of arguments for '" + command + "' command");
    }

    /** The argument as a number; any other text is an error. */
    public static long number(Bytes argument) {
        return argument.asNumber().orElseThrow(() -> new CommandError("ERR value is not an integer or out of range"));
    }

    public Reply reply() {
        return new Reply.Failure(String.valueOf(getMessage()));
    }
}
