package dev.quorate.redis.commands;

import dev.quorate.redis.protocol.Bytes;
import dev.quorate.redis.protocol.Reply;
import java.util.List;

/** The commands that move a value of any type, with its expiry, to another key. */
final class KeyCommands {
    private KeyCommands() {}

    static Plan rename(List<Bytes> request) {
        return Plan.onKeys(request.subList(1, 3), keyspace -> {
            source(request, keyspace).moveTo(keyspace.get(request.get(2)));
            return Reply.OK;
        });
    }

    static Plan renameNx(List<Bytes> request) {
        return Plan.onKeys(request.subList(1, 3), keyspace -> {
            KeyState source = source(request, keyspace);
            KeyState target = keyspace.get(request.get(2));
            boolean isFree = !target.exists();
            if (isFree) {
                source.moveTo(target);
            }
            return Reply.of(isFree);
        });
    }

    private static KeyState source(List<Bytes> request, Keyspace keyspace) {
        KeyState source = keyspace.get(request.get(1));
        if (!source.exists()) {
            throw new CommandError("ERR no such key");
        }
        return source;
    }
}
