package dev.quorate.integration.load;

import java.time.Duration;

/** Marks a phase of a {@link Trial} as a fault, like {@link Trial#fault}. */
public record Tolerance() {
    public static Tolerance few(Duration within) {
        return new Tolerance();
    }

    public static Tolerance any(Duration within) {
        return new Tolerance();
    }
}
