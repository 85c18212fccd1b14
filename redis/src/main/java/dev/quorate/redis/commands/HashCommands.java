package dev.quorate.redis.commands;

import dev.quorate.gateway.refusals.Limits;
import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.redis.protocol.Bytes;
import dev.quorate.redis.protocol.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** The commands on hashes. A hash is one stored value, so each of them reads the whole hash, and each change writes it. */
final class HashCommands {
    /** A match can take a step for each byte of the pattern and each byte of a name, and no other command is served meanwhile. */
    private static final long MAX_STEPS_OF_MATCH = 64L * Limits.MAX_RECORD_BYTES;

    private HashCommands() {}

    static Reply set(List<Bytes> request, KeyState key) {
        if (request.size() % 2 == 1) {
            throw CommandError.arity(request.get(0).asWord());
        }
        int before = key.hash().size();
        for (int i = 2; i < request.size(); i += 2) {
            put(request.get(i), request.get(i + 1), key);
        }
        return Reply.of(key.hash().size() - before);
    }

    static Reply multiSet(List<Bytes> request, KeyState key) {
        set(request, key);
        return Reply.OK;
    }

    static Reply setNx(List<Bytes> request, KeyState key) {
        return key.hash().has(request.get(2)) ? Reply.of(false) : set(request, key);
    }

    static Reply multiGet(List<Bytes> request, KeyState key) {
        HashContent hash = key.hash();
        return new Reply.Array(
                request.stream().skip(2).map(name -> Reply.of(hash.get(name))).toList());
    }

    static Reply getAll(List<Bytes> request, KeyState key) {
        return new Reply.Pairs(namesAndValues(key.hash(), name -> true));
    }

    static Reply names(List<Bytes> request, KeyState key) {
        return new Reply.Array(
                key.hash().fields().keySet().stream().map(Reply::of).toList());
    }

    static Reply values(List<Bytes> request, KeyState key) {
        return new Reply.Array(
                key.hash().fields().values().stream().map(Reply::of).toList());
    }

    /** It answers in one page, whatever the cursor is, as Redis does for a small hash. Redis reads the options only if the key exists. */
    static Reply scan(List<Bytes> request, KeyState key) {
        ScanQuery.cursor(request.get(2));
        HashContent hash = key.hash();
        Glob pattern = hash.size() == 0 ? null : ScanQuery.patternOfFields(request.subList(3, request.size()));
        List<Reply> found = namesAndValues(hash, pattern == null ? name -> true : matcher(pattern, hash));
        return new Reply.Array(List.of(Reply.bulk("0"), new Reply.Array(found)));
    }

    static Reply delete(List<Bytes> request, KeyState key) {
        int before = key.hash().size();
        for (Bytes name : request.subList(2, request.size())) {
            if (key.hash().has(name)) {
                key.change(KeyState::hash, hash -> hash.remove(name));
            }
        }
        return Reply.of(before - key.hash().size());
    }

    static Reply incrementBy(List<Bytes> request, KeyState key) {
        long amount = CommandError.number(request.get(3));
        Bytes value = key.hash().get(request.get(2));
        long number = value == null
                ? 0
                : value.asNumber().orElseThrow(() -> new CommandError("ERR hash value is not an integer"));
        long sum = StringCommands.sum(number, amount);
        put(request.get(2), Bytes.decimal(sum), key);
        return Reply.of(sum);
    }

    private static void put(Bytes name, Bytes value, KeyState key) {
        key.change(KeyState::hash, hash -> hash.put(name, value));
    }

    private static List<Reply> namesAndValues(HashContent hash, Predicate<Bytes> wanted) {
        List<Reply> elements = new ArrayList<>();
        hash.fields().forEach((name, value) -> {
            if (wanted.test(name)) {
                elements.add(Reply.of(name));
                elements.add(Reply.of(value));
            }
        });
        return elements;
    }

    private static Predicate<Bytes> matcher(Glob pattern, HashContent hash) {
        long nameBytes =
                hash.fields().keySet().stream().mapToLong(Bytes::length).sum();
        if (nameBytes * pattern.length() > MAX_STEPS_OF_MATCH) {
            throw Refusal.limit(
                    "the pattern of HSCAN",
                    "the pattern has " + pattern.length() + " bytes, more than the limit of "
                            + MAX_STEPS_OF_MATCH / nameBytes + " for a hash whose names have " + nameBytes + " bytes");
        }
        return pattern.matcher();
    }
}
