package dev.quorate.server.grpc.warmup;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Durations;
import dev.quorate.proto.admin.v1.Bucket;
import dev.quorate.proto.admin.v1.BucketServiceGrpc;
import dev.quorate.proto.admin.v1.CreateBucketRequest;
import dev.quorate.proto.admin.v1.FoundingServiceGrpc;
import dev.quorate.proto.admin.v1.InitClusterRequest;
import dev.quorate.proto.admin.v1.PutUserRequest;
import dev.quorate.proto.admin.v1.Right;
import dev.quorate.proto.admin.v1.TokenHash;
import dev.quorate.proto.admin.v1.User;
import dev.quorate.proto.admin.v1.UserServiceGrpc;
import dev.quorate.proto.kv.v1.BucketType;
import dev.quorate.proto.kv.v1.DeleteRequest;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.GetTopologyRequest;
import dev.quorate.proto.kv.v1.IncrementRequest;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.proto.kv.v1.PipelineRequest;
import dev.quorate.proto.kv.v1.PipelineResponse;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.proto.kv.v1.ReadOptions;
import dev.quorate.proto.kv.v1.ScanRequest;
import dev.quorate.proto.kv.v1.TopologyServiceGrpc;
import dev.quorate.proto.kv.v1.UpdateSetRequest;
import dev.quorate.proto.kv.v1.WriteOptions;
import dev.quorate.server.access.Access;
import dev.quorate.server.config.Address;
import dev.quorate.server.grpc.ProtoValues;
import dev.quorate.server.grpc.peer.DirectChannel;
import dev.quorate.server.system.NettyEventLoop;
import io.grpc.ChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.MetadataUtils;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One connection to a node of a scratch cluster. Its requests vary as those of applications do, because the JVM discards compiled code that meets a case which
 * it has not seen. For one thread.
 */
public final class WarmUpClient implements AutoCloseable {
    private static final long PATIENCE_SECONDS = 10;
    private static final int KEYS = 4096;
    private static final String BUCKET = "default";
    private static final List<BucketType> OTHER_TYPES = List.of(
            BucketType.BUCKET_TYPE_LATEST,
            BucketType.BUCKET_TYPE_LINEARIZABLE,
            BucketType.BUCKET_TYPE_COUNTER,
            BucketType.BUCKET_TYPE_SET);

    /** Few, so that most operations find a record. */
    private static final int KEYS_OF_OTHER_TYPES = 256;

    private final ManagedChannel channel;
    private final String token;
    private final KvServiceGrpc.KvServiceBlockingV2Stub kv;
    private final SplittableRandom random = new SplittableRandom();
    private final Map<Integer, ByteString> contexts = new HashMap<>();
    private @Nullable BlockingClientCall<PipelineRequest, PipelineResponse> pipeline;
    private long nextId = 1;
    private boolean allTypes;

    /** @param admin for the calls that set up the cluster; operations carry the token, unless it is empty */
    public WarmUpClient(Address node, ChannelCredentials admin, String token, NettyEventLoop loop) {
        this.token = token;
        this.channel =
                DirectChannel.to(node.resolve(), admin, loop).directExecutor().build();
        Metadata headers = new Metadata();
        if (!token.isEmpty()) {
            headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token);
        }
        this.kv = KvServiceGrpc.newBlockingV2Stub(channel)
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    public void found(int nodes) throws StatusException {
        FoundingServiceGrpc.newBlockingV2Stub(channel)
                .withDeadlineAfter(PATIENCE_SECONDS, TimeUnit.SECONDS)
                .initCluster(InitClusterRequest.newBuilder().setNodes(nodes).build());
    }

