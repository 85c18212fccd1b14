package dev.quorate.redis.scripts;

import static party.iroiro.luajava.lua51.Lua51Consts.LUA_GCCOLLECT;
import static party.iroiro.luajava.lua51.Lua51Consts.LUA_GCCOUNT;
import static party.iroiro.luajava.lua51.Lua51Consts.LUA_GCSETPAUSE;

import dev.quorate.redis.protocol.Bytes;
import java.nio.ByteBuffer;
import java.util.function.IntSupplier;
import party.iroiro.luajava.JFunction;
import party.iroiro.luajava.Lua;
import party.iroiro.luajava.lua51.Lua51Natives;

/**
 * One Lua state and its stack, with binary strings. Confined to one thread.
 *
 * <p>Lua raises an error with {@code longjmp}, which would crash the JVM if it skipped a Java frame, and during a script any allocation can raise one. So each
 * method here either allocates nothing or is a protected call, unless it says "between runs".
 */
final class LuaState implements AutoCloseable {
    private static final int USUAL_CHUNK_BYTES = 128 << 10;

    private final Lua lua = LuaLibrary.newState();
    private final Lua51Natives c = (Lua51Natives) lua.getLuaNatives();
    private final long state = lua.getPointer();
    private final ByteBuffer usualChunk = ByteBuffer.allocateDirect(USUAL_CHUNK_BYTES);

    /** Pushes the function of a source or bytecode; or else an error message, and returns false. */
    boolean load(byte[] chunk, String name) {
        ByteBuffer direct = chunk.length <= USUAL_CHUNK_BYTES ? usualChunk : ByteBuffer.allocateDirect(chunk.length);
        direct.put(0, chunk);
        return c.luaJ_loadbuffer(state, direct, chunk.length, name) == 0;
    }

    /** Replaces a function and its arguments with its results; or else with its error, and returns false. */
    boolean call(int arguments, int results) {
        return c.lua_pcall(state, arguments, results, 0) == 0;
    }

    int top() {
        return c.lua_gettop(state);
    }

    void setTop(int index) {
        c.lua_settop(state, index);
    }

    /** One of the {@code LUA_T} constants. */
    int type(int index) {
        return c.lua_type(state, index);
    }

    boolean isTrue(int index) {
        return c.lua_toboolean(state, index) != 0;
    }

    double number(int index) {
        return c.lua_tonumber(state, index);
    }

    /** The value must be a string. */
    long length(int index) {
        return c.lua_objlen(state, index);
    }

    /** The value must be a string. */
    Bytes string(int index) {
        return copy(view(index));
    }

    /** The value must be a string. The buffer is Lua's own memory, and is valid only while the string stays on the stack. */
    ByteBuffer view(int index) {
        return (ByteBuffer) c.luaJ_todirectbuffer(state, index);
    }

    void push(double number) {
        c.lua_pushnumber(state, number);
    }

    void pushFalse() {
        c.lua_pushboolean(state, 0);
    }

    void pushNil() {
        c.lua_pushnil(state);
    }

    void pushCopy(int index) {
        c.lua_pushvalue(state, index);
    }

    /** Without metamethods. Returns the type of the element. */
    int pushElement(int table, int position) {
        c.lua_rawgeti(state, table, position);
        return type(-1);
    }

    /** Replaces the name on top with the table's next name and value; after the last, it pushes nothing and returns false. */
    boolean next(int table) {
        return c.lua_next(state, table) != 0;
    }

    /** With garbage, unless a cycle of the collector has just ended. */
    long usedBytes() {
        return c.lua_gc(state, LUA_GCCOUNT, 0) * 1024L;
    }

    /** The collector starts a cycle when the memory has reached this share of what the last cycle left. */
    void collectAtPercent(int percent) {
        c.lua_gc(state, LUA_GCSETPAUSE, percent);
    }

    /** Between runs. */
    void collect() {
        c.lua_gc(state, LUA_GCCOLLECT, 0);
    }

    /** Between runs. Without metamethods. Returns the type of the field. */
    int pushField(int table, String name) {
        c.lua_pushstring(state, name);
        c.lua_rawget(state, table);
        return type(-1);
    }

    /** Between runs. */
    void reserve(int slots) {
        lua.checkStack(slots);
    }

    /** Between runs. The bytecode of the function on top. */
    Bytes dump() {
        return copy((ByteBuffer) c.luaJ_dumptobuffer(state));
    }

    /** Between runs. */
    void openLibrary(String name) {
        lua.openLibrary(name);
    }

    /**
     * Between runs.
     *
     * @param function returns the number of results that it has pushed, or -1 to raise the value on top as an error. It must not throw
     */
    void pushFunction(IntSupplier function) {
        lua.push((JFunction) same -> function.getAsInt());
    }

    @Override
    public void close() {
        lua.close();
    }

    private static Bytes copy(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.capacity()];
        buffer.get(0, bytes);
        return Bytes.wrap(bytes);
    }
}
