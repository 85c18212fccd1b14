package dev.quorate.redis.commands;

import dev.quorate.redis.protocol.Bytes;
import dev.quorate.redis.protocol.Reply;
import java.util.List;

/** The commands on lists, as far as a log of recent calls needs them. Each change writes the whole list, so there are no pops, which would suggest a queue. */
final class ListCommands {
    private ListCommands() {}

    static Reply push(List<Bytes> request, KeyState key) {
        key.change(KeyState::list, list -> list.push(request.subList(2, request.size())));
        return Reply.of(key.list().size());
    }

    /** Redis reads the index only if the key exists. */
    static Reply index(List<Bytes> request, KeyState key) {
        ListContent list = key.list();
        if (list.size() == 0) {
            return Reply.NIL;
        }
        long index = CommandError.number(request.get(2));
        long position = index < 0 ? list.size() + index : index;
        return position < 0 || position >= list.size() ? Reply.NIL : Reply.of(list.get((int) position));
    }

    static Reply trim(List<Bytes> request, KeyState key) {
        long start = CommandError.number(request.get(2));
        long stop = CommandError.number(request.get(3));
        int size = key.list().size();
        Ranks kept = Ranks.of(start, stop, size);
        if (kept.count() < size) {
            key.change(KeyState::list, list -> list.keep(kept));
        }
        return Reply.OK;
    }
}
