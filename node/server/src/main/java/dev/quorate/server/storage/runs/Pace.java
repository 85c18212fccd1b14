package dev.quorate.server.storage.runs;

/** Lets the writer of a run pause, or give up with an exception. */
public interface Pace {
    Pace FULL_SPEED = () -> {};

    /** Runs after every few megabytes. */
    void step();
}
