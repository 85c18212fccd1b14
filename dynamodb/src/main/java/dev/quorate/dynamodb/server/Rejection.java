package dev.quorate.dynamodb.server;

import dev.quorate.dynamodb.requests.DynamoException;
import dev.quorate.dynamodb.requests.ErrorType;
import dev.quorate.gateway.refusals.Refusal;

/** Why a request does not reach its call: an error for the client, and a refusal for the log. */
final class Rejection extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final ErrorType type;
    private final Refusal refusal;

    /** @param subject for the log, so it must quote nothing of the request */
    Rejection(ErrorType type, Refusal.Kind kind, String subject, String text) {
        super(text, null, false, false);
        this.type = type;
        this.refusal = new Refusal(kind, subject, text);
    }

    /** SDKs repeat the request. */
    static Rejection busy(String subject, String text) {
        return new Rejection(ErrorType.THROTTLING, Refusal.Kind.BUSY, subject, text + "; nothing was written");
    }

    static Rejection malformed(String subject, String text) {
        return new Rejection(ErrorType.SERIALIZATION, Refusal.Kind.MALFORMED, subject, text);
    }

    DynamoException error() {
        return new DynamoException(type, String.valueOf(getMessage()));
    }

    Refusal refusal() {
        return refusal;
    }
}
