package dev.quorate.redis.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.gateway.refusals.Limits;
import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.redis.SingleKeyspace;
import dev.quorate.redis.Wire;
import dev.quorate.redis.protocol.Bytes;
import dev.quorate.redis.protocol.Reply;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the comparison with Valkey cannot show: exact times, what counts as a change, and the gateway's own limits. */
class CommandTest {
    private static final long NOW = 1_000_000;

    private KeyState key = new KeyState(1, null, KeyState.NEVER, NOW, 40);

    private String run(String line) {
        List<Bytes> request = Wire.request(line);
        KeyState draft = key.draft();
        Plan plan = Command.of(request).plan(request);
        Reply reply = plan.answer()
                .apply(plan.parts().stream()
                        .map(part -> part.replyTo(new SingleKeyspace(draft)))
                        .toList());
        key = draft;
        return Wire.shown(reply);
    }

    @ParameterizedTest
    @CsvSource({
        "SET k v PX 1499, 1499, 1", "SET k v PX 1500, 1500, 2", "SETEX k 3 v, 3000, 3", "PSETEX k 1 v, 1, 0",
                "SET k v EXAT 1002, 2000, 2",
        "SET k v PXAT 1000000, -2, -2", "GETEX k PXAT 1000007, 7, 0", "PEXPIRE k 0, -2, -2", "EXPIREAT k 1001, 1000, 1",
                "INCR k, 5000, 5",
        "SET k v KEEPTTL, 5000, 5", "SET k v, -1, -1", "GETSET k v, -1, -1", "PEXPIRE k 4999 GT, 5000, 5",
                "PEXPIRE k 4999 LT, 4999, 5"
    })
    void expiriesCountFromTheTimeOfTheState(String command, long millis, long seconds) {
        run("SET k 1 EX 5");
        run(command);

        assertThat(run("PTTL k")).isEqualTo(":" + millis);
        assertThat(run("TTL k")).isEqualTo(":" + seconds);
    }

    /** Valkey checks the expiry first. */
    @Test
    void getExChecksItsExpiryOnlyForAString() {
        assertThat(run("GETEX k EX 0")).isEqualTo("nil");
        run("SET k 1");
        assertThat(run("GETEX k EX 0")).isEqualTo("-ERR invalid expire time in 'getex' command");
    }

    @Test
    void timeIsThatOfTheState() {
        key = new KeyState(1, null, KeyState.NEVER, 1_234_567, 40);
        assertThat(run("TIME")).isEqualTo("[$1234, $567000]");
    }

    @ParameterizedTest
    @CsvSource({
        "GET k, false",
        "SET k 1 NX, false",
        "PERSIST k, false",
        "HSET k a b, false",
        "EXPIRE k 9 XX, false",
        "GETEX k, false",
        "SET k 1, true",
        "INCRBY k 0, true",
        "DEL k, true",
        "EXPIRE k 9, true"
    })
    void onlyWritesChangeTheState(String command, boolean changes) {
        run("SET k 1");
        run(command);
        assertThat(key.changed()).isEqualTo(changes);
    }

    @Test
    void aRefusedDraftLeavesTheHashAsItWas() {
        run("HSET k a 1");
        assertThatThrownBy(() -> run("HSET k b 2 c 345"))
                .hasMessageContaining("42 bytes, more than the limit of 40 (setting replication.maxRecord");

        assertThat(run("HGETALL k")).isEqualTo("[$a, $1]");
        run("HSET k b 2 c 3");
        run("HDEL k a");
        assertThat(run("HSET k b 12345678901")).isEqualTo(":0");
        assertThat(key.stored().length()).isEqualTo(39);
    }

    @ParameterizedTest
    @CsvSource({
        "ZADD k 1 a 2 b, ZREM k c, false",
        "ZADD k 1 a 2 b, ZREMRANGEBYSCORE k -inf (1, false",
        "ZADD k 1 a 2 b, ZREMRANGEBYRANK k 0 -3, false",
        "ZADD k 1 a 2 b, ZADD k 3 c x d, false",
        "ZADD k 1 a 2 b, ZRANGE k 0 -1, false",
        "LPUSH k a b, LTRIM k 0 4, false",
        "HSET k a 1, HDEL k b, false",
        "SET k 1, MSETNX k 2, false",
        "DEL k, ZREMRANGEBYSCORE k -inf +inf, false",
        "DEL k, LTRIM k 1 0, false",
        "ZADD k 1 a 2 b, ZADD k 1 a, true",
        "ZADD k 1 a 2 b, ZREM k a, true",
        "ZADD k 1 a 2 b, ZREMRANGEBYSCORE k -inf 1, true",
        "ZADD k 1 a 2 b, ZREMRANGEBYRANK k 0 -1, true",
        "LPUSH k a b, LTRIM k 0 0, true"
    })
    void aRemovalThatRemovesNothingIsNoChange(String first, String command, boolean changes) {
        run(first);
        run(command);
        assertThat(key.changed()).isEqualTo(changes);
    }

    @ParameterizedTest
    @CsvSource({
        "ZADD k 1 a, ZREM k a b",
        "ZADD k 1 a, ZREMRANGEBYSCORE k 1 1",
        "ZADD k 1 a, ZREMRANGEBYRANK k 0 0",
        "LPUSH k a, LTRIM k 1 0"
    })
    void aKeyGoesWithItsLastElementAndLeavesNoExpiry(String add, String remove) {
        run(add);
        run("EXPIRE k 5");
        run(add);
        assertThat(run("TTL k")).isEqualTo(":5");

        run(remove);
        assertThat(key.stored()).isNull();
        run(add);
        assertThat(run("TTL k")).isEqualTo(":-1");
    }

