package dev.quorate.sdk;

import java.io.Serializable;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What the client adds to the error of a transaction from its request; see {@link TransactionErrors}. */
record TransactionFacts(
        List<FailedAction> failed,
        @Nullable String key,
        @Nullable String requestId) implements Serializable {
    static final TransactionFacts NONE = new TransactionFacts(List.of(), null, null);
}
