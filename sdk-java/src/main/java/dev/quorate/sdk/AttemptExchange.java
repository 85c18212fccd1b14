package dev.quorate.sdk;

import com.google.protobuf.MessageLite;
import dev.quorate.proto.kv.v1.ChangesResponse;
import dev.quorate.proto.kv.v1.DeleteResponse;
import dev.quorate.proto.kv.v1.GetResponse;
import dev.quorate.proto.kv.v1.IncrementResponse;
import dev.quorate.proto.kv.v1.PutResponse;
import dev.quorate.proto.kv.v1.QueryResponse;
import dev.quorate.proto.kv.v1.ScanResponse;
import dev.quorate.proto.kv.v1.TransactGetResponse;
import dev.quorate.proto.kv.v1.TransactWriteResponse;
import dev.quorate.proto.kv.v1.UpdateSetResponse;
import dev.quorate.sdk.attempts.Attempt;
import dev.quorate.sdk.attempts.Attempts;
import dev.quorate.sdk.attempts.Failure;
import dev.quorate.sdk.transport.Exchange;
import dev.quorate.sdk.transport.NodeConnection;

/** One attempt of a call as its connection sees it. It passes the connection's events to the call's {@link Attempts}. Confined to the client's loop. */
final class AttemptExchange extends Exchange {
    private final Call<?> call;
    final Attempt<Node> attempt;

    AttemptExchange(Call<?> call, Attempt<Node> attempt) {
        this.call = call;
        this.attempt = attempt;
    }

    @Override
    public RequestKind kind() {
        return call.kind();
    }

    @Override
    protected MessageLite request() {
        return call.request(this);
    }

    @Override
    protected long position() {
        return call.position();
    }

    @Override
    protected int size() {
        return call.requestBytes();
    }

    @Override
    protected int keys() {
        return call.keyCount();
    }

    @Override
    protected boolean isShortQuery() {
        return call.isShortQuery();
    }

    @Override
    protected boolean isUrgent() {
        return call.demand == TypeDemand.LEASE;
    }

    @Override
    protected long startNanos() {
        return call.startNanos;
    }

    @Override
    protected long deadlineNanos() {
        return call.deadlineNanos;
    }

    @Override
    protected void got(NodeConnection from, GetResponse response) {
        if (call.attempts.answered(attempt)) {
            call.got(from, response);
        }
    }

    @Override
    protected void put(NodeConnection from, PutResponse response) {
        if (call.attempts.answered(attempt)) {
            call.put(from, response);
        }
    }

    @Override
    protected void deleted(NodeConnection from, DeleteResponse response) {
        if (call.attempts.answered(attempt)) {
            call.deleted(from, response);
        }
    }

    @Override
    protected void scanned(NodeConnection from, ScanResponse response) {
        if (call.attempts.answered(attempt)) {
            call.scanned(from, response);
        }
    }

    @Override
    protected void changed(NodeConnection from, ChangesResponse response) {
        if (call.attempts.answered(attempt)) {
            call.changed(from, response);
        }
    }

    @Override
    protected void queried(NodeConnection from, QueryResponse response) {
        if (call.attempts.answered(attempt)) {
            call.queried(from, response);
        }
    }

    @Override
    protected void committed(NodeConnection from, TransactWriteResponse response) {
        if (call.attempts.answered(attempt)) {
            call.committed(response);
        }
    }

    @Override
    protected void gotAtomically(NodeConnection from, TransactGetResponse response) {
        if (call.attempts.answered(attempt)) {
            call.gotAtomically(response);
        }
    }

    @Override
    protected void incremented(NodeConnection from, IncrementResponse response) {
        if (call.attempts.answered(attempt)) {
            call.incremented(from, response);
        }
    }

    @Override
    protected void setUpdated(NodeConnection from, UpdateSetResponse response) {
        if (call.attempts.answered(attempt)) {
            call.setUpdated(from, response);
        }
    }

    @Override
    protected void sent(long nowNanos) {
        call.attempts.sent(attempt, nowNanos);
    }

    @Override
    protected void heard(long nowNanos) {
        call.attempts.heard(nowNanos);
    }

    @Override
    protected void failed(NodeConnection from, Failure failure) {
        long nowNanos = call.engine.nanos();
        if (failure.kind() == Failure.Kind.ANSWERED) {
            attempt.node().refused(failure, nowNanos);
            call.engine.cluster().gateways().refused(attempt.node(), failure);
        }
        call.attempts.failed(attempt, failure, nowNanos);
    }
}
