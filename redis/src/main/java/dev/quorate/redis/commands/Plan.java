package dev.quorate.redis.commands;

import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.redis.protocol.Bytes;
import dev.quorate.redis.protocol.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * A command or transaction, divided into the smallest parts that must each be atomic.
 *
 * @param answer makes the reply from those of the parts, which it gets in their order
 * @param onlyReads whether no part can change a key
 */
public record Plan(List<Part> parts, Function<List<Reply>, Reply> answer, boolean onlyReads) {
    static final int LONGEST_KEY_BYTES = 2048;

    /** It runs again when its step is repeated, so it must depend on nothing but its keys and the time. */
    public sealed interface Part {
        /** A key may occur several times. */
        List<Bytes> keys();

        /** Whether it has to run on a worker thread. */
        boolean isScript();

        /**
         * @throws CommandError for an error that Redis has too
         * @throws Refusal if the whole unit must be discarded
         */
        Reply apply(Keyspace keyspace);

        /** As {@link #apply}, with an error of Redis as the reply. */
        default Reply replyTo(Keyspace keyspace) {
            try {
                return apply(keyspace);
            } catch (CommandError error) {
                return error.reply();
            }
        }
    }

    /** A bulk call has one for each key, so it is smaller than {@link OnKeys}. */
    record OnKey(Bytes key, Function<KeyState, Reply> operation) implements Part {
        OnKey {
            requireKey(key);
        }

        @Override
        public List<Bytes> keys() {
            return List.of(key);
        }

        @Override
        public boolean isScript() {
            return false;
        }

        @Override
        public Reply apply(Keyspace keyspace) {
            return operation.apply(keyspace.get(key));
        }
    }

    public record OnKeys(List<Bytes> keys, Function<Keyspace, Reply> operation, boolean isScript) implements Part {
        public OnKeys {
            keys.forEach(Plan::requireKey);
        }

        @Override
        public Reply apply(Keyspace keyspace) {
            return operation.apply(keyspace);
        }
    }

    /** For a reply that needs no key. */
    public static Plan of(Reply reply) {
        return new Plan(List.of(), none -> reply, true);
    }

    public static Plan of(Part part) {
        return new Plan(List.of(part), replies -> replies.get(0), false);
    }

    static Plan onKey(Bytes key, Function<KeyState, Reply> operation) {
        return of(new OnKey(key, operation));
    }

    static Plan onKeys(List<Bytes> keys, Function<Keyspace, Reply> operation) {
        return of(new OnKeys(keys, operation, false));
    }

    /** Answers with an array of the replies of the commands. */
    public static Plan transaction(List<Plan> commands) {
        List<Part> parts = new ArrayList<>();
        commands.forEach(command -> parts.addAll(command.parts));
        Function<List<Reply>, Reply> answer = replies -> {
            List<Reply> answers = new ArrayList<>();
            int next = 0;
            for (Plan command : commands) {
                answers.add(command.answer.apply(replies.subList(next, next + command.parts.size())));
                next += command.parts.size();
            }
            return new Reply.Array(answers);
        };
        return new Plan(parts, answer, commands.stream().allMatch(Plan::onlyReads));
    }

    /** Keys are checked when a command is planned, so that one with several keys writes none if one is unusable. */
    public static void requireKey(Bytes key) {
        if (key.length() == 0 || key.length() > LONGEST_KEY_BYTES) {
            throw new Refusal(
                    Refusal.Kind.TOO_LARGE,
                    "the size of a key",
                    "a key must have 1 to " + LONGEST_KEY_BYTES + " bytes, not " + key.length()
                            + "; nothing was written");
        }
    }

    /** Whether no part uses two different keys, so that each key can be served by itself. */
    public boolean isDivisible() {
        return parts.stream().map(Part::keys).allMatch(keys -> keys.stream().allMatch(key -> key.equals(keys.get(0))));
    }
}
