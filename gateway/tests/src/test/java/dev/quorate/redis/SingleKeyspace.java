package dev.quorate.redis;

import dev.quorate.redis.commands.KeyState;
import dev.quorate.redis.commands.Keyspace;
import dev.quorate.redis.protocol.Bytes;

/** Every name stands for the same key. */
public record SingleKeyspace(KeyState state) implements Keyspace {
    @Override
    public KeyState get(Bytes key) {
        return state;
    }

    @Override
    public long nowMillis() {
        return state.nowMillis();
    }
}
