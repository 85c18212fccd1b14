package dev.quorate.sdk;

import com.google.protobuf.ByteString;
import dev.quorate.sdk.routing.PartitionFormat;
import dev.quorate.sdk.routing.Ring;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Finds the keys of one partition key. It looks the separator up for each call, since a bucket may be created again with another one. Thread-safe. */
final class PartitionLookup {
    private record Started<A>(CompletableFuture<A> result) {}

    private final Engine engine;
    private final Waiting waiting;
    private final String bucket;
    private final ByteString name;

    PartitionLookup(Engine engine, String bucket, ByteString name) {
        this.engine = engine;
        this.waiting = new Waiting(engine);
        this.bucket = bucket;
        this.name = name;
    }

    PartitionKeys await(@Nullable Duration timeout) {
        waiting.refuseLoopThread();
        CompletableFuture<?> earlier = engine.startOrder().earlier(bucket);
        byte separator = waiting.await(separator(timeout, true), timeout, false);
        if (earlier != null) {
            waiting.await(earlier, timeout, false);
        }
        return keysWith(separator);
    }

    /** Starts the call once the separator is known, and not before the earlier ones, so that writes of one key keep their order. */
    <A> CompletableFuture<A> then(@Nullable Duration timeout, Function<PartitionKeys, CompletableFuture<A>> call) {
        CompletableFuture<Started<A>> started = engine.startOrder()
                .inTurn(bucket, separator(timeout, false), found -> new Started<>(call.apply(keysWith(found))));
        return CallFuture.composed(started, Started::result, engine);
    }

    private PartitionKeys keysWith(byte separator) {
        return new PartitionKeys(bucket, PartitionFormat.prefix(name, separator));
    }

    private CompletableFuture<Byte> separator(@Nullable Duration timeout, boolean mayBlock) {
        Ring ring = engine.ring();
        Ring.BucketPlacement known = ring == null ? null : ring.bucket(bucket);
        if (known != null && known.hasSeparator()) {
            return CompletableFuture.completedFuture((byte) known.separator());
        }
        long nowNanos = engine.nanos();
        SeparatorCall call = new SeparatorCall(engine, bucket, nowNanos, engine.deadlineNanos(nowNanos, timeout));
        engine.submit(call, name.size(), mayBlock);
        return call.result;
    }
}
