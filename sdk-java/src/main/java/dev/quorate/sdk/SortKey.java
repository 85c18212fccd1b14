package dev.quorate.sdk;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import dev.quorate.sdk.routing.PartitionFormat;
import org.jspecify.annotations.Nullable;

/** Orders the keys of a {@link Partition}: a whole number from 0, or a text, which sorts by its UTF-8 bytes. The text "17" is not the number 17. Immutable. */
public final class SortKey {
    private final ByteString stored;

    SortKey(ByteString stored) {
        this.stored = stored;
    }

    /** @throws QuorateException with {@code REQUEST_INVALID} if the number is negative */
    public static SortKey of(long number) {
        if (number < 0) {
            throw PartitionKeys.invalid("a sort key must be a number from 0, not " + number + "; nothing was sent");
        }
        return new SortKey(PartitionFormat.storedNumber(number));
    }

    public static SortKey of(String sortKey) {
        byte[] text = Utf8.encode("sortKey", requireNonNull(sortKey, "sortKey"));
        return new SortKey(PartitionFormat.storedText(ByteString.copyFrom(text)));
    }

    public boolean isNumber() {
        return PartitionFormat.isNumber(stored);
    }

    /** @throws IllegalStateException if the sort key is a text */
    public long number() {
        if (!isNumber()) {
            throw new IllegalStateException("the sort key '" + this + "' is a text, and no number");
        }
        return Long.parseLong(stored.toStringUtf8());
    }

    ByteString stored() {
        return stored;
    }

    /** An empty bound usually stands for one that is missing. */
    SortKey asBound(String what) {
        if (stored.isEmpty()) {
            throw PartitionKeys.invalid(what + " is empty; nothing was sent; give a sort key");
        }
        return this;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof SortKey key && stored.equals(key.stored);
    }

    @Override
    public int hashCode() {
        return stored.hashCode();
    }

    /** The text, or the decimal digits of a number. Bytes that are not UTF-8 are replaced. */
    @Override
    public String toString() {
        return isNumber()
                ? Long.toString(number())
                : PartitionFormat.textOf(stored).toStringUtf8();
    }
}
