package dev.quorate.redis.server;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Seeded commands on five keys, right and wrong. Expiries are so far apart that no reply depends on how fast a test runs. It leaves out what the gateway
 * refuses, and what Valkey has changed since Redis 7.2.
 */
final class RandomCommands {
    /** Between any two expiries that are not equal. */
    static final long GAP_SECONDS = 5000;

    private static final List<String> QUEUEABLE = List.of(
            "GET key",
            "GETEX key",
            "GETEX key EX life",
            "GETEX key PXAT moment",
            "GETEX key EXAT 1",
            "GETEX key PERSIST",
            "GETEX key PERSIST expiry",
            "GETEX key NX",
            "GETDEL key",
            "GETSET key value",
            "GETRANGE key rank rank",
            "SET key value",
            "SET key value option",
            "SET key value option option",
            "SET key value option option option",
            "SET key value EX",
            "SETNX key value",
            "SETEX key seconds value",
            "PSETEX key millis value",
            "MGET key key key",
            "MSET key value key value",
            "MSET key value key",
            "MSETNX key value",
            "MSETNX a value a value",
            "MSETNX a value a",
            "MSETNX key value key value",
            "RENAME key key",
            "RENAME zset list",
            "RENAMENX key key",
            "RENAMENX list zset",
            "STRLEN key",
            "INCR key",
            "INCRBY key value",
            "DECR key",
            "DECRBY key value",
            "DEL key",
            "DEL key key",
            "UNLINK key key",
            "EXISTS key key",
            "TYPE key",
            "TTL key",
            "PTTL key",
            "PERSIST key",
            "EXPIRE key seconds",
            "EXPIRE key seconds condition",
            "PEXPIRE key millis condition",
            "EXPIREAT key second condition condition",
            "EXPIREAT key second condition",
            "PEXPIREAT key milli condition",
            "HSET key field value",
            "HSET key field value field value",
            "HSET key field value field",
            "HMSET key field value field value",
            "HMSET key field value field",
            "HSETNX key field value",
            "HGET key field",
            "HMGET key field field",
            "HGETALL key",
            "HKEYS key",
            "HVALS key",
            "HSCAN key 0",
            "HSCAN key 7 COUNT 1 MATCH pattern",
            "HSCAN key x",
            "HDEL key field field",
            "HEXISTS key field",
            "HLEN key",
            "HINCRBY key field value",
            "PING",
            "PING value",
            "PING value value",
            "ECHO value",
            "GET",
            "HSET key field",
            "INCR key value");

    /** They mostly use keys of their own, which would otherwise be replaced before they have many members. */
    private static final List<String> ON_COLLECTIONS = List.of(
            "ZADD zset score member",
            "ZADD zset score member score member",
            "ZADD zset score member score member score member",
            "ZADD zset score member score",
            "ZREM zset member member",
            "ZSCORE zset member",
            "ZCARD zset",
            "ZCOUNT zset bound bound",
            "ZRANGE zset rank rank",
            "ZRANGE zset rank rank WITHSCORES",
            "ZRANGE zset 0 -1 WITHSCORES",
            "ZRANGE zset rank rank x",
            "ZREVRANGE zset rank rank",
            "ZREVRANGE zset rank rank WITHSCORES",
            "ZREMRANGEBYSCORE zset bound bound",
            "ZREMRANGEBYRANK zset rank rank",
            "LPUSH list value",
            "LPUSH list value value value",
            "LINDEX list rank",
            "LINDEX list rank",
            "LTRIM list rank rank",
            "EXPIRE zset life NX",
            "TTL zset",
            "TYPE list",
            "MGET zset list");

    private static final List<String> OTHERS = List.of(
            "MULTI",
            "MULTI",
            "MULTI",
            "EXEC",
            "DISCARD",
            "WATCH key",
            "WATCH key key",
            "WATCH key zset list",
            "UNWATCH",
            "SELECT database",
            "KEYS pattern",
            "KEYS pattern",
            "SCAN 0 COUNT 1000 MATCH pattern",
            "SCAN 0 TYPE type COUNT 1000",
            "SCAN x",
            "SCAN 0 COUNT 0",
            "SCAN 0 COUNT x",
            "SCAN 0 MATCH",
            "FLUSHDB mode",
            "FLUSHALL mode",
            "FUNCTION FLUSH mode",
            "SCRIPT FLUSH mode",
            "SCRIPT EXISTS value",
            "SCRIPT",
            "SCRIPT LOAD",
            "CLIENT SETNAME value",
            "CLIENT SETINFO LIB-NAME value",
            "CLIENT SETINFO other value",
            "AUTH value",
            "AUTH default value",
            "AUTH other value",
            "HELLO 4",
            "HELLO x",
            "HELLO 2 AUTH default",
            "TIME",
            "EVAL x -1",
            "EVAL x 2 key",
            "EVAL x x");

    /** If these leave a key as it was, Valkey and the gateway disagree on whether that counts for WATCH. */
    private static final String WRITES_WITHOUT_A_CHANGE = "(LTRIM|ZADD|SET key value option).*";

    private final SplittableRandom random;
    private final long startSecond = System.currentTimeMillis() / 1000;
    private final List<Integer> unusedLives;
    private boolean inTransaction;
    private boolean watches;

    RandomCommands(long seed) {
        random = new SplittableRandom(seed);
        // Of two equal lives, the second ends later only if the clock has moved.
        unusedLives = new ArrayList<>(IntStream.rangeClosed(10, 2000).boxed().toList());
        Collections.shuffle(unusedLives, new Random(seed));
    }

