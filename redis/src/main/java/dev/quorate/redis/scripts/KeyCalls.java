package dev.quorate.redis.scripts;

import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.redis.commands.Command;
import dev.quorate.redis.commands.CommandError;
import dev.quorate.redis.commands.Keyspace;
import dev.quorate.redis.commands.Plan;
import dev.quorate.redis.protocol.Bytes;
import dev.quorate.redis.protocol.Reply;
import dev.quorate.redis.protocol.SizeLimit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Applies the calls of one run of a script to its declared keys. It remembers a refusal, so that the script cannot swallow that with pcall. */
final class KeyCalls implements Interpreter.Calls {
    private final Set<Bytes> declared;
    private final Keyspace keyspace;
    private @Nullable Refusal refusal;

    KeyCalls(List<Bytes> declared, Keyspace keyspace) {
        this.declared = new HashSet<>(declared);
        this.keyspace = keyspace;
    }

    @Override
    public Reply call(List<Bytes> request) {
        throwIfRefused();
        if (request.isEmpty()) {
            return new Reply.Failure("ERR Please specify at least one argument for this redis lib call");
        }
        try {
            return apply(Command.of(request), request);
        } catch (CommandError wrongArity) {
            return new Reply.Failure("ERR Wrong number of args calling Redis command from script");
        } catch (Refusal refused) {
            refusal = refused;
            throw refused;
        }
    }

    void throwIfRefused() {
        if (refusal != null) {
            throw refusal;
        }
    }

    private Reply apply(Command command, List<Bytes> request) {
        if (!command.isPure()) {
            throw new Refusal(
                    Refusal.Kind.UNSUPPORTED,
                    command.title() + " in a script",
                    "the Quorate gateway does not serve " + command.title() + " in a script; nothing was written");
        }
        Plan plan = command.plan(request);
        List<Reply> replies = new ArrayList<>();
        long weightBytes = 0;
        for (Plan.Part part : plan.parts()) {
            if (!declared.containsAll(part.keys())) {
                throw new Refusal(
                        Refusal.Kind.SEVERAL_KEYS,
                        "an undeclared key in a script",
                        "a script may use only the keys that it declares in KEYS; nothing was written");
            }
            Reply reply = part.replyTo(keyspace);
            replies.add(reply);
            // MGET can name one key thousands of times, and HMGET one field. Other replies have at most one record.
            weightBytes += reply.weightBytes();
            if ((command == Command.MGET || command == Command.HMGET) && weightBytes > SizeLimit.MOST_BYTES) {
                throw Refusal.limit(
                        "the size of a reply in a script",
                        "the reply to " + command.title() + " in the script takes at least " + weightBytes
                                + " bytes, more than the limit of " + SizeLimit.MOST_BYTES);
            }
        }
        return plan.answer().apply(replies);
    }
}
