package dev.quorate.dynamodb.items;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** When an item expires by its table's TTL attribute, which is a number of seconds since 1970. */
public final class ItemExpiry {
    /** DynamoDB never deletes an item whose TTL is further in the past. */
    private static final Duration MAX_AGE = Duration.ofDays(5 * 365 + 1);

    /** Nodes keep no later expiry. A time in milliseconds lies beyond it, and never comes in DynamoDB either. */
    private static final Duration MAX_LIFE = Duration.ofDays(3650);

    private ItemExpiry() {}

    /** Null if the item does not expire. The result may lie in the past. */
    public static @Nullable Instant of(Item item, String attribute, Instant now) {
        return item.get(attribute) instanceof NumberValue number
                ? ofSeconds(Double.parseDouble(number.text()), now)
                : null;
    }

    /** As {@link #of}, for the attribute's number. A fraction is rounded up. */
    public static @Nullable Instant ofSeconds(double seconds, Instant now) {
        double whole = Math.ceil(seconds);
        double left = whole - (double) now.getEpochSecond();
        return left >= (double) -MAX_AGE.toSeconds() && left <= (double) MAX_LIFE.toSeconds()
                ? Instant.ofEpochSecond((long) whole)
                : null;
    }
}
