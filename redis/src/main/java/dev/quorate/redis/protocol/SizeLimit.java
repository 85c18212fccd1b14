package dev.quorate.redis.protocol;

import org.jspecify.annotations.Nullable;

/**
 * How large a command or transaction may be. Every one may have {@link #MOST_BYTES} and {@link #MOST_ARGUMENTS}. A bulk call, whose keys can be served one
 * by one, may exceed both, and is then bounded by the memory that it holds.
 *
 * @param bulkBytes that memory; 0 if there are no bulk calls
 */
public record SizeLimit(long bulkBytes) {
    public static final SizeLimit ORDINARY = new SizeLimit(0);

    /** Of a request as it is sent. No single argument has more, even in a bulk call. */
    public static final int MOST_BYTES = 4 << 20;

    /** The command's name counts too. */
    public static final int MOST_ARGUMENTS = 10_000;

    /** What an argument takes on the heap beside its content, with its part of the command's plan and outcomes. */
    public static final int ARGUMENT_BYTES = 160;

    /**
     * @param wireBytes of the request as it is sent, as far as they are known
     * @return null if it fits; otherwise the rest of a sentence that begins with "the command" or "the transaction"
     */
    public @Nullable String excess(long wireBytes, long arguments) {
        long memoryBytes = wireBytes + arguments * ARGUMENT_BYTES;
        if ((wireBytes <= MOST_BYTES && arguments <= MOST_ARGUMENTS) || memoryBytes <= bulkBytes) {
            return null;
        }
        if (bulkBytes > 0) {
            return "takes at least " + memoryBytes + " bytes of memory for its " + arguments
                    + " arguments, more than the limit of " + bulkBytes;
        }
        return arguments > MOST_ARGUMENTS
                ? "has " + arguments + " arguments, more than the limit of " + MOST_ARGUMENTS
                : "has at least " + wireBytes + " bytes, more than the limit of " + MOST_BYTES;
    }
}
