package dev.quorate.benchmarks.scaling;

import static dev.quorate.benchmarks.report.Text.format;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.quorate.benchmarks.load.BenchKey;
import dev.quorate.benchmarks.load.ClientAccess;
import dev.quorate.benchmarks.load.Load;
import dev.quorate.benchmarks.load.LoadOptions;
import dev.quorate.benchmarks.load.Loads;
import dev.quorate.benchmarks.load.Mix;
import dev.quorate.benchmarks.load.Target;
import dev.quorate.benchmarks.load.UnaryClient;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.proto.kv.v1.PutResponse;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A node's keys, spread over buckets, each with as many siblings as the case says. */
final class ScaleTarget implements Target {
    private final UnaryClient client;
    private final ScaleCase size;
    private final ByteString value;

    ScaleTarget(ClientAccess node, ScaleCase size, Duration timeout, int valueSize) {
        this.client = node.times(size.clients()).unary(timeout);
        this.size = size;
        this.value = ByteString.copyFrom(LoadOptions.value(valueSize));
    }

    /** A put replaces all values of the key with a new set of siblings. */
    @Override
    public void start(Operation operation, byte[] key, Completion completion) {
        ByteString name = UnsafeByteOperations.unsafeWrap(key);
        String bucket = size.bucketOf(BenchKey.numberOf(key));
        GetRequest get = GetRequest.newBuilder().setBucket(bucket).setKey(name).build();
        PutRequest.Builder put =
                PutRequest.newBuilder().setBucket(bucket).setKey(name).setValue(value);
        if (operation == Operation.GET) {
            client.call(KvServiceGrpc.getGetMethod(), get, answer -> check(answer.getSiblingsCount()), completion);
        } else if (size.siblings() == 1) {
            put(put, ByteString.EMPTY, 1, completion);
        } else {
            callThen(
                    KvServiceGrpc.getGetMethod(), get, completion, seen -> replace(put, seen.getContext(), completion));
        }
    }

    /** Writes one value that replaces all others, and then its siblings with one context, so that none replaces another. */
    private void replace(PutRequest.Builder put, ByteString seen, Completion completion) {
        Consumer<PutResponse> siblings = replaced -> put(put, replaced.getContext(), size.siblings(), completion);
        callThen(KvServiceGrpc.getPutMethod(), put.setContext(seen).build(), completion, siblings);
    }

    /** Continues with the answer. A failure completes the operation. */
    private <Q, A> void callThen(MethodDescriptor<Q, A> method, Q request, Completion completion, Consumer<A> next) {
        AtomicReference<A> received = new AtomicReference<>();
        Function<A, @Nullable String> keep = answer -> {
            received.set(answer);
            return null;
        };
        client.call(method, request, keep, failure -> {
            if (failure == null) {
                next.accept(Objects.requireNonNull(received.get()));
            } else {
                completion.completed(failure);
            }
        });
    }

    private void put(PutRequest.Builder put, ByteString context, int times, Completion completion) {
        client.call(KvServiceGrpc.getPutMethod(), put.setContext(context).build(), answer -> null, failure -> {
            if (failure == null && times > 1) {
                put(put, context, times - 1, completion);
            } else {
                completion.completed(failure);
            }
        });
    }

    private @Nullable String check(int siblings) {
        if (siblings == 0) {
            return "MISSING";
        }
        return siblings == size.siblings() ? null : siblings + "_SIBLINGS";
    }

    @Override
    public void close() {
        client.close();
    }

    /**
     * The load and data of one node.
     *
     * @param siblings of each key
     * @param clients connections, each with one operation under way
     */
    record ScaleCase(long keys, int siblings, int clients, int buckets) {
        String text() {
            return format(
                    "%,d keys, %d %s, %,d clients, %d %s",
                    keys,
                    siblings,
                    siblings == 1 ? "sibling" : "siblings",
                    clients,
                    buckets,
                    buckets == 1 ? "bucket" : "buckets");
        }

        Load load(Target target, Mix mix) {
            return Loads.uniform(target, clients, mix, keys);
        }

        /** The bucket of a key. Keys are spread evenly over the buckets. */
        String bucketOf(long key) {
            return bucket((int) (key % buckets));
        }

        static String bucket(int number) {
            return "scale-" + number;
        }
    }
}
