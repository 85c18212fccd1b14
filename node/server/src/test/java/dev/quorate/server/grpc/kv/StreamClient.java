package dev.quorate.server.grpc.kv;

import dev.quorate.proto.kv.v1.PipelineRequest;
import dev.quorate.proto.kv.v1.PipelineResponse;
import dev.quorate.server.grpc.wire.Encodings;
import io.grpc.stub.ServerCallStreamObserver;

/** The end of a pipeline at a client that always reads. */
abstract class StreamClient extends ServerCallStreamObserver<OutcomeBatch> {
    abstract void onMessage(PipelineResponse message);

    @Override
    public final void onNext(OutcomeBatch message) {
        onMessage(Encodings.parsed(message, PipelineResponse.parser()));
    }

    /** As the node gets it. */
    static OperationBatch sent(PipelineRequest request) {
        return Encodings.received(request, OperationBatch::read);
    }

    @Override
    public void onCompleted() {}

    @Override
    public boolean isReady() {
        return true;
    }

    @Override
    public boolean isCancelled() {
        return false;
    }

    @Override
    public void request(int count) {}

    @Override
    public void disableAutoRequest() {}

    @Override
    public void disableAutoInboundFlowControl() {}

    @Override
    public void setOnReadyHandler(Runnable handler) {}

    @Override
    public void setOnCancelHandler(Runnable handler) {}

    @Override
    public void setCompression(String compression) {}

    @Override
    public void setMessageCompression(boolean enable) {}
}
