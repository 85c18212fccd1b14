package dev.quorate.server.grpc.kv;

/** What one operation of a pipeline asks for. */
sealed interface PipelinedRequest permits KeyRequest, ShortQuery, TransactionRequest {
    /** Whether it is a get, a query or an atomic read, which does no harm if it begins late. */
    boolean reads();
}
