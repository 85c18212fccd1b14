package dev.quorate.core.consensus;

import dev.quorate.core.operation.Report;
import dev.quorate.core.version.RegisterState;

/** The state of a key directly after an operation, and the owners whose votes made it final. */
public record Chosen(RegisterState state, Report report) {}
