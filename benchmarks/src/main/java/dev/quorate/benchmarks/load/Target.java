package dev.quorate.benchmarks.load;

import org.jspecify.annotations.Nullable;

/**
 * The server or cluster that is measured. One client thread runs all completions; starting an operation never blocks. Echo and cluster differ only
 * in the message, or their ratio would compare clients.
 */
public interface Target extends AutoCloseable {
    /** Called exactly once, on the client's thread or before {@link Target#start} returns. */
    interface Completion {
        /** @param failure the reason of a failure; null after success */
        void completed(@Nullable String failure);
    }

    void start(Operation operation, byte[] key, Completion completion);

    /** The attempts that the client has made beyond the first of each operation, hedges included. */
    default long retries() {
        return 0;
    }

    @Override
    void close();

    /** What a client does to a key. */
    enum Operation {
        GET,
        PUT,
        DELETE
    }

    /** How the client connects to the nodes. */
    enum TransportKind {
        /** One gRPC call per operation, by the client that also measures the echo. */
        unary,
        /** The Java SDK over its streams. */
        pipeline
    }
}
