package dev.quorate.redis.commands;

import static java.util.Objects.requireNonNull;

import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.redis.protocol.Bytes;
import dev.quorate.redis.protocol.Reply;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** All commands that the gateway serves. One that is not listed here is refused by name. */
public enum Command {
    GET(Group.STRINGS, 2, oneKey(StringCommands::get)),
    GETEX(Group.STRINGS, -2, oneKey(StringCommands::getEx)),
    GETDEL(Group.STRINGS, 2, oneKey(StringCommands::getDel)),
    GETSET(Group.STRINGS, 3, oneKey(StringCommands::getSet)),
    GETRANGE(Group.STRINGS, 4, oneKey(StringCommands::getRange)),
    SET(Group.STRINGS, -3, oneKey(StringCommands::set)),
    SETNX(Group.STRINGS, 3, oneKey(StringCommands::setNx)),
    SETEX(Group.STRINGS, 4, oneKey(StringCommands.setExpiring(ExpiryForm.EX))),
    PSETEX(Group.STRINGS, 4, oneKey(StringCommands.setExpiring(ExpiryForm.PX))),
    MGET(Group.STRINGS, -2, request -> eachKey(request, StringCommands::stringOrNil, Reply.Array::new)),
    MSET(Group.STRINGS, -3, StringCommands::multiSet),
    MSETNX(Group.STRINGS, -3, StringCommands::multiSetNx),
    STRLEN(Group.STRINGS, 2, oneKey(StringCommands::length)),
    INCR(Group.STRINGS, 2, oneKey((request, key) -> StringCommands.add(1, key))),
    INCRBY(Group.STRINGS, 3, oneKey(StringCommands::incrementBy)),
    DECR(Group.STRINGS, 2, oneKey((request, key) -> StringCommands.add(-1, key))),
    DECRBY(Group.STRINGS, 3, oneKey(StringCommands::decrementBy)),

    DEL(Group.KEYS, -2, request -> eachKey(request, key -> Reply.of(key.delete()), Command::sum)),
    UNLINK(Group.KEYS, -2, request -> eachKey(request, key -> Reply.of(key.delete()), Command::sum)),
    EXISTS(Group.KEYS, -2, request -> eachKey(request, key -> Reply.of(key.exists()), Command::sum)),
    TYPE(Group.KEYS, 2, oneKey((request, key) -> new Reply.Status(key.type().word()))),
    TTL(Group.KEYS, 2, oneKey(ExpiryCommands.timeToLive(1000))),
    PTTL(Group.KEYS, 2, oneKey(ExpiryCommands.timeToLive(1))),
    PERSIST(Group.KEYS, 2, oneKey((request, key) -> Reply.of(key.persist()))),
    EXPIRE(Group.KEYS, -3, oneKey(ExpiryCommands.expire(ExpiryForm.EX))),
    PEXPIRE(Group.KEYS, -3, oneKey(ExpiryCommands.expire(ExpiryForm.PX))),
    EXPIREAT(Group.KEYS, -3, oneKey(ExpiryCommands.expire(ExpiryForm.EXAT))),
    PEXPIREAT(Group.KEYS, -3, oneKey(ExpiryCommands.expire(ExpiryForm.PXAT))),
    RENAME(Group.KEYS, 3, KeyCommands::rename),
    RENAMENX(Group.KEYS, 3, KeyCommands::renameNx),
    SCAN(Group.KEYS, -2),

    KEYS(Group.ALL_KEYS, 2),
    FLUSHDB(Group.ALL_KEYS, -1),
    FLUSHALL(Group.ALL_KEYS, -1),

