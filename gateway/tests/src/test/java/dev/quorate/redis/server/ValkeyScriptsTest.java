package dev.quorate.redis.server;

import static dev.quorate.core.Seeds.forEachSeed;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.redis.RespClient;
import dev.quorate.redis.Wire;
import dev.quorate.redis.protocol.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The same scripts go to the gateway and to valkey-server, and must get the same replies. */
@Tag("full")
class ValkeyScriptsTest {
    /** One a line. Each starts with an absent key, and gets the arguments {@code 10} and {@code 0.25}. */
    private static final String SCRIPTS = """
            return
            return {1, 2.9, -2.9, -0.5, 2^53, 2^62, 'a', true, false, {{}, {1}}, tostring, nil, 3}
            return KEYS, ARGV
            return {#KEYS, ARGV, type(ARGV[1]), ARGV[1] * ARGV[2], tostring(ARGV[2] / 3), _VERSION}
            return {tostring(315360000.123456), 1e15 .. '', 1e14 .. '', -0.0 .. '', 1/0 .. '', string.format('%d %5.2f %g %q', 3.7, 1/3, 1e20, 'a\\0\\n')}
            return {tonumber('0x10'), tonumber('1e2'), tonumber(' 5 '), tonumber('z', 36), tonumber('0b1') or 'no', 7 % -3, math.fmod(-7, 3)}
            local t = {} for i, n in ipairs({0, -0.0, 0.1, 1e9, 1e15, 2^53, 2^62, 2^63, 1e21, 1e25, 1e26, 1e-6, 1e-7, 5e-324, 1/0, -1/0}) do t[i] = redis.call('echo', n) end return t
            return {{double=3}, {double=0.1}, {double=-0.0}, {double=1/0}, {double=-1/0}, {double=0/0}, {double=1e300}, {double='1'}}
            return {{big_number='123456789012345678901234567890'}, {big_number='1\\r\\n'}, {big_number=1}}
            return {{map={a={map={[1]=true}}}}, {set={a=false}}, {map={}}, {set={}}, {map=1, 'a'}}
            return {{verbatim_string={format='txt', string='a\\r\\n'}}, {verbatim_string={format='markdown', string=''}}, {verbatim_string={string='a'}}}
            return {{ok='a\\r\\nb'}, {ok='a\\0b'}, {ok=1}, {ok='a', err='E b'}, {err='E a\\nb\\r\\n'}, {err='E a\\0b'}, {err='word'}, {ok=''}}
            return {redis.status_reply('fine'), redis.status_reply(), redis.status_reply(1), redis.status_reply('a', 'b'), redis.error_reply(1)}
            local t = {} for i, s in ipairs({'word', '-word', 'CODE a b', '-CODE a', 'C \\r\\na\\r\\n', ''}) do t[i] = redis.error_reply(s).err end return t
            return {redis.sha1hex('a\\0\\255'), redis.sha1hex(1/3), redis.sha1hex(''), redis.replicate_commands()}
            redis.sha1hex()
            return {redis.call('get', KEYS[1]) == false, redis.call('set', KEYS[1], 5).ok, redis.call('INCRBY', KEYS[1], 1e9), redis.call('type', KEYS[1])}
            return {redis.call('set', KEYS[1], 'a', 'nx', 'px', 1e8), redis.call('set', KEYS[1], 'b', 'nx'), redis.call('mget', KEYS[1], KEYS[1])}
            redis.call('hset', KEYS[1], 'a', 0.5) return {redis.call('hgetall', KEYS[1]), redis.call('hmget', KEYS[1], 'b', 'a'), redis.call('pttl', KEYS[1])}
            redis.call('set', KEYS[1], '9007199254740993') return {redis.call('incrby', KEYS[1], 0), redis.call('get', KEYS[1])}
            redis.call('zadd', KEYS[1], 1e15 + 1, 'a', ARGV[2], 'b') return {redis.call('zrevrange', KEYS[1], 0, -1, 'withscores'), type(redis.call('zscore', KEYS[1], 'b')), redis.call('zscore', KEYS[1], 'c')}
            redis.call('zadd', KEYS[1], redis.call('time')[1] * 1000 + 1e8, 'a') return redis.call('pexpireat', KEYS[1], redis.call('zrange', KEYS[1], 0, 0, 'withscores')[2])
            redis.call('lpush', KEYS[1], 1798761600.123456, 2) return {redis.call('lindex', KEYS[1], -1), redis.call('lindex', KEYS[1], 2), redis.call('ltrim', KEYS[1], 0, 0)}
            local time = redis.call('time') return {#time, type(time[1]), #time[1], type(time[2])}
            redis.call('set', KEYS[1], 'a') return redis.call('incr', KEYS[1])
            redis.call('set', KEYS[1], 'a') return redis.pcall('hlen', KEYS[1])
            return redis.pcall('mset', KEYS[1], 1, KEYS[1])
            return redis.call('pexpire', KEYS[1], 0.5)
            return {pcall(redis.call, 'set', KEYS[1], 1, 'ex', 0)}
            return {xpcall(function() redis.call('set', KEYS[1], 1, 'what') end, function(failure) return failure.err end)}
            return {{pcall(error, 'a')}, {pcall(error, {err='E a'})}, {pcall(error, {1})}, {pcall(error)}, {pcall(math.max, 1, 2)}, {xpcall(function() return 1, 2 end, error)}}
            return {pcall(function() error('a') end)}
            error('a')
            error('a', 0)
            error()
            error(5)
            error({err='MINE a'})
            error({})
            error(redis.error_reply('word'))
            assert(false)
            assert(nil, 'why')
            return 'a' .. ARGV[3]
            local a return 1 .. 2 .. a .. 4 .. 5 .. 6 .. 7 .. 8 .. 9 .. 10 .. 11 .. 12
            return 1 < ARGV[1]
            return nothing
            nothing = 1
            string.mine = 1
            redis.nothing()
            return math.floor('a')
            local at = string.find('a', '[')
            local at = string.gsub()
            local first = unpack(1)
            local first = unpack({}, 1, 1e6)
            return (
            goto done
            return 1LL
            return {('a,b'):find(','), ('a,b'):gsub('%w', '%0%0'), ('a=1'):match('(%w)=(%d)'), ('a b'):gmatch('%w')(), ('ab'):upper():reverse(), ('a'):byte()}
            local t = {3, 1, 2} table.sort(t) table.insert(t, 4) return {table.concat(t, '-'), table.remove(t), table.getn(t), select('#', unpack(t, 2)), unpack(t)}
            math.randomseed(ARGV[1]) return {tostring(math.random()), math.random(100), math.random(-5, 5), math.random(2.9)}
            math.randomseed(-1) return math.random(1e9)
            local n = math.random(0)
            """;

