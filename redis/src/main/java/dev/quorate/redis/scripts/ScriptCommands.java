package dev.quorate.redis.scripts;

import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.redis.commands.Command;
import dev.quorate.redis.commands.CommandError;
import dev.quorate.redis.commands.Keyspace;
import dev.quorate.redis.commands.Plan;
import dev.quorate.redis.protocol.Bytes;
import dev.quorate.redis.protocol.Reply;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * {@code EVAL}, {@code EVALSHA} and {@code SCRIPT}, with the scripts that this gateway knows. A script is known from the moment its command is planned, and is
 * forgotten if it then fails to compile. That is because clients pipeline an {@code EVALSHA} right behind the {@code EVAL} or {@code SCRIPT LOAD}.
 */
public final class ScriptCommands {
    private static final int MOST_SCRIPTS = 1000;

    /** A thousand of the largest scripts would not fit into a small heap. */
    private static final long MOST_BYTES = Runtime.getRuntime().maxMemory() / 4;

    /** The one that was used longest ago comes first. Guarded by this object, because workers remove scripts. */
    private final Map<String, Script> known = new LinkedHashMap<>(16, 0.75f, true);

    private final Function<Bytes, String> digests;
    private long knownBytes;
    private long evictions;

    public ScriptCommands() {
        this(Script::sha1Hex);
    }

    ScriptCommands(Function<Bytes, String> digests) {
        this.digests = digests;
    }

    /**
     * @param command of the group {@code SCRIPTS}. The parts of its plan must run on the {@link Workers}
     * @throws CommandError for wrong arguments, or an unknown digest
     */
    public Plan plan(Command command, List<Bytes> request) {
        return switch (command) {
            case EVAL, EVALSHA -> evaluation(command, request);
            case SCRIPT_LOAD -> load(remember(request.get(2)));
            case SCRIPT_EXISTS ->
                Plan.of(new Reply.Array(request.stream()
                        .skip(2)
                        .map(digest -> Reply.of(find(digest) != null))
                        .toList()));
            case SCRIPT_FLUSH -> flush(request.subList(2, request.size()));
            default -> throw new IllegalArgumentException(command + " is no command for scripts");
        };
    }

    public synchronized int count() {
        return known.size();
    }

    public synchronized long evictions() {
        return evictions;
    }

    private Plan evaluation(Command command, List<Bytes> request) {
        long keyCount = CommandError.number(request.get(2));
        if (keyCount > request.size() - 3) {
            throw new CommandError("ERR Number of keys can't be greater than number of args");
        }
        if (keyCount < 0) {
            throw new CommandError("ERR Number of keys can't be negative");
        }
        List<Bytes> keys = request.subList(3, 3 + (int) keyCount);
        List<Bytes> arguments = request.subList(3 + (int) keyCount, request.size());
        Script script = command == Command.EVAL ? remember(request.get(1)) : find(request.get(1));
        if (script == null) {
            throw new CommandError("NOSCRIPT No matching script. Please use EVAL.");
        }
        Function<Keyspace, Reply> run = keyspace -> {
            KeyCalls calls = new KeyCalls(keys, keyspace);
            try {
                return compiled(script).run(script, keys, arguments, calls);
            } finally {
                calls.throwIfRefused();
            }
        };
        return Plan.of(new Plan.OnKeys(keys, run, true));
    }

    private Plan load(Script script) {
        Function<Keyspace, Reply> compile = keyspace -> {
            compiled(script);
            return Reply.bulk(script.digest());
        };
        return Plan.of(new Plan.OnKeys(List.of(), compile, true));
    }

    private Interpreter compiled(Script script) {
        try {
            Interpreter interpreter = Workers.interpreter();
            interpreter.compile(script);
            return interpreter;
        } catch (CommandError | Refusal unusable) {
            forget(script);
            throw unusable;
        }
    }

    private synchronized Plan flush(List<Bytes> options) {
        if (options.size() > 1
                || !options.stream().allMatch(option -> List.of("sync", "async").contains(option.asWord()))) {
            throw new CommandError("ERR SCRIPT FLUSH only support SYNC|ASYNC option");
        }
        known.clear();
        knownBytes = 0;
        return Plan.of(Reply.OK);
    }

    private synchronized Script remember(Bytes source) {
        Script script = Script.of(source, digests);
        Script earlier = known.get(script.digest());
        if (earlier != null) {
            // Two sources can have one SHA-1, and no client may get to run another script than the one it has sent.
            if (!earlier.source().equals(source)) {
                throw new Refusal(
                        Refusal.Kind.FAILED,
                        "two scripts with one digest",
                        "another script has the digest " + script.digest()
                                + " too; nothing was written. Change this one, for example by a comment");
            }
            return earlier;
        }
        known.put(script.digest(), script);
        knownBytes += script.weightBytes();
        while (known.size() > MOST_SCRIPTS || knownBytes > MOST_BYTES) {
            forget(known.values().iterator().next());
            evictions++;
        }
        return script;
    }

    private synchronized @Nullable Script find(Bytes digest) {
        return known.get(digest.asWord());
    }

    private synchronized void forget(Script script) {
        Script removed = known.remove(script.digest());
        knownBytes -= removed == null ? 0 : removed.weightBytes();
    }
}
