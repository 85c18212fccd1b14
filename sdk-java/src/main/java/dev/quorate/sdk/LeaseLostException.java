package dev.quorate.sdk;

import static java.util.Objects.requireNonNull;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A lease has ended without being released, and may have another holder. A transaction also fails so if its lease was released. The reason is {@code PRECONDITION_FAILED}. */
public final class LeaseLostException extends QuorateException {
    private static final long serialVersionUID = 1L;

    public LeaseLostException(String message) {
        super(
                Reason.PRECONDITION_FAILED,
                requireNonNull(message, "message"),
                false,
                false,
                List.of(),
                Map.of("lease", "lost"),
                null);
    }

    /** For the refusal of a transaction that needed the lease. */
    LeaseLostException(QuorateException refusal, String message, TransactionFacts transaction) {
        super(refusal, message, withLoss(refusal.details()), transaction);
    }

    private static Map<String, String> withLoss(Map<String, String> details) {
        Map<String, String> all = new HashMap<>(details);
        all.put("lease", "lost");
        return all;
    }
}
