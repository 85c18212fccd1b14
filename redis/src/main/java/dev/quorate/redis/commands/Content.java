package dev.quorate.redis.commands;

import dev.quorate.redis.protocol.Bytes;

/** A hash, sorted set or list, decoded from the one value that stores it. Drafts share it, so it is changed only within {@link KeyState#change}. */
sealed interface Content<C extends Content<C>> permits HashContent, SortedSetContent, ListContent {
    ValueFormat.Type type();

    /** The number of its fields, members or elements. */
    int size();

    /** The length of {@link #stored}, without computing that. */
    int storedBytes();

    Bytes stored();

    C copy();
}