    HSET(Group.HASHES, -4, oneKey(HashCommands::set)),
    HMSET(Group.HASHES, -4, oneKey(HashCommands::multiSet)),
    HSETNX(Group.HASHES, 4, oneKey(HashCommands::setNx)),
    HGET(Group.HASHES, 3, oneKey((request, key) -> Reply.of(key.hash().get(request.get(2))))),
    HMGET(Group.HASHES, -3, oneKey(HashCommands::multiGet)),
    HGETALL(Group.HASHES, 2, oneKey(HashCommands::getAll)),
    HKEYS(Group.HASHES, 2, oneKey(HashCommands::names)),
    HVALS(Group.HASHES, 2, oneKey(HashCommands::values)),
    HSCAN(Group.HASHES, -3, oneKey(HashCommands::scan)),
    HDEL(Group.HASHES, -3, oneKey(HashCommands::delete)),
    HEXISTS(Group.HASHES, 3, oneKey((request, key) -> Reply.of(key.hash().has(request.get(2))))),
    HLEN(Group.HASHES, 2, oneKey((request, key) -> Reply.of(key.hash().size()))),
    HINCRBY(Group.HASHES, 4, oneKey(HashCommands::incrementBy)),

    ZADD(Group.SORTED_SETS, -4, SortedSetCommands::add),
    ZREM(Group.SORTED_SETS, -3, oneKey(SortedSetCommands::remove)),
    ZSCORE(Group.SORTED_SETS, 3, oneKey(SortedSetCommands::score)),
    ZCARD(
            Group.SORTED_SETS,
            2,
            oneKey((request, key) -> Reply.of(key.sortedSet().size()))),
    ZCOUNT(Group.SORTED_SETS, 4, oneKey(SortedSetCommands::count)),
    ZRANGE(Group.SORTED_SETS, -4, request -> SortedSetCommands.range(request, /* reversed= */ false)),
    ZREVRANGE(Group.SORTED_SETS, -4, request -> SortedSetCommands.range(request, /* reversed= */ true)),
    ZREMRANGEBYSCORE(Group.SORTED_SETS, 4, oneKey(SortedSetCommands::removeByScore)),
    ZREMRANGEBYRANK(Group.SORTED_SETS, 4, oneKey(SortedSetCommands::removeByRank)),

    LPUSH(Group.LISTS, -3, oneKey(ListCommands::push)),
    LINDEX(Group.LISTS, 3, oneKey(ListCommands::index)),
    LTRIM(Group.LISTS, 4, oneKey(ListCommands::trim)),

    MULTI(Group.TRANSACTIONS, 1),
    EXEC(Group.TRANSACTIONS, 1),
    DISCARD(Group.TRANSACTIONS, 1),
    WATCH(Group.TRANSACTIONS, -2),
    UNWATCH(Group.TRANSACTIONS, 1),

    EVAL(Group.SCRIPTS, -3),
    EVALSHA(Group.SCRIPTS, -3),
    SCRIPT_LOAD(Group.SCRIPTS, 3),
    SCRIPT_EXISTS(Group.SCRIPTS, -3),
    SCRIPT_FLUSH(Group.SCRIPTS, -2),

    HELLO(Group.CONNECTION, -1),
    AUTH(Group.CONNECTION, -2),
    SELECT(Group.CONNECTION, 2),
    PING(Group.CONNECTION, -1, Command::ping),
    ECHO(Group.CONNECTION, 2, request -> Plan.of(Reply.of(request.get(1)))),
    QUIT(Group.CONNECTION, -1),
    INFO(Group.CONNECTION, -1),
    TIME(Group.CONNECTION, 1, request -> Plan.onKeys(List.of(), Command::time)),
    CLIENT_SETNAME(Group.CONNECTION, 3),
    CLIENT_SETINFO(Group.CONNECTION, 4),
    FUNCTION_FLUSH(Group.CONNECTION, -2);

    public enum Group {
        STRINGS,
        KEYS,
        /** These need {@code --independent-keys}. */
        ALL_KEYS,
        HASHES,
        SORTED_SETS,
        LISTS,
        TRANSACTIONS,
        SCRIPTS,
        CONNECTION
    }

    /** A command on the key that is its first argument. The request begins with the command's name. */
    interface OnKey {
        Reply apply(List<Bytes> request, KeyState key);
    }

    private static final List<String> WITH_SUBCOMMANDS = List.of("script", "client", "function");
    private static final Map<String, Command> BY_WORD =
            Arrays.stream(values()).collect(Collectors.toMap(Command::word, command -> command));
    private static final Pattern PLAIN_NAME = Pattern.compile("[a-z][a-z._|-]{0,31}");

    private final Group group;
    private final int arity;

    @SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
    private final @Nullable Function<List<Bytes>, Plan> planner;

