package dev.quorate.redis.commands;

import dev.quorate.redis.protocol.Bytes;
import dev.quorate.redis.protocol.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A command or transaction, divided into operations on single keys.
 *
 * @param answer makes the reply from those of the parts, which it gets in their order
 */
public record Plan(List<Part> parts, Function<List<Reply>, Reply> answer) {
    static final int LONGEST_KEY_BYTES = 2048;

    /**
     * @param key null if the operation needs only the time
     * @param isScript whether it has to run on a worker thread
     */
    public record Part(@Nullable Bytes key, Operation operation, boolean isScript) {
        /** Checks the key here, so that a command with several keys writes none if one is unusable. */
        public Part {
            if (key != null && (key.length() == 0 || key.length() > LONGEST_KEY_BYTES)) {
                throw new Refusal(
                        Refusal.Kind.TOO_LARGE,
                        "the size of a key",
                        "a key must have 1 to " + LONGEST_KEY_BYTES + " bytes, not " + key.length()
                                + "; nothing was written");
            }
        }
    }

    /** For a reply that needs no key. */
    public static Plan of(Reply reply) {
        return new Plan(List.of(), none -> reply);
    }

    public static Plan of(Part part) {
        return new Plan(List.of(part), replies -> replies.get(0));
    }

    static Plan onKey(Bytes key, Operation operation) {
        return of(new Part(key, operation, false));
    }

    /** Answers with an array of the replies of the commands. */
    public static Plan transaction(List<Plan> commands) {
        List<Part> parts = new ArrayList<>();
        commands.forEach(command -> parts.addAll(command.parts));
        return new Plan(parts, replies -> {
            List<Reply> answers = new ArrayList<>();
            int next = 0;
            for (Plan command : commands) {
                answers.add(command.answer.apply(replies.subList(next, next + command.parts.size())));
                next += command.parts.size();
            }
            return new Reply.Array(answers);
        });
    }
}