    /** Needs a connection to the admin port. */
    public void addUser() throws StatusException {
        User.Builder user = User.newBuilder()
                .setName("warm-up")
                .addRights(Right.newBuilder().setBucket("*").setWrite(true))
                .addTokens(TokenHash.newBuilder().setNumber(1).setSha256(ProtoValues.wrap(Access.sha256(token))));
        UserServiceGrpc.newBlockingV2Stub(channel)
                .withDeadlineAfter(PATIENCE_SECONDS, TimeUnit.SECONDS)
                .putUser(PutUserRequest.newBuilder().setUser(user).build());
    }

    /** Creates the buckets for {@link #useAllTypes}. Needs a connection to the admin port, and may be repeated. */
    public void createBuckets() throws StatusException {
        for (BucketType type : OTHER_TYPES) {
            BucketServiceGrpc.newBlockingV2Stub(channel)
                    .withDeadlineAfter(PATIENCE_SECONDS, TimeUnit.SECONDS)
                    .createBucket(CreateBucketRequest.newBuilder()
                            .setBucket(
                                    Bucket.newBuilder().setName(bucketOf(type)).setType(type))
                            .build());
        }
    }

    /** Asks for the ring, as an SDK does before its first operation. */
    public void readTopology() throws StatusException {
        TopologyServiceGrpc.newBlockingV2Stub(channel)
                .withDeadlineAfter(PATIENCE_SECONDS, TimeUnit.SECONDS)
                .getTopology(GetTopologyRequest.getDefaultInstance());
    }

    /** From here on, a third of the operations go to buckets of the other types than siblings, and some scan those. */
    public void useAllTypes() {
        allTypes = true;
    }

    /** Sends a few operations, waits for their outcomes, and returns how many succeeded. */
    public int exchange() throws InterruptedException {
        try {
            if (allTypes && oneIn(32)) {
                return scan();
            }
            return oneIn(16) ? unary() : batch(1 + random.nextInt(oneIn(32) ? 64 : 6));
        } catch (StatusException | TimeoutException failed) {
            // The node restarts, or does not know the user yet.
            if (pipeline != null) {
                pipeline.cancel("an exchange failed", failed);
                pipeline = null;
            }
            return 0;
        }
    }

    private int unary() throws StatusException {
        var timed = kv.withDeadlineAfter(PATIENCE_SECONDS, TimeUnit.SECONDS);
        int key = random.nextInt(KEYS);
        contexts.put(key, timed.get(get(key)).getContext());
        timed.put(put(key));
        return 2;
    }

    private int scan() throws StatusException {
        String bucket = bucketOf(OTHER_TYPES.get(random.nextInt(OTHER_TYPES.size())));
        kv.withDeadlineAfter(PATIENCE_SECONDS, TimeUnit.SECONDS)
                .scan(ScanRequest.newBuilder().setBucket(bucket).build());
        return 1;
    }

    private int batch(int size) throws StatusException, TimeoutException, InterruptedException {
        if (pipeline == null) {
            pipeline = kv.pipeline();
        }
        long firstId = nextId;
        int[] keys = IntStream.generate(this::anyKey).limit(size).toArray();
        PipelineRequest.Builder request = PipelineRequest.newBuilder();
        for (int key : keys) {
            request.addOperations(operation(key));
        }
        pipeline.write(request.build(), PATIENCE_SECONDS, TimeUnit.SECONDS);
        int succeeded = 0;
        for (int open = size; open > 0; ) {
            PipelineResponse response = pipeline.read(PATIENCE_SECONDS, TimeUnit.SECONDS);
            if (response == null) {
                throw io.grpc.Status.UNAVAILABLE.asException();
            }
            for (PipelineResponse.Outcome outcome : response.getOutcomesList()) {
                contexts.put(
                        keys[(int) (outcome.getId() - firstId)],
                        outcome.hasGet()
                                ? outcome.getGet().getContext()
                                : outcome.getPut().getContext());
                succeeded += outcome.hasError() ? 0 : 1;
                open--;
            }
        }
        return succeeded;
    }