    @AutoClose
    private final TestGateway gateway = new TestGateway();

    @AutoClose
    private Valkey valkey;

    @AutoClose
    private RespClient theirs;

    private RespClient ours;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        valkey = new Valkey(folder);
        theirs = valkey.client();
        ours = gateway.client();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void resultsErrorsAndWritesAreThoseOfValkey(int protocol) {
        ours.call("HELLO " + protocol);
        theirs.call("HELLO " + protocol);
        SoftAssertions.assertSoftly(softly -> SCRIPTS.lines().forEach(script -> {
            softly.assertThat(eval(ours, script, "10", "0.25"))
                    .as(script)
                    .isEqualTo(eval(theirs, script, "10", "0.25"));
            softly.assertThat(ours.call("DEL k")).as("the key after %s", script).isEqualTo(theirs.call("DEL k"));
        }));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void seededCommandsGiveAScriptTheRepliesOfValkey(int protocol) {
        ours.call("HELLO " + protocol);
        theirs.call("HELLO " + protocol);
        String script = "local reply = redis.pcall(unpack(ARGV)) return {type(reply), reply}";
        forEachSeed(20, seed -> {
            RandomCommands random = new RandomCommands(seed);
            List<String> sent = new ArrayList<>();
            for (int i = 0; i < 300; i++) {
                // Few commands replace a value of another type.
                String line = i % 10 == 0 ? "DEL k j" : random.nextInScript();
                sent.add(line);
                assertThat(eval(ours, script, line.split(" ", -1)))
                        .as("the reply to the last of %s", sent.subList(i - i % 10, i + 1))
                        .isEqualTo(eval(theirs, script, line.split(" ", -1)));
            }
        });
    }

    @Test
    void fractionsHaveTheDigitsOfValkey() {
        String script =
                "local t = {} for i, n in ipairs(ARGV) do t[i] = {redis.call('echo', n + 0), tostring(n + 0), {double = n + 0}} end return t";
        forEachSeed(100, seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            String[] numbers = Stream.generate(() -> DoubleStream.of(
                            Double.longBitsToDouble(random.nextLong()),
                            Math.scalb(1.0, random.nextInt(-1074, 1024)),
                            random.nextInt(1, 10_000) * Math.pow(10, random.nextInt(-12, 28)),
                            random.nextDouble(),
                            random.nextInt() + random.nextInt(1_000_000) / 1e6))
                    .limit(100)
                    .flatMapToDouble(some -> some)
                    .filter(Double::isFinite)
                    .mapToObj(Double::toString)
                    .toArray(String[]::new);

            assertThat(eval(ours, script, numbers).split("], "))
                    .hasSameSizeAs(numbers)
                    .containsExactly(eval(theirs, script, numbers).split("], "));
        });
    }

    @Test
    void binaryStringsAreThoseOfValkey() {
        String script = """
                redis.call('hset', KEYS[1], ARGV[1], ARGV[2])
                return {#ARGV[1], redis.call('hgetall', KEYS[1]), redis.sha1hex(ARGV[2]), ARGV[1]:reverse(), redis.call('del', KEYS[1])}""";
        forEachSeed(100, seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            byte[] bytes = new byte[random.nextInt(2000)];
            random.nextBytes(bytes);
            String text = Bytes.wrap(bytes).toString();
            String half = text.substring(text.length() / 2);

            assertThat(eval(ours, script, half, text)).endsWith(":1]").isEqualTo(eval(theirs, script, half, text));
        });
    }

    private static String eval(RespClient client, String script, String... arguments) {
        client.sendRaw(Wire.encoded(Stream.concat(Stream.of("EVAL", script, "2", "k", "j"), Stream.of(arguments))
                .map(Bytes::latin1)
                .toList()));
        // Redis 7.2 names the script's digest in an error, and itself, and Valkey 9 does not.
        return client.reply()
                .replaceFirst(" script: \\p{XDigit}{40}, on ", " script: on ")
                .replace("calling Redis command", "calling command");
    }
}
