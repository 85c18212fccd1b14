package dev.quorate.redis.scripts;

import static party.iroiro.luajava.lua51.Lua51Consts.LUA_TBOOLEAN;
import static party.iroiro.luajava.lua51.Lua51Consts.LUA_TNIL;
import static party.iroiro.luajava.lua51.Lua51Consts.LUA_TNUMBER;
import static party.iroiro.luajava.lua51.Lua51Consts.LUA_TSTRING;
import static party.iroiro.luajava.lua51.Lua51Consts.LUA_TTABLE;

import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.redis.protocol.Reply;
import java.util.ArrayList;
import java.util.List;

/**
 * Converts what a script has returned into a reply, as Redis 7.2 does. It calls no metamethod, so no code of the script runs. A small table can contain itself,
 * or one string a million times, so the depth and the size are checked on the way.
 */
final class ScriptResult {
    private static final int DEEPEST_NESTING = 64;

    /** Each worker may build one at the same time, before any budget for replies has counted it. */
    private static final long MOST_BYTES =
            Math.min(16 << 20, Runtime.getRuntime().maxMemory() / 16);

    /** A table and the fields that are looked up in it. */
    private static final int SLOTS_PER_TABLE = 16;

    private final LuaState lua;
    private long weightBytes;

    private ScriptResult(LuaState lua) {
        this.lua = lua;
    }

    /** Converts the value on top, between runs. */
    static Reply of(LuaState lua) {
        return new ScriptResult(lua).value(lua.top(), 0);
    }

    private Reply value(int index, int depth) {
        count(Reply.ELEMENT_BYTES);
        return switch (lua.type(index)) {
            case LUA_TSTRING -> {
                count(lua.length(index));
                yield Reply.of(lua.string(index));
            }
            case LUA_TNUMBER -> Reply.of(truncated(lua.number(index)));
            case LUA_TBOOLEAN -> lua.isTrue(index) ? Reply.of(1) : Reply.NIL;
            case LUA_TTABLE -> {
                if (depth == DEEPEST_NESTING) {
                    throw Refusal.limit(
                            "the nesting of a script's result",
                            "the script's result is nested deeper than the limit of " + DEEPEST_NESTING + " tables");
                }
                int top = lua.top();
                lua.reserve(SLOTS_PER_TABLE);
                Reply reply = table(index, depth + 1);
                lua.setTop(top);
                yield reply;
            }
            default -> Reply.NIL;
        };
    }

    /** The first of these fields that has the right type decides. */
    private Reply table(int table, int depth) {
        if (lua.pushField(table, "err") == LUA_TSTRING) {
            return new Reply.Failure(withoutLineEnd(untilNul(text())));
        }
        if (lua.pushField(table, "ok") == LUA_TSTRING) {
            return new Reply.Status(untilNul(text()));
        }
        if (lua.pushField(table, "double") == LUA_TNUMBER) {
            return Reply.real(lua.number(-1));
        }
        if (lua.pushField(table, "big_number") == LUA_TSTRING) {
            return new Reply.Numeral('(', text());
        }
        if (lua.pushField(table, "verbatim_string") == LUA_TTABLE) {
            int verbatim = lua.top();
            if (lua.pushField(verbatim, "string") == LUA_TSTRING && lua.pushField(verbatim, "format") == LUA_TSTRING) {
                count(lua.length(verbatim + 1));
                return new Reply.Verbatim((untilNul(text()) + "   ").substring(0, 3), lua.string(verbatim + 1));
            }
        }
        if (lua.pushField(table, "map") == LUA_TTABLE) {
            return new Reply.Pairs(entries(true, depth));
        }
        if (lua.pushField(table, "set") == LUA_TTABLE) {
            return new Reply.Members(entries(false, depth));
        }
        List<Reply> elements = new ArrayList<>();
        int element = lua.top() + 1;
        while (lua.pushElement(table, elements.size() + 1) != LUA_TNIL) {
            elements.add(value(element, depth));
            lua.setTop(element - 1);
        }
        return new Reply.Array(elements);
    }

    /** Of the table on top. */
    private List<Reply> entries(boolean withValues, int depth) {
        List<Reply> entries = new ArrayList<>();
        int table = lua.top();
        lua.pushNil();
        while (lua.next(table)) {
            entries.add(value(table + 1, depth));
            if (withValues) {
                entries.add(value(table + 2, depth));
            }
            lua.setTop(table + 1);
        }
        return entries;
    }

    /** Of the string on top. */
    private String text() {
        count(lua.length(-1));
        return lua.string(-1).toString();
    }

    private void count(long bytes) {
        weightBytes += bytes;
        if (weightBytes > MOST_BYTES) {
            throw Refusal.limit(
                    "the size of a script's result",
                    "the script's result takes at least " + weightBytes + " bytes, more than the limit of "
                            + MOST_BYTES);
        }
    }

    /** What does not fit becomes the least number, as in Redis on x86. */
    private static long truncated(double number) {
        return number < 0x1p63 ? (long) number : Long.MIN_VALUE;
    }

    private static String untilNul(String text) {
        int end = text.indexOf(0);
        return end < 0 ? text : text.substring(0, end);
    }

    private static String withoutLineEnd(String text) {
        int end = text.length();
        while (end > 0 && (text.charAt(end - 1) == '\r' || text.charAt(end - 1) == '\n')) {
            end--;
        }
        return text.substring(0, end);
    }
}
