package dev.quorate.sdk;

import static java.util.Objects.requireNonNull;

import java.util.List;
import java.util.Map;

/** A lease could not be taken, because it has another holder. The reason is {@code PRECONDITION_FAILED}. */
public final class LeaseHeldException extends QuorateException {
    private static final long serialVersionUID = 1L;

    /** @param holder the other holder's name, or empty */
    public LeaseHeldException(String message, String holder) {
        super(
                Reason.PRECONDITION_FAILED,
                requireNonNull(message, "message"),
                false,
                false,
                List.of(),
                Map.of("lease", "held", "holder", requireNonNull(holder, "holder")),
                null);
    }

    /** The other holder's name. It is empty if that holder gave none, or if it could not be read. */
    public String holder() {
        return details().getOrDefault("holder", "");
    }
}
