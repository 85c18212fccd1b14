package dev.quorate.cli.reconcile;

/** A line of a controller's log. */
public record Event(Kind kind, String text) {
    /** The first word of the line. */
    public enum Kind {
        SEES,
        DOES,
        WOULD,
        WAITS,
        FAILS
    }
}
