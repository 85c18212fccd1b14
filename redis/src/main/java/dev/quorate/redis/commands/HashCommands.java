package dev.quorate.redis.commands;

import dev.quorate.redis.protocol.Bytes;
import dev.quorate.redis.protocol.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The commands on hashes. A hash is one stored value, so each of them reads the whole hash, and each change writes it. */
final class HashCommands {
    private HashCommands() {}

    static Reply set(List<Bytes> request, KeyState key) {
        if (request.size() % 2 == 1) {
            throw CommandError.arity(request.get(0).asWord());
        }
        int added = 0;
        for (int i = 2; i < request.size(); i += 2) {
            added += key.setField(request.get(i), request.get(i + 1)) ? 1 : 0;
        }
        return Reply.of(added);
    }

    static Reply multiSet(List<Bytes> request, KeyState key) {
        set(request, key);
        return Reply.OK;
    }

    static Reply setNx(List<Bytes> request, KeyState key) {
        return Reply.of(!key.hash().containsKey(request.get(2)) && key.setField(request.get(2), request.get(3)));
    }

    static Reply multiGet(List<Bytes> request, KeyState key) {
        Map<Bytes, Bytes> hash = key.hash();
        return new Reply.Array(
                request.stream().skip(2).map(name -> Reply.of(hash.get(name))).toList());
    }

    static Reply getAll(List<Bytes> request, KeyState key) {
        List<Reply> elements = new ArrayList<>();
        key.hash().forEach((name, value) -> {
            elements.add(Reply.of(name));
            elements.add(Reply.of(value));
        });
        return new Reply.Pairs(elements);
    }

    static Reply delete(List<Bytes> request, KeyState key) {
        int deleted = 0;
        for (Bytes name : request.subList(2, request.size())) {
            deleted += key.deleteField(name) ? 1 : 0;
        }
        return Reply.of(deleted);
    }

    static Reply incrementBy(List<Bytes> request, KeyState key) {
        long amount = CommandError.number(request.get(3));
        Bytes value = key.hash().get(request.get(2));
        long number = value == null
                ? 0
                : value.asNumber().orElseThrow(() -> new CommandError("ERR hash value is not an integer"));
        long sum = StringCommands.sum(number, amount);
        key.setField(request.get(2), Bytes.decimal(sum));
        return Reply.of(sum);
    }
}
