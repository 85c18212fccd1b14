package dev.quorate.redis.commands;

import dev.quorate.redis.protocol.Reply;

/** What a command or script does to one key. It runs again when its step is repeated, so it must depend on nothing but the state. */
public interface Operation {
    /**
     * @throws CommandError for an error that Redis has too
     * @throws Refusal if the whole unit must be discarded
     */
    Reply apply(KeyState state);

    /** As {@link #apply}, with an error of Redis as the reply. */
    default Reply replyTo(KeyState state) {
        try {
            return apply(state);
        } catch (CommandError error) {
            return error.reply();
        }
    }
}
