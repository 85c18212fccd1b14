package dev.quorate.core.runtime;

import dev.quorate.core.model.Check;

/**
 * The load of an event loop that has handled a page of background work. A node reports it to the peer that sets the pace.
 *
 * @param pressurePercent 0 to 100, as {@link BackgroundThrottle#pressure}
 * @param clientsPercent 0 to 100: how far the work has to rest for the loop's clients
 * @param workMicros the time that the page took
 */
public record Strain(int pressurePercent, int clientsPercent, int workMicros) {
    public static final Strain NONE = new Strain(0, 0, 0);

    public Strain {
        Check.argument(
                0 <= pressurePercent && pressurePercent <= 100 && 0 <= clientsPercent && clientsPercent <= 100,
                "a pressure of %s percent, or clients of %s percent",
                pressurePercent,
                clientsPercent);
        Check.argument(workMicros >= 0, "work of %s microseconds", workMicros);
    }

    /** The higher load, with the work of both. */
    public Strain plus(Strain other) {
        return new Strain(
                Math.max(pressurePercent, other.pressurePercent), Math.max(clientsPercent, other.clientsPercent), (int)
                        Math.min(Integer.MAX_VALUE, (long) workMicros + other.workMicros));
    }
}