    @Test
    void aRefusedDraftLeavesTheSortedSetAsItWas() {
        run("ZADD k 1 a 2 b");
        assertThatThrownBy(() -> run("ZADD k 3 a 4 c")).hasMessageContaining("49 bytes, more than the limit of 40");

        assertThat(run("ZRANGE k 0 -1 WITHSCORES")).isEqualTo("[$a, $1, $b, $2]");
        run("ZREM k a");
        run("ZADD k 5 b 0 12345");
        assertThat(key.stored().length()).isEqualTo(39);
    }

    @Test
    void aRefusedDraftLeavesTheListAsItWas() {
        run("LPUSH k a b c d e f");
        assertThatThrownBy(() -> run("LPUSH k g")).hasMessageContaining("45 bytes, more than the limit of 40");

        assertThat(run("LINDEX k 0")).isEqualTo("$f");
        run("LTRIM k 1 -2");
        assertThat(run("LPUSH k 123456")).isEqualTo(":5");
        assertThat(key.stored().length()).isEqualTo(39);
    }

    /** Symfony passes a score to PEXPIREAT, and async-ratelimiter counts microseconds. */
    @ParameterizedTest
    @CsvSource({
        "1798761600123, 1798761600123",
        "1.798761600123456e15, 1798761600123456",
        "1.10, 1.1",
        "-0, 0",
        "+INF, inf"
    })
    void aWholeScoreHasAllItsDigits(String sent, String shown) {
        run("ZADD k " + sent + " a");
        assertThat(run("ZSCORE k a")).isEqualTo("$" + shown);
    }

    /** When they are planned, so that no key of a transaction is written. */
    @ParameterizedTest
    @CsvSource({
        "ZADD k nx 1 a, ZADD with NX, ERR",
        "ZADD k INCR 1 a, ZADD with INCR, ERR",
        "zrange k 0 1 WITHSCORES byscore, ZRANGE with BYSCORE, ERR",
        "ZRANGE k 0 1 REV, ZRANGE with REV, ERR"
    })
    void otherOptionsAreRefusedByName(String command, String logged, String code) {
        List<Bytes> request = Wire.request(command);
        assertThatThrownBy(() -> Command.of(request).plan(request)).isInstanceOfSatisfying(Refusal.class, refusal -> {
            assertThat(Wire.shown(RefusalReplies.of(refusal)))
                    .startsWith("-" + code)
                    .endsWith("nothing was written");
            assertThat(refusal.subject()).isEqualTo(logged);
        });
    }

    @Test
    void aLongPatternIsRefusedForAHashWithLongNames() {
        key = new KeyState(1, null, KeyState.NEVER, NOW, Limits.MAX_RECORD_BYTES);
        run("HSET k " + "a".repeat(1 << 16) + " 1 b 2");

        assertThat(run("HSCAN k 0 MATCH b" + "*".repeat(1000))).isEqualTo("[$0, [$b, $2]]");
        assertThatThrownBy(() -> run("HSCAN k 0 MATCH *" + "a".repeat(2000) + "b"))
                .hasMessageContaining("2002 bytes, more than the limit of 1023");
    }

    @Test
    void anExpiryIsAtMostTenYearsAhead() {
        assertThat(run("SET k v EX 315360000")).isEqualTo("+OK");
        for (String command :
                List.of("PEXPIRE k 315360000001", "PEXPIREAT k " + Long.MAX_VALUE, "GETEX k EX 315360001")) {
            assertThatThrownBy(() -> run(command)).isInstanceOf(Refusal.class).hasMessageContaining("3650 days");
        }
    }

    @Test
    void keysThatNoBucketHoldsAreRefusedBeforeAnyIsWritten() {
        assertThatThrownBy(() -> run("MSET a 1  2")).hasMessageContaining("1 to 2048 bytes, not 0");
        assertThatThrownBy(() -> run("GET " + "k".repeat(2049))).hasMessageContaining("not 2049");
    }

    @ParameterizedTest
    @CsvSource({
        "lpop k, unknown command 'lpop', LPOP",
        "client list, unknown subcommand 'list', CLIENT LIST",
        "script|load a b, unknown command 'script|load', SCRIPT LOAD",
        "s3cret, unknown command 's3cret', no name of a command"
    })
    void otherCommandsAreRefusedByName(String command, String text, String logged) {
        assertThatThrownBy(() -> run(command)).isInstanceOfSatisfying(Refusal.class, refusal -> {
            assertThat(Wire.shown(RefusalReplies.of(refusal))).startsWith("-ERR " + text);
            assertThat(refusal.subject()).isEqualTo(logged);
        });
    }

    /** The nodes would refuse the write each time, and the step would repeat it until its deadline. */
    @ParameterizedTest
    @CsvSource({"EXPIRE k 9", "PERSIST k", "HDEL k a"})
    void aValueAboveALoweredLimitCanOnlyBeReadReplacedOrDeleted(String command) {
        run("HSET k a 1 b 2 c 3");
        key = new KeyState(1, key.stored(), NOW + 5000, NOW, 20);

        assertThatThrownBy(() -> run(command)).hasMessageContaining("more than the limit of 20");
        assertThat(run("HLEN k")).isEqualTo(":3");
        assertThatThrownBy(() -> run(command)).hasMessageContaining("more than the limit of 20");
        KeyState oversized = key;
        for (String allowed : List.of("DEL k", "EXPIRE k 0", "SET k v EX 9")) {
            key = oversized;
            assertThat(run(allowed)).isIn(":1", "+OK");
        }
    }
}
