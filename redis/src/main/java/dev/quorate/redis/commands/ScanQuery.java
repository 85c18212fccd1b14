package dev.quorate.redis.commands;

import dev.quorate.redis.protocol.Bytes;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The arguments of one {@code SCAN}.
 *
 * @param cursor the first {@link #CURSOR_BITS} bits of the hash at which the page begins
 * @param count the most keys with the prefix that the page examines, before the rest of the pattern and the type are applied
 * @param type as {@code TYPE} answers it
 */
public record ScanQuery(
        long cursor,
        int count,
        @Nullable Glob pattern,
        @Nullable String type) {
    /** JavaScript's numbers hold that many exactly. */
    public static final int CURSOR_BITS = 52;

    public static final int LARGEST_COUNT = 1000;

    /** COUNT is only a hint, and a page of ten keys would cost the nodes nearly as much. */
    private static final int SMALLEST_COUNT = 100;

    public static ScanQuery of(List<Bytes> request) {
        return withOptions(cursor(request.get(1)), request.subList(2, request.size()));
    }

    static long cursor(Bytes argument) {
        long cursor = argument.asNumber().orElse(-1);
        if (cursor >>> CURSOR_BITS != 0) {
            throw new CommandError("ERR invalid cursor");
        }
        return cursor;
    }

    /** From the options of {@code HSCAN}, which are those of {@code SCAN} without a type. */
    static @Nullable Glob patternOfFields(List<Bytes> options) {
        ScanQuery query = withOptions(0, options);
        if (query.type != null) {
            throw CommandError.syntax();
        }
        return query.pattern;
    }

    private static ScanQuery withOptions(long cursor, List<Bytes> options) {
        long count = SMALLEST_COUNT;
        Bytes pattern = null;
        String type = null;
        for (int i = 0; i < options.size(); i += 2) {
            if (i + 1 == options.size()) {
                throw CommandError.syntax();
            }
            Bytes value = options.get(i + 1);
            switch (options.get(i).asWord()) {
                case "count" -> count = CommandError.number(value);
                case "match" -> pattern = value;
                case "type" -> type = value.asWord();
                default -> throw CommandError.syntax();
            }
            if (count < 1) {
                throw CommandError.syntax();
            }
        }
        int bounded = (int) Math.max(SMALLEST_COUNT, Math.min(count, LARGEST_COUNT));
        return new ScanQuery(cursor, bounded, pattern == null ? null : new Glob(pattern), type);
    }

    public ScanQuery from(long nextCursor) {
        return new ScanQuery(nextCursor, count, pattern, type);
    }

    /** The nodes skip the keys without it, and so need not settle them by a consensus read or write. */
    public Bytes prefix() {
        return pattern == null ? Bytes.EMPTY : pattern.prefix();
    }

    /** For one page. */
    public Predicate<Bytes> keyMatcher() {
        return pattern == null ? key -> true : pattern.matcher();
    }

    /** @param stored needed only if the query has a type */
    public boolean selectsValue(@Nullable Bytes stored) {
        return type == null
                || (stored != null && ValueFormat.typeOf(stored).word().equals(type));
    }
}
