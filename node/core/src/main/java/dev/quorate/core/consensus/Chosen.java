package dev.quorate.core.consensus;

import dev.quorate.core.operation.Report;
import dev.quorate.core.version.RegisterState;

/**
 * The state of a key directly after an operation, and the owners whose votes made it final.
 *
 * @param timeMillis the reading of the coordinator's clock by which it judged the expiry
 */
public record Chosen(RegisterState state, Report report, long timeMillis) {}
