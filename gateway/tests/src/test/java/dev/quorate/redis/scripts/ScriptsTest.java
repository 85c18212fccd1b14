package dev.quorate.redis.scripts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.redis.Wire;
import dev.quorate.redis.protocol.Bytes;
import dev.quorate.redis.protocol.Protocol;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What scripts compute. ValkeyScriptsTest compares many more with a real server; these need none, and fix the texts of Redis 7.2. */
class ScriptsTest {
    @AutoClose
    private final OneKey key = new OneKey();

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '"', textBlock = """
            return {1, 2.9, -2.9, 'a', true, false, {}, nil, 3}     => [:1, :2, :-2, $a, :1, nil, []]
            return {1e19, -1e19, 0/0}                               => [:-9223372036854775808, :-9223372036854775808, :-9223372036854775808]
            return tostring(315360000.123456)                       => $315360000.12346
            return redis.call('echo', 315360000.123456)             => $315360000.123456
            return {redis.call('echo', 1e9), redis.call('echo', 1e-7), redis.call('echo', 1e300)} => [$1000000000, $1e-7, $1e+300]
            return {redis.call('set', KEYS[1], 1), redis.call('incr', KEYS[1])} => [+OK, :2]
            return redis.call('get', KEYS[1]) == false              => :1
            return redis.call('time')                               => [$1800000000, $123000]
            return redis.error_reply('MINE a b')                    => -MINE a b
            return redis.error_reply('word')                        => -ERR word
            return {redis.status_reply('a\\r\\n+b'), {err='a\\r\\n+b'}} => [+a  +b, -a  +b]
            return redis.sha1hex('')                                => $da39a3ee5e6b4b0d3255bfef95601890afd80709
            return redis.pcall()                                    => -ERR Please specify at least one argument for this redis lib call
            return redis.pcall('get')                               => -ERR Wrong number of args calling Redis command from script
            return redis.pcall('get', {})                           => -ERR Lua redis lib command arguments must be strings or integers
            return redis.replicate_commands()                       => :1
            return (                                                => -ERR Error compiling script (new function): user_script:1: unexpected symbol near '<eof>'
            """)
    void repliesAreThoseOfRedis(String script, String reply) {
        assertThat(key.eval(script)).isEqualTo(reply);
    }

    @Test
    void tablesGiveTheTypesOfResp3() {
        var reply = key.evaluate(
                "return {{double=0.5}, {big_number='1\\r\\n'}, {set={a=1}}, {map={a=false}}, {verbatim_string={format='md', string='x'}}}");

        assertThat(Wire.encoded(reply, Protocol.RESP3))
                .isEqualTo("*5|,0.5|(1  |~1|$1|a|%1|$1|a|_|=5|md :x|".replace("|", "\r\n"));
        assertThat(Wire.shown(reply)).isEqualTo("[$0.5, $1  , [$a], [$a, nil], $x]");
    }

    @Test
    void anyBytesPassThroughArgumentsCommandsAndResults() {
        String all = IntStream.range(0, 256).mapToObj(Character::toString).collect(Collectors.joining());
        for (String bytes : new String[] {all, "", "\\", "\",error('x'),\"", "\\\n\r\n\\1", all.repeat(3000)}) {
            assertThat(key.eval(
                            "redis.call('set', KEYS[1], ARGV[1]) return {#ARGV[1], redis.call('get', KEYS[1])}", bytes))
                    .isEqualTo("[:" + bytes.length() + ", $" + bytes + "]");
        }
    }

    @Test
    void anErrorOfRedisNamesItsLineAndKeepsEarlierWrites() {
        String script = "redis.call('set', KEYS[1], 'a')\nreturn redis.call('hlen', KEYS[1])";

        assertThat(key.eval(script))
                .isEqualTo("-WRONGTYPE Operation against a key holding the wrong kind of value script: "
                        + digest(script) + ", on @user_script:2.");
        assertThat(key.call("GET", "k")).isEqualTo("$a");
    }

    @Test
    void aScriptHasOnlyItsDeclaredKeysAndThePureCommands() {
        assertThat(key.refusal("redis.pcall('get', 'other')")).startsWith("-CROSSSLOT");
        assertThat(key.refusal("pcall(redis.call, 'del', KEYS[1], 'other')")).startsWith("-CROSSSLOT");
        assertThat(key.refusal("redis.pcall('rpush', KEYS[1], 1)")).contains("unknown command 'rpush'");
        assertThat(key.refusal("redis.pcall('eval', 'return 1', 0)")).contains("EVAL in a script");
        assertThat(key.refusal("redis.pcall('flushall')")).contains("FLUSHALL in a script");
        assertThatThrownBy(() -> key.call("EVAL", "redis.pcall('rename', 'k', 'third')", "2", "k", "other"))
                .isInstanceOf(Refusal.class)
                .hasMessageContaining("only the keys that it declares");
        assertThatThrownBy(() -> key.call("EVAL", "return redis.call('get', 'k')", "0"))
                .isInstanceOf(Refusal.class);
    }

    @Test
    void aScriptIsKnownByItsDigestUntilItIsFlushed() {
        String digest = digest("return ARGV[1]");
        assertThat(key.call("EVALSHA", digest, "0")).startsWith("-NOSCRIPT");
        assertThat(key.call("SCRIPT", "LOAD", "return ARGV[1]")).isEqualTo("$" + digest);
        assertThat(key.call("EVALSHA", digest, "0", "a")).isEqualTo("$a");
        assertThat(key.call("SCRIPT", "LOAD", "return (")).startsWith("-ERR Error compiling");
        assertThat(key.call("SCRIPT", "EXISTS", digest, digest("return ("))).isEqualTo("[:1, :0]");
        assertThat(key.call("SCRIPT", "FLUSH")).isEqualTo("+OK");
        assertThat(key.call("EVALSHA", digest, "0")).startsWith("-NOSCRIPT");
    }

    /** Chains are cut into several instructions, which moves jumps, lines and the ranges of local variables. */
    @Test
    void longChainsOfConcatenationsKeepTheirMeaning() {
        for (int operands = 2; operands <= 40; operands++) {
            String chain =
                    IntStream.range(0, operands).mapToObj(n -> "(i+" + n + ")").collect(Collectors.joining(".."));
            String joined =
                    IntStream.range(2, operands + 2).mapToObj(Integer::toString).collect(Collectors.joining());
            String script = """
                    local all = {}
                    for _, n in ipairs({1, 2}) do for i = 1, 3 do
                      if i ~= 2 then local s = CHAIN else all[n] = i == 2 and (function() return CHAIN end)() or CHAIN end
                    end end
                    local i = 0
                    all[3] = select(2, pcall(function() local s = CHAIN
                      local absent
                      return CHAIN..absent..CHAIN end))
                    return all""".replace("CHAIN", chain);

            assertThat(key.eval(script))
                    .isEqualTo(
                            "[$%s, $%1$s, $user_script:8: attempt to concatenate local 'absent' (a nil value)]",
                            joined);
        }
    }

    /** The count of its 533rd block, which Lua keeps among the instructions, looks like a concatenation. */
    @Test
    void theLongestTableConstructorKeepsItsMeaning() {
        assertThat(key.eval("local t = {" + "1,".repeat(30_000) + "2} return {#t, t[#t]}"))
                .isEqualTo("[:30001, :2]");
    }

    static String digest(String script) {
        return Script.sha1Hex(Bytes.latin1(script));
    }
}
