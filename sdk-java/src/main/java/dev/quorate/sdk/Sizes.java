package dev.quorate.sdk;

import dev.quorate.proto.kv.v1.QueryIndexRequest;
import dev.quorate.proto.kv.v1.QueryRequest;
import dev.quorate.sdk.QuorateException.Reason;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Refuses here what every node would refuse, and what is too large to be refused there: a message beyond gRPC's own limit ends the stream it
 * comes on, and with it all other requests. Below these bounds the nodes decide, as they know the configured limits.
 */
final class Sizes {
    /** Nodes take keys of up to 2 KiB. */
    private static final int KEY_BYTES = 64 << 10;

    /** Nodes can be configured to take records of up to 1 MiB. */
    private static final int VALUE_BYTES = 1 << 20;

    /** Nodes give out contexts of up to 8 KiB. */
    private static final int CONTEXT_BYTES = 64 << 10;

    /** Of a message, less room for what each attempt adds. */
    private static final int MAX_TRANSACTION_BYTES = (4 << 20) - 128;

    private Sizes() {}

    /** Of the actions up to this one. */
    static void checkTransaction(int action, long bytes) {
        if (bytes > MAX_TRANSACTION_BYTES) {
            throw new QuorateException(
                    Reason.REQUEST_INVALID,
                    "Action %s: the transaction has %s bytes up to here, and may have %s; nothing was sent. Split it"
                            .formatted(action, bytes, MAX_TRANSACTION_BYTES),
                    false,
                    false,
                    List.of(),
                    Map.of("action", Integer.toString(action)),
                    null);
        }
    }

    static void checkKey(byte[] key) {
        check("key", key.length, KEY_BYTES, Reason.KEY_TOO_LARGE);
    }

    static void checkQuery(QueryRequest query) {
        check("prefix", query.getPrefix().size(), KEY_BYTES, Reason.KEY_TOO_LARGE);
        check("start", query.getStart().size(), KEY_BYTES, Reason.KEY_TOO_LARGE);
        check("end", query.getEnd().size(), KEY_BYTES, Reason.KEY_TOO_LARGE);
        check("key in after", query.getAfter().size(), KEY_BYTES, Reason.KEY_TOO_LARGE);
    }

    /** The operands come from one value, and the position has another. */
    static void checkIndexQuery(QueryIndexRequest query) {
        check("query", query.getSerializedSize(), 2 * VALUE_BYTES, Reason.VALUE_TOO_LARGE);
    }

    static void checkWrite(byte[] key, int valueBytes, @Nullable Context context) {
        checkKey(key);
        check("value", valueBytes, VALUE_BYTES, Reason.VALUE_TOO_LARGE);
        if (context != null) {
            check("context", context.raw().size(), CONTEXT_BYTES, Reason.CONTEXT_INVALID);
        }
    }

    private static void check(String what, int bytes, int limit, Reason reason) {
        if (bytes > limit) {
            throw QuorateException.local(
                    reason,
                    "the %s has %s bytes, more than any node takes (%s at most); nothing was sent"
                            .formatted(what, bytes, limit),
                    null);
        }
    }
}
