package dev.quorate.sdk;

import com.google.protobuf.ByteString;
import dev.quorate.sdk.routing.PartitionFormat;
import dev.quorate.sdk.routing.Ring;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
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
        byte separator =
                waiting.await(separator(timeout, search -> engine.submit(search, name.size(), true)), timeout, false);
        if (earlier != null) {
            waiting.await(earlier, timeout, false);
        }
        return keysWith(separator);
    }

    /** Waits only if the separator is unknown, so a callback may call it after any earlier call of the bucket. */
    PartitionKeys knownOrAwaited() {
        Byte known = knownSeparator();
        return known == null ? await(null) : keysWith(known);
    }

    <A> CompletableFuture<A> then(@Nullable Duration timeout, Function<PartitionKeys, CompletableFuture<A>> call) {
        return then(timeout, 0, call);
    }

    /**
     * Starts the call once the separator is known, and not before the earlier ones, so that writes of one key keep their order. While it waits, it counts against
     * the client's bounds with the bytes of its value.
     */
    <A> CompletableFuture<A> then(
            @Nullable Duration timeout, int valueBytes, Function<PartitionKeys, CompletableFuture<A>> call) {
        Function<Byte, Started<A>> start = found -> new Started<>(call.apply(keysWith(found)));
        Byte known = knownSeparator();
        CompletableFuture<Started<A>> started =
                known != null && engine.startOrder().earlier(bucket) == null
                        ? CompletableFuture.completedFuture(known).thenApply(start)
                        : inLine(timeout, valueBytes, start);
        return CallFuture.composed(started, Started::result, engine);
    }

    private <A> CompletableFuture<A> inLine(@Nullable Duration timeout, int valueBytes, Function<Byte, A> start) {
        Admission admission = engine.admission();
        // This call is never submitted. It holds the room, because the search may end before the turn comes.
        SeparatorCall place = newSearch(timeout);
        if (!admission.admit(place, name.size() + valueBytes, false)) {
            return place.result.thenApply(start);
        }
        CompletableFuture<Byte> separator = separator(timeout, search -> engine.submitAdmitted(search, null));
        return engine.startOrder()
                .inTurn(bucket, separator, found -> {
                    admission.release(place);
                    return start.apply(found);
                })
                .whenComplete((started, failure) -> admission.release(place));
    }

    private PartitionKeys keysWith(byte separator) {
        return new PartitionKeys(bucket, PartitionFormat.prefix(name, separator));
    }

    private @Nullable Byte knownSeparator() {
        Ring ring = engine.ring();
        Ring.BucketPlacement known = ring == null ? null : ring.bucket(bucket);
        return known != null && known.hasSeparator() ? Byte.valueOf((byte) known.separator()) : null;
    }

    private CompletableFuture<Byte> separator(@Nullable Duration timeout, Consumer<SeparatorCall> submit) {
        Byte known = knownSeparator();
        if (known != null) {
            return CompletableFuture.completedFuture(known);
        }
        SeparatorCall search = newSearch(timeout);
        submit.accept(search);
        return search.result;
    }

    private SeparatorCall newSearch(@Nullable Duration timeout) {
        long nowNanos = engine.nanos();
        return new SeparatorCall(engine, bucket, nowNanos, engine.deadlineNanos(nowNanos, timeout));
    }
}
