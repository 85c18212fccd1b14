package dev.quorate.sdk;

import com.google.protobuf.MessageLite;
import dev.quorate.proto.kv.v1.ChangesResponse;
import dev.quorate.proto.kv.v1.DeleteResponse;
import dev.quorate.proto.kv.v1.GetResponse;
import dev.quorate.proto.kv.v1.PutResponse;
import dev.quorate.proto.kv.v1.QueryResponse;
import dev.quorate.proto.kv.v1.ScanResponse;
import dev.quorate.sdk.transport.Exchange;
import dev.quorate.sdk.transport.Failure;
import dev.quorate.sdk.transport.NodeConnection;

/** A second attempt of a call whose other attempt stays open. The first success of the two ends the call. Confined to the client's loop. */
final class Hedge extends Exchange {
    private final Call<?> call;
    final Node node;
    final long startNanos;

    Hedge(Call<?> call, Node node, long startNanos) {
        this.call = call;
        this.node = node;
        this.startNanos = startNanos;
    }

    @Override
    public RequestKind kind() {
        return call.kind();
    }

    @Override
    protected MessageLite request() {
        return call.request();
    }

    @Override
    protected long position() {
        return call.position();
    }

    @Override
    protected long deadlineNanos() {
        return call.deadlineNanos;
    }

    @Override
    protected void got(NodeConnection from, GetResponse response) {
        call.got(from, response);
    }

    @Override
    protected void put(NodeConnection from, PutResponse response) {
        call.put(from, response);
    }

    @Override
    protected void deleted(NodeConnection from, DeleteResponse response) {
        call.deleted(from, response);
    }

    @Override
    protected void scanned(NodeConnection from, ScanResponse response) {
        call.scanned(from, response);
    }

    @Override
    protected void changed(NodeConnection from, ChangesResponse response) {
        call.changed(from, response);
    }

    @Override
    protected void queried(NodeConnection from, QueryResponse response) {
        call.queried(from, response);
    }

    @Override
    protected void failed(NodeConnection from, Failure failure) {
        // A lost connection fails its exchanges in turn, and the failure of the other attempt may have withdrawn this
        // one.
        if (call.hedge == this) {
            call.engine.hedgeFailed(call, node, failure);
        }
    }
}
