package dev.quorate.integration.cluster;

import java.util.concurrent.CompletableFuture;

/** One run of a node, from its start to its end. */
interface NodeRun {
    /** Completes when the node has ended, with the exit code of {@code kvnode}. */
    CompletableFuture<Integer> exitCode();

    boolean alive();

    /** Asks the node to stop in good order, and does not wait. */
    void stop();

    /** Ends the node in the quickest way, even if it is still starting, and does not wait. */
    void abandon();
}
