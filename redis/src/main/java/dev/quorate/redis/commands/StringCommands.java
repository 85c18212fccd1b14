package dev.quorate.redis.commands;

import dev.quorate.redis.protocol.Bytes;
import dev.quorate.redis.protocol.Reply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.IntStream;

/** The commands on strings. Each makes its checks in the order of Redis, which decides the error if several apply, and before it changes anything. */
final class StringCommands {
    private StringCommands() {}

    static Reply get(List<Bytes> request, KeyState key) {
        return Reply.of(key.string());
    }

    static Reply stringOrNil(KeyState key) {
        return switch (key.type()) {
            case HASH, ZSET, LIST -> Reply.NIL;
            case NONE, STRING, UNKNOWN -> Reply.of(key.string());
        };
    }

    /** Unlike the ranges of lists, one that ends before the string begins has its first byte. */
    static Reply getRange(List<Bytes> request, KeyState key) {
        long start = CommandError.number(request.get(2));
        long end = CommandError.number(request.get(3));
        Bytes value = key.string();
        if (value == null || (start < 0 && start > end)) {
            return Reply.of(Bytes.EMPTY);
        }
        Ranks range = Ranks.of(start, Math.max(end, -value.length()), value.length());
        return Reply.of(Bytes.wrap(Arrays.copyOfRange(value.array(), range.first(), range.endExclusive())));
    }

    static Reply getEx(List<Bytes> request, KeyState key) {
        StringOptions options = StringOptions.ofGetEx(request);
        Bytes value = key.string();
        if (value != null) {
            options.expiryMillis(key).ifPresent(key::expireAt);
            if (options.persists()) {
                key.persist();
            }
        }
        return Reply.of(value);
    }

    static Reply getDel(List<Bytes> request, KeyState key) {
        Reply former = get(request, key);
        key.delete();
        return former;
    }

    static Reply getSet(List<Bytes> request, KeyState key) {
        Reply former = get(request, key);
        replace(request.get(2), key);
        return former;
    }

    static Reply set(List<Bytes> request, KeyState key) {
        StringOptions options = StringOptions.ofSet(request);
        OptionalLong expiryMillis = options.expiryMillis(key);
        Reply former = options.returnsFormer() ? get(request, key) : Reply.NIL;
        if (!options.allowsWriting(key)) {
            return former;
        }
        key.setString(request.get(2));
        if (!options.keepsExpiry()) {
            key.persist();
        }
        expiryMillis.ifPresent(key::expireAt);
        return options.returnsFormer() ? former : Reply.OK;
    }

    static Reply setNx(List<Bytes> request, KeyState key) {
        boolean absent = !key.exists();
        if (absent) {
            replace(request.get(2), key);
        }
        return Reply.of(absent);
    }

    static Command.OnKey setExpiring(ExpiryForm form) {
        return (request, key) -> {
            long expiryMillis = form.positiveToMillis(request.get(2), key, request);
            key.setString(request.get(3));
            key.expireAt(expiryMillis);
            return Reply.OK;
        };
    }

    static Plan multiSet(List<Bytes> request) {
        if (request.size() % 2 == 0) {
            return Plan.of(CommandError.arity("mset").reply());
        }
        List<Plan.Part> parts = new ArrayList<>();
        for (int i = 1; i < request.size(); i += 2) {
            Bytes value = request.get(i + 1);
            parts.add(new Plan.OnKey(request.get(i), key -> replace(value, key)));
        }
        return new Plan(parts, replies -> Reply.OK, false);
    }

    /** Locks rely on its atomicity, so it is one part. */
    static Plan multiSetNx(List<Bytes> request) {
        if (request.size() % 2 == 0) {
            return Plan.of(CommandError.arity("msetnx").reply());
        }
        List<Bytes> keys = IntStream.range(0, request.size() / 2)
                .mapToObj(pair -> request.get(1 + 2 * pair))
                .toList();
        return Plan.onKeys(keys, keyspace -> {
            boolean absent = keys.stream().map(keyspace::get).noneMatch(KeyState::exists);
            for (int i = 1; absent && i < request.size(); i += 2) {
                replace(request.get(i + 1), keyspace.get(request.get(i)));
            }
            return Reply.of(absent);
        });
    }

    static Reply length(List<Bytes> request, KeyState key) {
        Bytes value = key.string();
        return Reply.of(value == null ? 0 : value.length());
    }

    static Reply incrementBy(List<Bytes> request, KeyState key) {
        return add(CommandError.number(request.get(2)), key);
    }

    static Reply decrementBy(List<Bytes> request, KeyState key) {
        long amount = CommandError.number(request.get(2));
        if (amount == Long.MIN_VALUE) {
            throw new CommandError("ERR decrement would overflow");
        }
        return add(-amount, key);
    }

    static Reply add(long amount, KeyState key) {
        Bytes value = key.string();
        long sum = sum(value == null ? 0 : CommandError.number(value), amount);
        key.setString(Bytes.decimal(sum));
        return Reply.of(sum);
    }

    static long sum(long number, long amount) {
        try {
            return Math.addExact(number, amount);
        } catch (ArithmeticException overflow) {
            throw new CommandError("ERR increment or decrement would overflow");
        }
    }

    private static Reply replace(Bytes value, KeyState key) {
        key.setString(value);
        key.persist();
        return Reply.OK;
    }
}
