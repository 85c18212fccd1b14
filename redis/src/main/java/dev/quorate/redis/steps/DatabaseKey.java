package dev.quorate.redis.steps;

import dev.quorate.redis.protocol.Bytes;

/** A key with the number of its database, which is the position of its bucket among those that the gateway serves. */
public record DatabaseKey(int database, Bytes name) implements Comparable<DatabaseKey> {
    @Override
    public int compareTo(DatabaseKey other) {
        return database == other.database ? name.compareTo(other.name) : Integer.compare(database, other.database);
    }
}
