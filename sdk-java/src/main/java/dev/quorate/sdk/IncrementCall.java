package dev.quorate.sdk;

import com.google.protobuf.MessageLite;
import dev.quorate.proto.kv.v1.IncrementRequest;
import dev.quorate.proto.kv.v1.IncrementResponse;
import dev.quorate.sdk.transport.Exchange.RequestKind;
import dev.quorate.sdk.transport.NodeConnection;
import java.time.Duration;
import java.time.Instant;

/** An increment. It uses no lane: increments commute, and a busy key would get only one for each round trip. */
final class IncrementCall extends MutationCall<Increment> {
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
    MessageLite request(AttemptExchange leaving) {
        return IncrementRequest.newBuilder()
                .setBucket(bucket)
                .setKey(key)
                .setAmount(amount)
                .setEnsureExpiry(options.ensureTtl())
                .setOptions(optionsOfAttempt())
                .build();
    }

    @Override
    protected void incremented(NodeConnection from, IncrementResponse response) {
        if (!response.hasExpireTime()) {
            engine.succeed(this, new Increment(response.getValue(), null, null));
            return;
        }
        Instant end = Versioned.instant(response.getExpireTime());
        Duration left = Duration.between(Versioned.instant(response.getTime()), end);
        engine.succeed(this, new Increment(response.getValue(), end, left.isNegative() ? Duration.ZERO : left));
    }
}
