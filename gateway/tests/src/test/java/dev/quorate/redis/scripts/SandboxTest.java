package dev.quorate.redis.scripts;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A script reaches neither Java, files, nor anything of another script. */
class SandboxTest {
    @AutoClose
    private final OneKey key = new OneKey();

    @ParameterizedTest
    @ValueSource(
            strings = {
                "java",
                "ffi",
                "jit",
                "debug",
                "io",
                "os",
                "package",
                "require",
                "module",
                "dofile",
                "loadfile",
                "print",
                "getfenv",
                "setfenv",
                "newproxy",
                "__jthrowable__"
            })
    void aGlobalThatRedisLacksTooIsItsError(String name) {
        assertThat(key.eval("return " + name))
                .startsWith("-ERR user_script:1: Script attempted to access nonexistent global variable '" + name
                        + "' script: ");
        assertThat(key.eval("return rawget(_G, '" + name + "')")).isEqualTo("nil");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "load",
                "loadstring",
                "coroutine",
                "collectgarbage",
                "gcinfo",
                "cjson",
                "cmsgpack",
                "bit",
                "struct",
                "string.dump",
                "redis.log",
                "redis.setresp",
                "redis.set_repl",
                "redis.acl_check_cmd",
                "redis.REDIS_VERSION"
            })
    void whatOnlyRedisHasIsRefusedByName(String name) {
        assertThat(key.refusal("pcall(function() return " + name + " end)"))
                .isEqualTo("-ERR the Quorate gateway does not serve " + name + " in a script; nothing was written");
    }

    @Test
    void stringsLeadNeitherToTheirMetatableNorToDump() {
        assertThat(key.refusal("return ('').dump")).contains("string.dump");
        assertThat(
                        key.eval(
                                "return {getmetatable(''), getmetatable(_G), getmetatable(string), getmetatable(redis), getmetatable(redis.call) or false}"))
                .isEqualTo("[nil, nil, nil, nil, nil]");
        assertThat(key.eval("setmetatable(_G, {})")).contains("cannot change a protected metatable");
    }

    @Test
    void bytecodeAndFlagsAreRefused() {
        String bytecode;
        try (LuaState lua = new LuaState()) {
            assertThat(lua.load("return 1".getBytes(UTF_8), "=own")).isTrue();
            bytecode = lua.dump().toString();
        }

        assertThat(key.eval(bytecode))
                .isEqualTo(
                        "-ERR Error compiling script (new function): user_script:1: unexpected symbol near 'char(27)'");
        assertThat(key.call("SCRIPT", "LOAD", bytecode)).startsWith("-ERR Error compiling");
        assertThat(key.refusal("#!lua flags=no-writes\nreturn 1")).contains("#!");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "mine = 1",
                "string = 1",
                "KEYS = 1",
                "_G.pcall = 1",
                "string.rep = 1",
                "redis.call = 1",
                "math.mine = 1",
                "table[1] = 1"
            })
    void globalsAndLibrariesAreReadOnly(String script) {
        assertThat(key.eval(script)).startsWith("-ERR user_script:1: Attempt to modify a readonly table");
    }

    @Test
    void nothingOfARunReachesTheNext() {
        String script = """
                local found = #ARGV - 1 + #KEYS - 1
                for _, shared in ipairs({_G, string, table, math, redis}) do
                  if next(shared) then found = found + 1 end
                end
                local failure = redis.pcall('get')
                if failure.mine or ('').mine then found = found + 1 end
                failure.mine, KEYS[2], ARGV[2] = 1, 1, 1
                for _, shared in ipairs({_G, string, table, math, redis}) do
                  rawset(shared, 'mine', 1)
                  table.insert(shared, 1)
                end
                return found""";

        assertThat(key.eval(script, "a")).isEqualTo(":0");
        assertThat(key.eval(script, "a")).isEqualTo(":0");
    }

    /** SHA-1 has known collisions. */
    @Test
    void aSecondSourceWithOneDigestCannotReplaceTheFirst() {
        key.scripts = new ScriptCommands(source -> "same");
        assertThat(key.call("SCRIPT", "LOAD", "return 1")).isEqualTo("$same");

        assertThat(key.refusal("return 2")).contains("another script has the digest same", "nothing was written");
        assertThat(key.refusal("no Lua")).contains("another script has the digest same");
        assertThat(key.call("EVALSHA", "same", "0")).isEqualTo(":1");
        key.call("SCRIPT", "FLUSH");
        assertThat(key.eval("return 2")).isEqualTo(":2");
    }

    @Test
    void aSeedEndsWithItsRun() {
        String draw = "return {math.random(1e9), math.random(1e9), math.random(1e9)}";
        String seeded = key.eval("math.randomseed(7) " + draw);

        assertThat(key.eval("math.randomseed(7) " + draw)).isEqualTo(seeded);
        key.eval("math.randomseed(7)");
        assertThat(key.eval(draw)).isNotEqualTo(seeded);
    }

    @Test
    void noErrorIsAnObjectOfJava() {
        assertThat(key.eval("""
                local types = {}
                for _, failing in ipairs({redis.call, redis.sha1hex, math.randomseed}) do
                  xpcall(failing, function(failure) types[#types + 1] = type(failure) end)
                end
                return types""")).isEqualTo("[$table, $table, $string]");
    }

    /** Such code would run after the limits have ended. */
    @Test
    void noMetamethodOfAResultOrAnErrorRuns() {
        String trap =
                "local function run() redis.call('set', KEYS[1], 1) end local trap = setmetatable({}, {__index = run, __tostring = run, __gc = run}) ";

        assertThat(key.eval(trap + "return trap")).isEqualTo("[]");
        assertThat(key.eval(trap + "error(trap)")).startsWith("-ERR unknown error script: ");
        assertThat(key.eval(trap + "return _G[trap]")).contains("nonexistent global variable 'table'");
        assertThat(key.call("EXISTS", "k")).isEqualTo(":0");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "pcall(refused)",
                "pcall(pcall, refused)",
                "xpcall(refused, onward)",
                "xpcall(error, refused)",
                "pcall(string.gsub, 'a', 'a', refused)",
                "pcall(table.sort, {1, 2}, refused)"
            })
    @Tag("full")
    void theFirstRefusalIsTheReplyHoweverItIsCaught(String catching) {
        String script = "local function onward() redis.call('rpush') end local function refused() %s end " + catching
                + " onward()";

        assertThat(key.refusal(script.formatted("redis.pcall('get', 'other')")))
                .contains("only the keys that it declares");
        assertThat(key.refusal(script.formatted("while true do end"))).contains("instructions");
        assertThat(key.refusal(script.formatted("string.rep('x', 2^30)"))).contains("memory");
    }

    /** Lua's own xpcall would run this handler inside of the hook, where no hook fires. */
    @Test
    void anErrorHandlerHasNoInstructionsOfItsOwn() {
        assertThat(key.refusal("local function spin() while true do end end xpcall(spin, spin)"))
                .contains("instructions");
    }

    /** In Lua 5.1, each of these overruns a stack in C. */
    @Test
    void whatLuaDoesNotCheckIsRefused() {
        assertThat(key.eval("return {unpack({}, 0, 2^31 - 1)}")).contains("too many results to unpack");
        assertThat(key.eval("return {unpack({}, -2^31, 2^31 - 1)}")).contains("too many results to unpack");
        assertThat(key.eval("return {unpack({}, '0', 2^32 + 2^31 - 1)}")).contains("too many results to unpack");
        assertThat(key.refusal("local function f(a, b, c, d, ...) end"))
                .contains("has 4 parameters before '...', more than the limit of 3");
        assertThat(key.eval("local function f(a, b, c, ...) return ... end return f(1, 2, 3, 4)"))
                .isEqualTo(":4");
        for (String function : new String[] {"find", "match", "gmatch", "gfind", "gsub"}) {
            assertThat(key.refusal("return ('a'):" + function + "(('a?'):rep(8193))"))
                    .contains("a pattern of more than 16384 bytes");
        }
        assertThat(key.eval("local s = ('a'):rep(20000) return s:find(s, 1, true)"))
                .isEqualTo(":1");
    }

    @Test
    void theDeepestCallsAndTheLongestPatternFitIntoAWorkersStack() {
        assertThat(key.eval("""
                local text, pattern = ('a'):rep(8192), ('a?'):rep(8192)
                local function deeper(levels)
                  if levels == 0 then return #text:match(pattern) + redis.call('incr', KEYS[1]) end
                  return (('x'):gsub('x', function() return deeper(levels - 1) end))
                end
                return deeper(190)""")).isEqualTo("$8193");
        assertThat(key.eval("local function f() ('x'):gsub('x', f) end f()")).contains("stack overflow");
        assertThat(key.eval("local function f() return 1 + f() end f()")).contains("stack overflow");
        assertThat(key.eval("return " + "(".repeat(30_000))).contains("chunk has too many syntax levels");
    }

    /** An error of Lua must never jump over a frame of Java, at whatever depth the stack ends. */
    @Test
    void commandsAtTheEndOfTheStackFailCleanly() {
        assertThat(key.refusal("local function f() redis.call('time') pcall(f) end f()"))
                .contains("exhausted Lua's stack");
        assertThat(key.eval("return redis.call('ping')")).isEqualTo("+PONG");
    }

    @Test
    void theNativeLibraryComesFromAPrivateFolderThatIsDeleted() throws IOException {
        assertThat(key.eval("return 1")).isEqualTo(":1");
        assertThat(System.getProperty("java.io.tmpdir")).doesNotContain("quorate-lua-");
        Path maps = Path.of("/proc/self/maps");
        if (Files.exists(maps)) {
            try (Stream<String> lines = Files.lines(maps)) {
                assertThat(lines.filter(line -> line.contains("liblua51")))
                        .isNotEmpty()
                        .allMatch(line -> line.matches(".*/quorate-lua-.*\\(deleted\\)"));
            }
        }
    }
}
