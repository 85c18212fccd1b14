package dev.quorate.simulation.workload;

import dev.quorate.simulation.world.Deployment;

/**
 * One operation of a simulated client, decided before the run.
 *
 * @param number within the plan, for reading it
 * @param atNanos the earliest start; the client's previous operation has to end first
 * @param node the machine asked first
 * @param otherNode the machine asked with the first one's answer, or if the first one fails
 * @param attempts at most this many; each after the first is marked as a retry
 * @param pick for random choices among the client's known contexts
 * @param readIn the number of the cluster that gets the operation's read
 * @param writeIn the number of the cluster that gets its write
 */
public record ClientOp(
        int number,
        long atNanos,
        int client,
        int key,
        Action kind,
        int node,
        int otherNode,
        int r,
        int w,
        int attempts,
        Retry retry,
        boolean returnSiblings,
        long timeoutNanos,
        int pick,
        int readIn,
        int writeIn) {
    /** Never true for the probes after the faults, whose pick is 0. */
    boolean isLocalQuorum(Deployment deployment) {
        return pick % 100 >= 100 - deployment.localPercent();
    }

    /** What the client does. */
    public enum Action {
        GET,
        /** (a, e) Reads, adds an element to the union of the values, writes that back with the context of the read. */
        READ_MODIFY_WRITE,
        /** (d) Reads the key and deletes it with that context. */
        READ_AND_DELETE,
        /** (b) Without a context. */
        BLIND_PUT,
        BLIND_DELETE,
        PUT_IF_ABSENT,
        /** (c) With any context that any client has received for the key, from any node. */
        STALE_PUT,
        STALE_DELETE,
        /** With the context in the answer to the client's own last write of the key. */
        PUT_AGAIN,
        /** With the context of the last answer that the client received for the key, to a read or a write. */
        SESSION_PUT,
        SESSION_DELETE;

        boolean deletes() {
            return this == READ_AND_DELETE || this == BLIND_DELETE || this == STALE_DELETE || this == SESSION_DELETE;
        }
    }

    /** (h) What the client does when it does not know whether a write was applied. */
    public enum Retry {
        /** Reports it as unknown. */
        NEVER,
        /** As the SDK does: at the same node, unless that has been restarted. */
        SAME_BOOT,
        /** At another node, which the SDK does only when its caller allows duplicates. */
        ANYWHERE
    }
}
