package dev.quorate.redis.scripts;

import static dev.quorate.redis.scripts.ScriptsTest.digest;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.gateway.Allocations;
import dev.quorate.redis.protocol.Bytes;
import dev.quorate.redis.protocol.Reply;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ScriptLimitsTest {
    private static final int MIB = 1 << 20;

    private final OneKey key = new OneKey();

    @AfterEach
    void theInterpreterGoesOnAndHasFreedItsMemory() {
        try (key) {
            assertThat(key.luaBytes()).isLessThan(MIB);
            assertThat(key.eval("return #('x'):rep(1e5)")).isEqualTo(":100000");
        }
    }

    @Test
    void sourceHas64KiB() {
        String largest = "return 1" + " ".repeat(65_536 - 8);

        assertThat(key.eval(largest)).isEqualTo(":1");
        assertThat(key.refusal(largest + " ")).contains("65537 bytes, more than the limit of 65536");
    }

    @Test
    void theScriptThatWasUsedLongestAgoLeavesAFullCache() {
        for (int n = 0; n < 1000; n++) {
            key.call("SCRIPT", "LOAD", "return " + n);
        }
        key.call("EVALSHA", digest("return 0"), "0");
        key.eval("return 1000");

        assertThat(key.call("SCRIPT", "EXISTS", digest("return 0"), digest("return 1"), digest("return 2")))
                .isEqualTo("[:1, :0, :1]");
        assertThat(key.scripts.count()).isEqualTo(1000);
        assertThat(key.scripts.evictions()).isEqualTo(1);
    }

    @Test
    void eachRunHasAMillionInstructions() {
        for (int run = 0; run < 2; run++) {
            assertThat(key.eval("for i = 1, 999000 do end return 1")).isEqualTo(":1");
        }
        assertThat(key.refusal("for i = 1, 1001000 do end"))
                .isEqualTo("-ERR the script ran more than the limit of 1000000 instructions; nothing was written");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "local function f() return f() end f()",
                "while true do pcall(function() while true do end end) end",
                "while true do pcall(error) end",
                "table.sort({1, 2}, function() while true do end end)",
                // The innermost loop leaves no room on the stack for the hook.
                "local function spin() while true do end end local function f() if not pcall(f) then while true do pcall(spin) end end end f()"
            })
    void everyLoopEnds(String script) {
        assertThat(key.refusal(script)).contains("1000000 instructions");
    }

    @Test
    void garbageDoesNotCount() {
        assertThat(
                        key.eval(
                                "local mib, kept = ('x'):rep(2^20), {} for i = 1, 60 do kept[i % 11] = mib .. i end return #kept"))
                .isEqualTo(":10");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "string.rep('x', 2^31 - 1)",
                "local s = mib for i = 1, 40 do s = s .. s end",
                "local t = {} for i = 1, 100 do t[i] = mib .. i end",
                "local t = {} for i = 1, 1e6 do t[i] = {} end",
                "local t = {} for i = 1, 320000 do t[-i] = i end",
                "local t = {} for i = 1, 5000 do t[i] = mib end table.concat(t)",
                "mib:gsub('x', mib)",
                "mib:gsub('.+', ('%0'):rep(5000))",
                "local t = {} for i = 1, 5000 do t[i] = mib end string.format(('%s'):rep(5000), unpack(t))",
                "redis.call('set', KEYS[1], mib:sub(9)) local t = {} for i = 1, 100 do t[i] = redis.call('getset', KEYS[1], mib:sub(9 + i)) end",
                "local function f(...) return 1 + f(...) end f(mib:byte(1, 7000))"
            })
    @Tag("full")
    void memoryEndsAt16MiB(String script) {
        assertThat(bytesWhenRefused("local mib = ('x'):rep(2^20) " + script)).isBetween(16L * MIB, 64L * MIB);
    }

    @Test
    void oneChainOfConcatenationsIsStoppedOnItsWay() {
        assertThat(bytesWhenRefused("local s = ('x'):rep(2^21) return s" + " .. s".repeat(180)))
                .isLessThan(64L * MIB);
    }

    /** Each of these places a sentinel from stack slots that are registers of the script. */
    @ParameterizedTest
    @ValueSource(strings = {"xpcall(error, error)", "string.rep('y', 1e6):sub(2):sub(2)", "pcall(error)"})
    void memoryIsWeighedWhateverTheScriptHasInItsRegisters(String placing) {
        String registers = "type(0" + ", 0".repeat(200) + ") ";
        String doubling = " local s = 'x'" + " s = s .. s".repeat(27);

        assertThat(bytesWhenRefused(registers + placing + doubling)).isLessThan(64L * MIB);
    }

    @Test
    void memoryIsWeighedEvenIfTheStackHadNoRoomForTheFinalizer() {
        assertThat(bytesWhenRefused("""
                local kept, mib = {}, ('x'):rep(2^20)
                local function grow() for i = 1, 20 do kept[#kept + 1] = mib .. #kept end end
                local function deeper()
                  if not pcall(deeper) then for i = 1, 10 do pcall(grow) end end
                end
                deeper()""")).isLessThan(64L * MIB);
    }

    @Test
    @Tag("full")
    void theLargestCommandFitsAsArguments() {
        assertThat(key.eval("return #ARGV[1]", "\"".repeat(4 * MIB))).isEqualTo(":" + 4 * MIB);
        assertThat(key.eval("return #ARGV", "a ".repeat(9_996).split(" "))).isEqualTo(":9996");
    }

    @Test
    void aResultHas64LevelsOfTables() {
        String nested = "local t = 1 for i = 1, ARGV[1] do t = {t} end return t";

        assertThat(key.eval(nested, "64")).isEqualTo("[".repeat(64) + ":1" + "]".repeat(64));
        assertThat(key.refusal(nested, "65")).contains("deeper than the limit of 64 tables");
        assertThat(key.refusal("local t = {} t[1] = t return t")).contains("64 tables");
        assertThat(key.refusal("local t = {map = {}} t.map[t] = 1 return t")).contains("64 tables");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "s",
                "{ok = s}",
                "{err = s}",
                "{big_number = s}",
                "{set = {[s] = 1}}",
                "{verbatim_string = {format = '', string = s}}"
            })
    @Tag("full")
    void oneStringCountsEachTimeThatAResultHasIt(String element) {
        assertThat(key.refusal(
                        "local s, t = ('x'):rep(2^20), {} for i = 1, 5000 do t[i] = " + element + " end return t"))
                .contains("result takes at least", "limit of 16777216");
    }

    @Test
    void oneTableCountsEachTimeThatAResultHasIt() {
        assertThat(key.refusal("local t = 1 for i = 1, 20 do t = {t, t, t, t, t, t, t, t} end return t"))
                .contains("result takes at least");
    }

    @Test
    void aCommandOfAScriptAndItsReplyHave4MiB() {
        String many =
                "local s, t = ('x'):rep(1e6), {} redis.call('set', KEYS[1], s) for i = 1, 5000 do t[i] = %s end redis.pcall('%s', unpack(t))";

        assertThat(key.refusal(many.formatted("s", "ping")))
                .contains("a command of the script has at least 5000004 bytes, more than the limit of 4194304");
        assertThat(key.refusal(many.formatted("KEYS[1]", "mget"))).contains("the reply to MGET", "limit of 4194304");
    }

    @Test
    @Tag("full")
    void oneFieldCountsEachTimeThatHmgetNamesItButAWholeHashAlwaysFits() {
        assertThat(key.refusal("""
                redis.call('hset', KEYS[1], 'f', ('x'):rep(1e6))
                redis.call('hmget', KEYS[1], 'f', 'f', 'f', 'f', 'f')""")).contains("the reply to HMGET", "limit of 4194304");

        Stream<String> fields = IntStream.range(0, 70_000).boxed().flatMap(n -> Stream.of(n.toString(), ""));
        assertThat(key.call(Stream.concat(Stream.of("HSET", "k"), fields).toArray(String[]::new)))
                .isEqualTo(":70000");
        assertThat(key.eval("return #redis.call('hgetall', KEYS[1])")).isEqualTo(":140000");
        assertThat(key.eval("return #redis.call('hscan', KEYS[1], 0)[2]")).isEqualTo(":140000");
    }

    /** Four workers with a copy each would exhaust a small heap. */
    @Test
    void theDigestOfALargeStringTakesNoHeap() {
        Script script = Script.of(Bytes.latin1("return redis.sha1hex(('x'):rep(2^22))"));
        try (Interpreter lua = UntimedLua.open()) {
            assertThat(Allocations.bytesOf(() -> lua.run(script, List.of(), List.of(), request -> Reply.NIL)))
                    .isLessThan(MIB);
        }
    }

    private long bytesWhenRefused(String script) {
        String refusal = key.refusal(script);
        assertThat(refusal)
                .matches(
                        "-ERR the script took \\d+ bytes of memory, more than the limit of 16777216; nothing was written");
        return Long.parseLong(refusal.split(" ")[4]);
    }
}