    Command(Group group, int arity) {
        this(group, arity, null);
    }

    /** @param arity the number of arguments with the name; if negative, their least number */
    Command(Group group, int arity, @Nullable Function<List<Bytes>, Plan> planner) {
        this.group = group;
        this.arity = arity;
        this.planner = planner;
    }

    /**
     * @throws Refusal if the gateway has no such command
     * @throws CommandError for a wrong number of arguments
     */
    public static Command of(List<Bytes> request) {
        String word = request.get(0).asWord();
        boolean hasSubcommand = WITH_SUBCOMMANDS.contains(word);
        if (hasSubcommand && request.size() == 1) {
            throw CommandError.arity(word);
        }
        String name = hasSubcommand ? word + "|" + request.get(1).asWord() : word;
        Command command = word.indexOf('|') < 0 ? BY_WORD.get(name) : null;
        if (command == null) {
            // Clients look for the first words, to do without a command that an old Redis lacks.
            String unknown = hasSubcommand
                    ? "unknown subcommand '" + request.get(1).excerpt() + "' of '" + word
                    : "unknown command '" + request.get(0).excerpt();
            throw new Refusal(
                    Refusal.Kind.UNSUPPORTED,
                    PLAIN_NAME.matcher(name).matches() ? title(name) : "no name of a command",
                    unknown + "': the Quorate gateway does not serve it; nothing was written");
        }
        if (command.arity > 0 ? request.size() != command.arity : request.size() < -command.arity) {
            throw CommandError.arity(name);
        }
        return command;
    }

    public Group group() {
        return group;
    }

    /** As the manual writes it, for example {@code SCRIPT LOAD}. */
    public String title() {
        return title(word());
    }

    /** Whether it depends on nothing but its keys and the time. Only these commands have a {@link #plan}, and scripts can call them. */
    public boolean isPure() {
        return planner != null;
    }

    /** Whether it takes any number of keys, and can serve each by itself. */
    public boolean isBulk() {
        return switch (this) {
            case MGET, MSET, DEL, UNLINK, EXISTS -> true;
            default -> false;
        };
    }

    /** @throws Refusal for a key that no bucket can hold */
    public Plan plan(List<Bytes> request) {
        Plan plan = requireNonNull(planner, "the command is not pure").apply(request);
        return onlyReads() ? new Plan(plan.parts(), plan.answer(), true) : plan;
    }

    private boolean onlyReads() {
        return switch (this) {
            case GET, GETRANGE, MGET, STRLEN, EXISTS, TYPE, TTL, PTTL, TIME -> true;
            case HGET, HMGET, HGETALL, HKEYS, HVALS, HSCAN, HEXISTS, HLEN -> true;
            case ZSCORE, ZCARD, ZCOUNT, ZRANGE, ZREVRANGE, LINDEX -> true;
            default -> false;
        };
    }

    private String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '|');
    }

    private static String title(String word) {
        return word.toUpperCase(Locale.ROOT).replace('|', ' ');
    }

    private static Function<List<Bytes>, Plan> oneKey(OnKey command) {
        return request -> Plan.onKey(request.get(1), key -> command.apply(request, key));
    }

    private static Plan eachKey(
            List<Bytes> request, Function<KeyState, Reply> operation, Function<List<Reply>, Reply> answer) {
        return new Plan(
                request.stream()
                        .skip(1)
                        .<Plan.Part>map(key -> new Plan.OnKey(key, operation))
                        .toList(),
                answer,
                false);
    }

    private static Reply sum(List<Reply> numbers) {
        return Reply.of(numbers.stream()
                .mapToLong(number -> ((Reply.Int) number).value())
                .sum());
    }

    private static Plan ping(List<Bytes> request) {
        return Plan.of(
                switch (request.size()) {
                    case 1 -> new Reply.Status("PONG");
                    case 2 -> Reply.of(request.get(1));
                    default -> CommandError.arity("ping").reply();
                });
    }

    private static Reply time(Keyspace keyspace) {
        long millis = keyspace.nowMillis();
        return new Reply.Array(
                List.of(Reply.of(Bytes.decimal(millis / 1000)), Reply.of(Bytes.decimal(millis % 1000 * 1000))));
    }
}
