package dev.quorate.benchmarks.load;

/** Sends operations to a target until it is stopped, and records their outcomes. */
public interface Load {
    void start();

    Recording recording();

    /** Returns when no operation is in flight, or none has been answered for a long time. */
    void stop() throws InterruptedException;
}
