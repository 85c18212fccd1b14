package dev.quorate.sdk;

import com.google.protobuf.MessageLite;

/** Reads one page of a scan or a change feed. It has no key, so any node may answer it. */
abstract class PageCall<R> extends Call<R> {
    private final MessageLite request;

    PageCall(Engine engine, String bucket, MessageLite request, long startNanos, long deadlineNanos) {
        super(engine, bucket, new byte[0], false, startNanos, deadlineNanos);
        this.request = request;
        attempts.persist();
    }

    @Override
    boolean isObserved() {
        return false;
    }

    @Override
    MessageLite request(AttemptExchange leaving) {
        return request;
    }
}
