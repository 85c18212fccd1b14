package dev.quorate.server.grpc.kv;

import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Mutation;
import dev.quorate.server.grpc.CallAdvice;

/** What a client asks for, as far as admission, metrics and the advice in errors depend on it. */
enum OperationKind {
    GET("get"),
    TOUCH("get"),
    PUT("put"),
    DELETE("delete"),
    INCREMENT("increment"),
    UPDATE_SET("update_set"),
    TRANSACT_WRITE("transact_write"),
    TRANSACT_GET("transact_get"),
    QUERY("query"),
    QUERY_INDEX("query_index"),
    SCAN("scan"),
    CHANGES("changes"),
    PAUSE("pause_transactions"),
    HOLD("hold_changes");

    final String logName;

    OperationKind(String logName) {
        this.logName = logName;
    }

    boolean writes() {
        return !isGet() && this != TRANSACT_GET && !isQuery() && !isPage();
    }

    boolean isGet() {
        return this == GET || this == TOUCH;
    }

    boolean isQuery() {
        return this == QUERY || this == QUERY_INDEX;
    }

    CallAdvice.Effect effect() {
        return switch (this) {
            case GET, QUERY, QUERY_INDEX, SCAN -> CallAdvice.Effect.READ;
            case TOUCH, CHANGES, TRANSACT_GET, PAUSE, HOLD -> CallAdvice.Effect.FIXED_READ;
            case TRANSACT_WRITE -> CallAdvice.Effect.TRANSACTION;
            case PUT, DELETE -> CallAdvice.Effect.REPLACE;
            case INCREMENT -> CallAdvice.Effect.INCREMENT;
            case UPDATE_SET -> CallAdvice.Effect.CHANGE_SET;
        };
    }

    /** Such a page, or a call of a backup, may wait for long on purpose, which the page of a query never does. */
    boolean isPage() {
        return this == SCAN || this == CHANGES || this == PAUSE || this == HOLD;
    }

    static OperationKind of(ClientWrite write) {
        if (write.mutation() == null) {
            return write.value() == null ? DELETE : PUT;
        }
        return write.mutation() instanceof Mutation.Increment ? INCREMENT : UPDATE_SET;
    }
}