    String next() {
        String form = Stream.generate(this::nextForm)
                .filter(next -> inTransaction || !watches || !next.matches(WRITES_WITHOUT_A_CHANGE))
                .findFirst()
                .orElseThrow();
        boolean ends = inTransaction ? form.matches("EXEC|DISCARD") : form.equals("UNWATCH");
        watches = form.startsWith("WATCH") || (watches && !ends);
        inTransaction = form.equals("MULTI") || (inTransaction && !form.equals("EXEC") && !form.equals("DISCARD"));
        return Stream.of(form.split(" ")).map(this::filled).collect(Collectors.joining(" "));
    }

    private String nextForm() {
        if (inTransaction) {
            return random.nextInt(5) == 0 ? any("EXEC", "EXEC", "EXEC", "EXEC", "DISCARD", "UNWATCH") : queueable();
        }
        if (watches && random.nextInt(3) == 0) {
            return "MULTI";
        }
        return random.nextInt(6) == 0 ? any(OTHERS) : queueable();
    }

    /** A command that a script with the keys {@code k} and {@code j} may call. Its reply does not depend on the clock. */
    String nextInScript() {
        return Stream.of(Stream.generate(this::queueable)
                        .filter(form -> !form.matches("(P?TTL|MSETNX a) .*"))
                        .findFirst()
                        .orElseThrow()
                        .split(" "))
                .map(word -> word.matches("key|zset|list") ? any("k", "k", "j") : filled(word))
                .collect(Collectors.joining(" "));
    }

    private String queueable() {
        return any(random.nextInt(5) < 2 ? ON_COLLECTIONS : QUEUEABLE);
    }

    private String filled(String word) {
        return switch (word) {
            case "zset" -> random.nextInt(5) == 0 ? filled("key") : "z";
            case "list" -> random.nextInt(5) == 0 ? filled("key") : "l";
            case "member" -> any("a", "ab", "b", "", "10", "9", "\u00ff");
            case "score" ->
                random.nextInt(12) == 0
                        ? any("", "x", "nan", "1e999", "1e-999", "1d", "1e", ".", "(1", "--1")
                        : any(
                                "0",
                                "-0",
                                "1",
                                "1",
                                "+2",
                                "-1.5",
                                ".1",
                                "3.",
                                "1E3",
                                "1798761600123456",
                                "1e22",
                                "1.5e-7",
                                "inf",
                                "-Infinity");
            case "bound" -> any("", "", "(") + (random.nextInt(3) == 0 ? any("-inf", "+inf") : filled("score"));
            case "rank" ->
                random.nextInt(12) == 0
                        ? any("x", "1.0", "9223372036854775807", "-9223372036854775808")
                        : any("0", "0", "1", "2", "5", "99", "-1", "-1", "-2", "-4", "-99");
            case "key" -> any("a", "ab", "b\u00ff]");
            case "field" -> any("f", "g", "", "\u0000");
            case "value" ->
                any(
                        "0",
                        "1",
                        "-7",
                        "12",
                        "007",
                        "+1",
                        "-0",
                        "1.5",
                        "",
                        "te\r\nxt",
                        "9223372036854775807",
                        "-9223372036854775808",
                        "9223372036854775808",
                        "\u00ffQREDIS\u00feh");
            case "option" -> any("NX", "xx", "GET", "KEEPTTL", "PERSIST", filled("expiry"), filled("expiry"));
            case "expiry" ->
                any(
                        "EX " + filled("seconds"),
                        "px " + filled("millis"),
                        "EXAT " + filled("second"),
                        "PXAT " + filled("milli"));
            case "condition" -> any("NX", "XX", "gt", "GT", "LT", "LT", "ZZ");
            case "life" -> Long.toString(life());
            case "moment" -> Long.toString(1000 * moment());
            case "seconds" -> time(life(), "9223372036854775807");
            case "millis" -> time(1000 * life(), "9223372036854775807");
            case "second" -> time(moment(), "1");
            case "milli" -> time(1000 * moment(), "1");
            // After a database that it lacks, the gateway differs on purpose: see IgnoredRefusalsTest.
            case "database" -> any("0", "1", "-1", "x");
            case "type" -> any("string", "HASH", "list", "zset", "set");
            case "mode" -> any("sync", "ASYNC", "x", "sync x");
            case "pattern" ->
                Stream.generate(() -> any("*", "*", "?", "a", "b", "[", "]", "[a-b]", "[^a]", "\\"))
                        .limit(random.nextInt(1, 4))
                        .collect(Collectors.joining());
            default ->
                word.matches("[A-Z]+")
                                && random.nextInt(4) == 0
                                && !word.matches("MULTI|EXEC|DISCARD|P?TTL|KEYS|SCAN|TIME")
                        ? word.toLowerCase(Locale.ROOT)
                        : word;
        };
    }

    private String time(long usual, String extreme) {
        return random.nextInt(5) == 0 ? any("0", "-1", "x", "-9223372036854775808", extreme) : Long.toString(usual);
    }

    private long life() {
        int life = unusedLives.remove(0);
        unusedLives.add(life);
        return 2 * GAP_SECONDS * life;
    }

    private long moment() {
        return startSecond + GAP_SECONDS * (2 * 500 * random.nextInt(1, 4) + 1);
    }

    private String any(String... choices) {
        return any(List.of(choices));
    }

    private String any(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
