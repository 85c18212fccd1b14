package dev.quorate.core.version;

import dev.quorate.core.model.ByteWriter;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * The number of the latest put of a counter, to which its increments add. It is a latest value, so of concurrent puts only one counts (rules.md N10).
 *
 * <pre>
 * fixed64 time, varint cluster, node, boot, sequence, expiry or 0, zigzag number unless the base is empty
 * </pre>
 *
 * @param hybridTime unsigned
 * @param number 0 if the base is empty
 * @param expirySeconds {@link Sibling#NO_EXPIRY} for none, and {@link CounterState#ENDED} if the base is empty
 */
public record CounterBase(long hybridTime, Dot dot, long number, int expirySeconds) {
    // Two copies of one base differ if an increment has given one of them an expiry (rules.md N8). The number makes
    // replicas agree even after a running node was copied.
    private static final Comparator<CounterBase> BY_PRECEDENCE = Comparator.comparing(
                    CounterBase::hybridTime, Long::compareUnsigned)
            .thenComparing(CounterBase::dot)
            .thenComparingInt(base -> -base.expirySeconds())
            .thenComparingLong(CounterBase::number);

    public CounterBase {
        number = expirySeconds == CounterState.ENDED ? 0 : number;
    }

    /** The base of a delete. It has a time, so that no older base shows through. */
    public static CounterBase empty(long hybridTime, Dot dot) {
        return new CounterBase(hybridTime, dot, 0, CounterState.ENDED);
    }

    /** The one that a merge keeps. */
    static @Nullable CounterBase winner(@Nullable CounterBase a, @Nullable CounterBase b) {
        return a == null || (b != null && BY_PRECEDENCE.compare(a, b) < 0) ? b : a;
    }

    boolean expires() {
        return expirySeconds != Sibling.NO_EXPIRY;
    }

    CounterBase withExpiry(int seconds) {
        return new CounterBase(hybridTime, dot, number, seconds);
    }

    void writeTo(ByteWriter out) {
        out.fixed64(hybridTime);
        Tally.writeDot(out, dot);
        out.varint(expires() ? expirySeconds : 0);
        if (expirySeconds != CounterState.ENDED) {
            out.varint(Tally.zigzag(number));
        }
    }

    static CounterBase read(StrictReader reader) {
        long hybridTime = reader.fixed64();
        Dot dot = Tally.readDot(reader);
        int expirySeconds = Tally.readExpiry(reader);
        long number = expirySeconds == CounterState.ENDED ? 0 : Tally.signed(reader.varint());
        return new CounterBase(hybridTime, dot, number, expirySeconds);
    }
}
