package dev.quorate.cli.bulk;

import com.google.protobuf.ByteString;
import dev.quorate.cli.terminal.Key;

/**
 * The keys of a bucket that a command is to delete. Each part may be empty, and then excludes no key.
 *
 * @param start the lowest key
 * @param end the first key above the range
 */
public record KeySelection(ByteString prefix, ByteString start, ByteString end) {

    public static final KeySelection ALL = new KeySelection(ByteString.EMPTY, ByteString.EMPTY, ByteString.EMPTY);

    /** Only a query can read a range. */
    boolean isRange() {
        return !start.isEmpty() || !end.isEmpty();
    }

    /** Follows the word "keys" in a message. */
    String words() {
        return (prefix.isEmpty() ? "" : " with the prefix " + new Key(prefix))
                + (start.isEmpty() ? "" : ", from " + new Key(start) + " on")
                + (end.isEmpty() ? "" : ", below " + new Key(end));
    }
}
