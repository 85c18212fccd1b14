package dev.quorate.redis.scripts;

/** Lua whose processor time stands still. A virtual machine that stalls can charge that time to a thread, and the real watchdog would end the tests' JVM. */
public final class UntimedLua {
    private UntimedLua() {}

    public static Interpreter open() {
        return new LuaInterpreter(UntimedLua::watchdog);
    }

    static Watchdog watchdog() {
        return new Watchdog(() -> 0, line -> {});
    }
}
