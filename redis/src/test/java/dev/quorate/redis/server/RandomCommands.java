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
 * Seeded commands on three keys, right and wrong. Expiries are so far apart that no reply depends on how fast a test runs. It leaves out what the gateway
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

    private static final List<String> OTHERS = List.of(
            "MULTI",
            "MULTI",
            "MULTI",
            "EXEC",
            "DISCARD",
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

    private final SplittableRandom random;
    private final long startSecond = System.currentTimeMillis() / 1000;
    private final List<Integer> unusedLives;
    private boolean inTransaction;

    RandomCommands(long seed) {
        random = new SplittableRandom(seed);
        // Of two equal lives, the second ends later only if the clock has moved.
        unusedLives = new ArrayList<>(IntStream.rangeClosed(10, 2000).boxed().toList());
        Collections.shuffle(unusedLives, new Random(seed));
    }

    String next() {
        String form = inTransaction
                ? random.nextInt(5) == 0 ? any("EXEC", "EXEC", "EXEC", "DISCARD") : any(QUEUEABLE)
                : any(random.nextInt(6) == 0 ? OTHERS : QUEUEABLE);
        inTransaction = form.equals("MULTI") || (inTransaction && !form.equals("EXEC") && !form.equals("DISCARD"));
        return Stream.of(form.split(" ")).map(this::filled).collect(Collectors.joining(" "));
    }

    private String filled(String word) {
        return switch (word) {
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
            case "database" -> any("0", "1", "2", "-1", "x");
            case "type" -> any("string", "HASH", "list");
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
