package dev.quorate.integration.cluster;

import static com.google.protobuf.ByteString.copyFromUtf8;

import com.google.protobuf.ByteString;
import dev.quorate.integration.load.Starvation;
import dev.quorate.integration.load.Trial;
import dev.quorate.proto.kv.v1.Consistency;
import dev.quorate.proto.kv.v1.DeleteRequest;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.GetResponse;
import dev.quorate.proto.kv.v1.IncrementRequest;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.proto.kv.v1.KvServiceGrpc.KvServiceBlockingStub;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.proto.kv.v1.ReadOptions;
import dev.quorate.proto.kv.v1.Report;
import dev.quorate.proto.kv.v1.Sibling;
import dev.quorate.proto.kv.v1.TransactGetRequest;
import dev.quorate.proto.kv.v1.TransactWriteRequest;
import dev.quorate.proto.kv.v1.UpdateSetRequest;
import dev.quorate.proto.kv.v1.WriteOptions;
import java.util.List;
import java.util.function.Function;

/**
 * Calls one bucket at one node with generated stubs. Unlike an SDK, it never goes to another node and repeats no write, so the test decides where each
 * attempt arrives.
 *
 * @param context for its puts and deletes
 * @param options for all its writes
 */
public record BucketStub(ClusterNode node, String bucket, ByteString context, WriteOptions options) {
    public BucketStub(ClusterNode node, String bucket) {
        this(node, bucket, ByteString.EMPTY, WriteOptions.getDefaultInstance());
    }

    public BucketStub with(WriteOptions.Builder other) {
        return new BucketStub(node, bucket, context, other.build());
    }

    public BucketStub withContextOf(GetResponse read) {
        return new BucketStub(node, bucket, read.getContext(), options);
    }

    /** The values, the items or the digits of a counter, sorted and without tombstones. One that is stored twice appears twice. */
    public static List<String> valuesOf(GetResponse read) {
        return read.getSiblingsList().stream()
                .filter(Sibling::hasValue)
                .map(sibling -> sibling.getValue().toStringUtf8())
                .sorted()
                .toList();
    }

    public GetResponse get(String key) {
        return get(key, ReadOptions.newBuilder());
    }

    /** No owner can hide a copy from this read. */
    public List<String> valuesOfAllOwners(String key) {
        return valuesOf(get(key, ReadOptions.newBuilder().setConsistency(Consistency.CONSISTENCY_ALL)));
    }

    /** For a read that is meant to fail. The others outlast a busy machine. */
    public GetResponse getOnce(String key) {
        return getOnce(key, ReadOptions.newBuilder());
    }

    private GetResponse get(String key, ReadOptions.Builder how) {
        return Starvation.outlast(() -> getOnce(key, how));
    }

    private GetResponse getOnce(String key, ReadOptions.Builder how) {
        GetRequest request = GetRequest.newBuilder()
                .setBucket(bucket)
                .setKey(copyFromUtf8(key))
                .setOptions(how)
                .build();
        return call(kv -> kv.get(request));
    }

    public Report put(String key, String value) {
        PutRequest request = PutRequest.newBuilder()
                .setBucket(bucket)
                .setKey(copyFromUtf8(key))
                .setValue(copyFromUtf8(value))
                .setContext(context)
                .setOptions(options)
                .build();
        return call(kv -> kv.put(request)).getReport();
    }

    public Report delete(String key) {
        DeleteRequest request = DeleteRequest.newBuilder()
                .setBucket(bucket)
                .setKey(copyFromUtf8(key))
                .setContext(context)
                .setOptions(options)
                .build();
        return call(kv -> kv.delete(request)).getReport();
    }

    public Report increment(String key, long amount) {
        IncrementRequest request = IncrementRequest.newBuilder()
                .setBucket(bucket)
                .setKey(copyFromUtf8(key))
                .setAmount(amount)
                .setOptions(options)
                .build();
        return call(kv -> kv.increment(request)).getReport();
    }

    /** In one transaction. */
    public void incrementAll(List<String> keys, long amount) {
        TransactWriteRequest.Builder request = TransactWriteRequest.newBuilder();
        keys.forEach(key -> request.addActionsBuilder()
                .setBucket(bucket)
                .setKey(copyFromUtf8(key))
                .setIncrement(amount));
        call(kv -> kv.transactWrite(request.build()));
    }

    /** In one atomic read. */
    public List<GetResponse> getAll(List<String> keys) {
        TransactGetRequest.Builder request = TransactGetRequest.newBuilder();
        keys.forEach(key -> request.addItemsBuilder().setBucket(bucket).setKey(copyFromUtf8(key)));
        return Starvation.outlast(() -> call(kv -> kv.transactGet(request.build())))
                .getResponsesList();
    }

    public Report add(String key, String item) {
        return update(key, UpdateSetRequest.newBuilder().addAdd(copyFromUtf8(item)));
    }

    public Report remove(String key, String item) {
        return update(key, UpdateSetRequest.newBuilder().addRemove(copyFromUtf8(item)));
    }

    private Report update(String key, UpdateSetRequest.Builder change) {
        UpdateSetRequest request = change.setBucket(bucket)
                .setKey(copyFromUtf8(key))
                .setOptions(options)
                .build();
        return call(kv -> kv.updateSet(request)).getReport();
    }

    private <A> A call(Function<KvServiceBlockingStub, A> call) {
        return node.askClientPort(
                channel -> call.apply(KvServiceGrpc.newBlockingStub(channel).withDeadlineAfter(Trial.TIMEOUT)));
    }
}
