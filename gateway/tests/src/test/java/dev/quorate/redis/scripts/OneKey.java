package dev.quorate.redis.scripts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.quorate.gateway.refusals.Limits;
import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.redis.SingleKeyspace;
import dev.quorate.redis.Wire;
import dev.quorate.redis.commands.Command;
import dev.quorate.redis.commands.CommandError;
import dev.quorate.redis.commands.KeyState;
import dev.quorate.redis.commands.Plan;
import dev.quorate.redis.commands.RefusalReplies;
import dev.quorate.redis.protocol.Bytes;
import dev.quorate.redis.protocol.Reply;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Scripts on the key {@code k}, all in one Lua state, at a time that stands still. Texts have one character for each byte. */
final class OneKey implements AutoCloseable {
    static final long NOW_MILLIS = 1_800_000_000_123L;

    ScriptCommands scripts = new ScriptCommands();

    private final Workers worker;
    private KeyState state = new KeyState(1, null, KeyState.NEVER, NOW_MILLIS, Limits.MAX_RECORD_BYTES);

    OneKey() {
        this(UntimedLua::watchdog);
    }

    OneKey(Supplier<Watchdog> watchdog) {
        worker = new Workers(() -> new LuaInterpreter(watchdog), 1);
    }

    String eval(String script, String... arguments) {
        return Wire.shown(evaluate(script, arguments));
    }

    Reply evaluate(String script, String... arguments) {
        return reply(Stream.concat(Stream.of("EVAL", script, "1", "k"), Stream.of(arguments))
                .toArray(String[]::new));
    }

    /** The reply for a script that must be refused. */
    String refusal(String script, String... arguments) {
        Refusal refusal = catchThrowableOfType(Refusal.class, () -> evaluate(script, arguments));
        assertThat(refusal).as("the refusal of %.200s", script).isNotNull();
        return Wire.shown(RefusalReplies.of(refusal));
    }

    String call(String... words) {
        return Wire.shown(reply(words));
    }

    long luaBytes() {
        return onWorker(() -> ((LuaInterpreter) Workers.interpreter()).usedBytes());
    }

    private Reply reply(String... words) {
        List<Bytes> request = Stream.of(words).map(Bytes::latin1).toList();
        try {
            Command command = Command.of(request);
            Plan plan = command.isPure() ? command.plan(request) : scripts.plan(command, request);
            KeyState draft = state.draft();
            List<Reply> replies = onWorker(() -> plan.parts().stream()
                    .map(part -> part.replyTo(new SingleKeyspace(draft)))
                    .toList());
            state = draft;
            return plan.answer().apply(replies);
        } catch (CommandError error) {
            return error.reply();
        }
    }

    private <T> T onWorker(Supplier<T> work) {
        try {
            return CompletableFuture.supplyAsync(work, worker).join();
        } catch (CompletionException failure) {
            throw failure.getCause() instanceof RuntimeException cause ? cause : failure;
        }
    }

    @Override
    public void close() {
        worker.close();
    }
}
