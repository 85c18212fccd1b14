package dev.quorate.redis.scripts;

import static party.iroiro.luajava.lua51.Lua51Consts.LUA_TNUMBER;
import static party.iroiro.luajava.lua51.Lua51Consts.LUA_TSTRING;

import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.redis.protocol.Bytes;
import dev.quorate.redis.protocol.NumberText;
import dev.quorate.redis.protocol.Reply;
import dev.quorate.redis.protocol.SizeLimit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * One run of a script, with the Java functions that it and sandbox.lua call. Each takes its arguments from Lua's stack, and returns the number of its results.
 * The first exception is the run's outcome: from then on every function raises a Lua error, so {@code pcall} cannot swallow a refusal.
 */
final class ScriptRun {
    static final int HOOK_INSTRUCTIONS = 100;
    private static final int MOST_INSTRUCTIONS = 1_000_000;
    private static final int MOST_MEMORY_BYTES = 16 << 20;

    /** Lua's default, which keeps the collector's work proportional to the allocations. */
    static final int USUAL_PAUSE_PERCENT = 200;

    /** Near the limit, memory is weighed whenever it has grown by a tenth. */
    private static final int SHORTEST_PAUSE_PERCENT = 110;

    /** Raises the value on top as an error. */
    private static final int RAISE = -1;

    private final LuaState lua;
    private final Interpreter.Calls calls;
    private final Watchdog.Watch watch;
    private int instructions;
    private long randomState = ThreadLocalRandom.current().nextLong();
    private @Nullable Throwable failure;

    ScriptRun(LuaState lua, Interpreter.Calls calls, Watchdog.Watch watch) {
        this.lua = lua;
        this.calls = calls;
        this.watch = watch;
    }

    /** No exception may reach the binding, which would hand it to the script as an ordinary error. */
    int guarded(ToIntFunction<ScriptRun> function) {
        if (failure == null) {
            try {
                return function.applyAsInt(this);
            } catch (RuntimeException | Error thrown) {
                // A finalizer may have failed first, inside of the function.
                failure = failure == null ? thrown : failure;
            }
        }
        lua.pushFalse();
        return RAISE;
    }

    void throwIfFailed() {
        if (failure instanceof Error error) {
            throw error;
        }
        if (failure != null) {
            throw (RuntimeException) failure;
        }
    }

    /** {@code redis.call} */
    int call() {
        Reply reply = command();
        push(reply);
        return reply instanceof Reply.Failure ? RAISE : 1;
    }

    /** {@code redis.pcall} */
    int tryCall() {
        push(command());
        return 1;
    }

    /** {@code redis.sha1hex} */
    int sha1Hex() {
        checkTime();
        if (lua.top() != 1) {
            push(new Reply.Failure("ERR wrong number of arguments"));
            return RAISE;
        }
        if (lua.type(1) == LUA_TNUMBER) {
            // Lua's own text of the number, which has 14 digits.
            require(lua.load(Bytes.latin1("return ... .. ''").array(), "=number"));
            lua.pushCopy(1);
            require(lua.call(1, 1));
        }
        push(Reply.bulk(lua.type(-1) == LUA_TSTRING ? Script.sha1Hex(lua.view(-1)) : Script.sha1Hex(Bytes.EMPTY)));
        return 1;
    }

    /** The hook. */
    int count() {
        instructions += HOOK_INSTRUCTIONS;
        if (instructions > MOST_INSTRUCTIONS) {
            throw Refusal.limit(
                    "the instructions of a script",
                    "the script ran more than the limit of " + MOST_INSTRUCTIONS + " instructions");
        }
        checkTime();
        return 0;
    }

    /** Follows each cycle of the collector, and plans the next for when the limit may be reached. */
    int weigh() {
        long usedBytes = lua.usedBytes();
        if (usedBytes > MOST_MEMORY_BYTES) {
            throw Refusal.limit(
                    "the memory of a script",
                    "the script took " + usedBytes + " bytes of memory, more than the limit of " + MOST_MEMORY_BYTES);
        }
        long percent = 100L * MOST_MEMORY_BYTES / usedBytes;
        lua.collectAtPercent((int) Math.max(SHORTEST_PAUSE_PERCENT, Math.min(USUAL_PAUSE_PERCENT, percent)));
        checkTime();
        return 0;
    }

    /** The argument is a text of sandbox.lua, so it may go into the log. */
    int refuse() {
        String what = lua.string(1).toString();
        throw new Refusal(
                Refusal.Kind.UNSUPPORTED,
                what + " in a script",
                "the Quorate gateway does not serve " + what + " in a script; nothing was written");
    }

    /** The generator is POSIX's {@code lrand48}, so that a seed gives the numbers that it gives in Redis. */
    int random() {
        randomState = (randomState * 0x5DEECE66DL + 11) & ((1L << 48) - 1);
        lua.push((double) ((randomState >>> 17) % Integer.MAX_VALUE) / Integer.MAX_VALUE);
        return 1;
    }

    int seed() {
        randomState = (long) lua.number(1) << 16 | 0x330E;
        return 0;
    }

    private Reply command() {
        checkTime();
        int count = lua.top();
        List<Bytes> request = new ArrayList<>(count);
        long requestBytes = 0;
        for (int index = 1; index <= count; index++) {
            int type = lua.type(index);
            if (type == LUA_TNUMBER) {
                request.add(Bytes.latin1(NumberText.ofArgument(lua.number(index))));
                continue;
            }
            if (type != LUA_TSTRING) {
                return new Reply.Failure("ERR Lua redis lib command arguments must be strings or integers");
            }
            // Lua holds a string once, however often it is passed.
            requestBytes += lua.length(index);
            if (requestBytes > SizeLimit.MOST_BYTES) {
                throw Refusal.limit(
                        "the size of a command in a script",
                        "a command of the script has at least " + requestBytes + " bytes, more than the limit of "
                                + SizeLimit.MOST_BYTES);
            }
            request.add(lua.string(index));
        }
        return calls.call(request);
    }

    private void push(Reply reply) {
        if (reply instanceof Reply.Int number) {
            lua.push(number.value());
        } else if (reply instanceof Reply.Nil) {
            lua.pushFalse();
        } else {
            require(lua.load(Literals.chunk(reply), "=reply") && lua.call(0, 1));
        }
    }

    /** A script must not go on without the reply of a command that was applied. */
    static void require(boolean luaHadRoom) {
        if (!luaHadRoom) {
            throw Refusal.limit("the stack of a script", "the script exhausted Lua's stack or memory");
        }
    }

    private void checkTime() {
        if (watch.isOverdue()) {
            throw Refusal.limit(
                    "the time of a script",
                    "the script computed for more than the limit of " + Watchdog.REFUSE_AFTER.toMillis() + " ms");
        }
    }
}
