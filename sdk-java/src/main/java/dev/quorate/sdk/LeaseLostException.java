package dev.quorate.sdk;

import static java.util.Objects.requireNonNull;

import java.util.List;
import java.util.Map;

/** A lease has ended without being released, and may have another holder. The reason is {@code PRECONDITION_FAILED}. */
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
}
