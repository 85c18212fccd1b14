package dev.quorate.redis.commands;

import dev.quorate.redis.protocol.Bytes;

/** The keys of one database, as the commands of one unit see and change them. */
public interface Keyspace {
    /** Only for a key that the unit names. Each call with the same key gives the same state. */
    KeyState get(Bytes key);

    /** It stands still, and is that of all the states. */
    long nowMillis();
}