    /** The numbers from {@link #KEYS} on stand for the keys of the other types. */
    private int anyKey() {
        return allTypes && oneIn(3) ? KEYS + random.nextInt(KEYS_OF_OTHER_TYPES) : random.nextInt(KEYS);
    }

    private PipelineRequest.Operation.Builder operation(int key) {
        PipelineRequest.Operation.Builder operation = PipelineRequest.Operation.newBuilder()
                .setId(nextId++)
                .setTimeout(Durations.fromMillis(random.nextInt(900, 6000)));
        if (key >= KEYS) {
            return inBucketOf(OTHER_TYPES.get(key % OTHER_TYPES.size()), key, operation);
        }
        if (oneIn(2)) {
            return operation.setGet(get(key));
        }
        return oneIn(32)
                ? operation.setDelete(DeleteRequest.newBuilder()
                        .setBucket(BUCKET)
                        .setKey(bytesOf(key))
                        .setOptions(writeOptions()))
                : operation.setPut(put(key));
    }

    private PipelineRequest.Operation.Builder inBucketOf(
            BucketType type, int key, PipelineRequest.Operation.Builder operation) {
        String bucket = bucketOf(type);
        if (oneIn(2)) {
            return operation.setGet(GetRequest.newBuilder().setBucket(bucket).setKey(bytesOf(key)));
        }
        WriteOptions.Builder options =
                WriteOptions.newBuilder().setRequestId(randomBytes(16)).setAttempt(1);
        if (type == BucketType.BUCKET_TYPE_COUNTER) {
            return operation.setIncrement(IncrementRequest.newBuilder()
                    .setBucket(bucket)
                    .setKey(bytesOf(key))
                    .setAmount(1)
                    .setOptions(options));
        }
        if (type == BucketType.BUCKET_TYPE_SET) {
            UpdateSetRequest.Builder update = UpdateSetRequest.newBuilder()
                    .setBucket(bucket)
                    .setKey(bytesOf(key))
                    .setOptions(options);
            ByteString item = bytesOf(random.nextInt(8));
            return operation.setUpdateSet(oneIn(4) ? update.addRemove(item) : update.addAdd(item));
        }
        return operation.setPut(PutRequest.newBuilder()
                .setBucket(bucket)
                .setKey(bytesOf(key))
                .setValue(randomBytes(random.nextInt(256)))
                .setOptions(oneIn(4) ? options.setExpireAfter(Durations.fromHours(1)) : options));
    }

    private static String bucketOf(BucketType type) {
        return type.name().substring("BUCKET_TYPE_".length()).toLowerCase(Locale.ROOT);
    }

    private GetRequest get(int key) {
        GetRequest.Builder get = GetRequest.newBuilder().setBucket(BUCKET).setKey(bytesOf(key));
        return (oneIn(8) ? get.setOptions(ReadOptions.newBuilder().setR(2)) : get).build();
    }

    private PutRequest put(int key) {
        ByteString context = oneIn(2) ? contexts.getOrDefault(key, ByteString.EMPTY) : ByteString.EMPTY;
        return PutRequest.newBuilder()
                .setBucket(BUCKET)
                .setKey(bytesOf(key))
                .setValue(randomBytes(random.nextInt(oneIn(32) ? 4096 : 256)))
                .setContext(context)
                .setOptions(writeOptions().setCarried(!context.isEmpty() && !oneIn(4)))
                .build();
    }

    private WriteOptions.Builder writeOptions() {
        WriteOptions.Builder options = WriteOptions.newBuilder();
        return oneIn(16)
                ? options.setW(2)
                : options.setRequestId(randomBytes(16)).setAttempt(1);
    }

    private static ByteString bytesOf(int key) {
        return ByteString.copyFromUtf8("k".repeat(key % 40) + key);
    }

    private ByteString randomBytes(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return ByteString.copyFrom(bytes);
    }

    private boolean oneIn(int cases) {
        return random.nextInt(cases) == 0;
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
