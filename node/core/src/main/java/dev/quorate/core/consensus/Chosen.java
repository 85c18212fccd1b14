package dev.quorate.core.consensus;

import dev.quorate.core.operation.Report;
import dev.quorate.core.version.RegisterState;

/**
 * The state of a key directly after an operation, and the owners whose votes made it final.
 *
 * @param timeMillis the reading of the coordinator's clock by which it judged the expiry
 * @param matchedExpiring whether the operation had a condition, which a value with an expiry has met
 */
public record Chosen(RegisterState state, Report report, long timeMillis, boolean matchedExpiring) {
    Chosen(RegisterState state, Report report, long timeMillis) {
        this(state, report, timeMillis, false);
    }
}
