package dev.quorate.redis.scripts;

import static java.util.Objects.requireNonNull;

import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.redis.commands.CommandError;
import dev.quorate.redis.protocol.Bytes;
import dev.quorate.redis.protocol.Reply;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Runs scripts in Lua 5.1, inside of the world that sandbox.lua builds (docs/internals/redis-scripts.md). Each run loads its function anew from bytecode, so
 * the Lua state holds nothing of a script between runs.
 */
final class LuaInterpreter implements Interpreter {
    /** Redis's name for a script, which error messages show. */
    private static final String CHUNK_NAME = "@user_script";

    /** The functions of sandbox.lua, which stay at the bottom of the stack. */
    private static final int RUN = 1;

    private static final int CLEAR = 2;
    private static final int CLOSE = 3;

    private static final int IDLE_BYTES = 512 << 10;

    /** A cycle only halves the buffers and stacks that have grown. */
    private static final int MOST_IDLE_CYCLES = 12;

    private final LuaState lua = new LuaState();
    private final Watchdog watchdog;
    private @Nullable ScriptRun running;

    /** @param watchdogs is asked only once Lua has loaded */
    LuaInterpreter(Supplier<Watchdog> watchdogs) {
        List.of("string", "table", "math", "debug").forEach(lua::openLibrary);
        lua.setTop(0);
        expect(lua.load(sandbox(), "=sandbox"));
        List<ToIntFunction<ScriptRun>> functions = List.of(
                ScriptRun::call,
                ScriptRun::tryCall,
                ScriptRun::sha1Hex,
                ScriptRun::count,
                ScriptRun::weigh,
                ScriptRun::refuse,
                ScriptRun::random,
                ScriptRun::seed);
        functions.forEach(function -> lua.pushFunction(() -> running == null ? 0 : running.guarded(function)));
        lua.push(ScriptRun.HOOK_INSTRUCTIONS);
        expect(lua.call(functions.size() + 1, CLOSE));
        watchdog = watchdogs.get();
    }

    @Override
    public void compile(Script script) {
        script.bytecode(this::compiled);
    }

    @Override
    public Reply run(Script script, List<Bytes> keys, List<Bytes> arguments, Calls calls) {
        Bytes bytecode = script.bytecode(this::compiled);
        try (Watchdog.Watch watch = watchdog.watch(script)) {
            lua.pushCopy(RUN);
            expect(lua.load(bytecode.array(), CHUNK_NAME));
            expect(lua.load(Literals.chunk(Reply.bulk(script.digest()), array(keys), array(arguments)), "=inputs"));
            ScriptRun run = new ScriptRun(lua, calls, watch);
            running = run;
            boolean returned = lua.call(2, 1);
            running = null;
            run.throwIfFailed();
            ScriptRun.require(returned);
            return ScriptResult.of(lua);
        } finally {
            running = null;
            clear();
        }
    }

    /** With garbage. */
    long usedBytes() {
        return lua.usedBytes();
    }

    @Override
    public void close() {
        watchdog.close();
        lua.pushCopy(CLOSE);
        expect(lua.call(0, 0));
        lua.close();
    }

    private Bytes compiled(Bytes source) {
        if (source.excerpt().startsWith("#!")) {
            throw new Refusal(
                    Refusal.Kind.UNSUPPORTED,
                    "#! in a script",
                    "the Quorate gateway does not serve a script that begins with #!; nothing was written");
        }
        // Lua knows bytecode by its first byte. Behind a space, bytecode is a syntax error, as in Redis.
        byte[] text = Bytes.latin1(" " + source).array();
        try {
            if (!lua.load(text, CHUNK_NAME)) {
                throw new CommandError("ERR Error compiling script (new function): " + lua.string(-1));
            }
            return Bytecode.prepared(lua.dump());
        } finally {
            lua.setTop(CLOSE);
        }
    }

    private void clear() {
        lua.setTop(CLOSE);
        lua.pushCopy(CLEAR);
        expect(lua.call(0, 0));
        lua.collectAtPercent(ScriptRun.USUAL_PAUSE_PERCENT);
        for (int cycle = 0; cycle < MOST_IDLE_CYCLES && lua.usedBytes() > IDLE_BYTES; cycle++) {
            lua.collect();
        }
    }

    /** For our own Lua code, whose errors are defects. */
    private void expect(boolean succeeded) {
        if (!succeeded) {
            throw new IllegalStateException("the sandbox failed: " + lua.string(-1));
        }
    }

    private static Reply array(List<Bytes> strings) {
        return new Reply.Array(strings.stream().map(Reply::of).toList());
    }

    private static byte[] sandbox() {
        try (InputStream source = requireNonNull(LuaInterpreter.class.getResourceAsStream("sandbox.lua"))) {
            return source.readAllBytes();
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }
}
