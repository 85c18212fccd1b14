package dev.quorate.sdk;

import com.google.protobuf.MessageLite;
import dev.quorate.proto.kv.v1.IncrementRequest;
import dev.quorate.proto.kv.v1.IncrementResponse;
import dev.quorate.sdk.transport.NodeConnection;

/** An increment. It uses no lane: increments commute, and a busy key would get only one for each round trip. */
final class IncrementCall extends MutationCall<Long> {
    private final long amount;

    IncrementCall(Engine engine, String bucket, byte[] key, long amount, WriteOptions options, long startNanos) {
        super(engine, bucket, key, options, false, startNanos);
        this.amount = amount;
    }

    @Override
    public RequestKind kind() {
        return RequestKind.INCREMENT;
    }

    @Override
    String feature() {
        return "increment";
    }

    @Override
    protected MessageLite request() {
        return IncrementRequest.newBuilder()
                .setBucket(bucket)
                .setKey(key)
                .setAmount(amount)
                .setOptions(optionsOfAttempt())
                .build();
    }

    @Override
    protected void incremented(NodeConnection from, IncrementResponse response) {
        engine.succeed(this, response.getValue());
    }
}
