package dev.quorate.sdk;

import com.google.protobuf.MessageLite;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.GetResponse;
import dev.quorate.sdk.transport.Exchange.RequestKind;
import dev.quorate.sdk.transport.NodeConnection;

/** A get. */
final class ReadCall<T> extends Call<Versioned<T>> {
    private final ValueShape<T> shape;
    private final GetRequest request;
    private final boolean localQuorum;

    ReadCall(Engine engine, ValueShape<T> shape, byte[] key, ReadOptions options, long startNanos, long deadlineNanos) {
        super(engine, shape.bucket(), key, false, startNanos, deadlineNanos);
        this.shape = shape;
        this.demand = shape.demand();
        this.localQuorum = options.consistency() == Consistency.LOCAL_QUORUM && options.r() == null;
        GetRequest.Builder builder =
                GetRequest.newBuilder().setBucket(shape.bucket()).setKey(this.key);
        var wireOptions = Options.toWire(options);
        if (wireOptions != null) {
            builder.setOptions(wireOptions);
        }
        if (options.touch() != null) {
            builder.setTouch(Options.toWire(options.touch()));
        }
        request = builder.build();
    }

    @Override
    public RequestKind kind() {
        return RequestKind.GET;
    }

    @Override
    boolean isLocalQuorum() {
        return localQuorum;
    }

    @Override
    MessageLite request(AttemptExchange leaving) {
        return request;
    }

    @Override
    protected void got(NodeConnection from, GetResponse response) {
        engine.succeed(this, Versioned.read(shape, key, response, type()));
    }
}
