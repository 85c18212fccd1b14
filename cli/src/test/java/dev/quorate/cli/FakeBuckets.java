package dev.quorate.cli;

import static dev.quorate.cli.FakeLinkedCluster.service;
import static dev.quorate.cli.FakeLinkedCluster.unary;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import com.google.protobuf.util.Timestamps;
import dev.quorate.proto.admin.v1.BlindWrites;
import dev.quorate.proto.admin.v1.Bucket;
import dev.quorate.proto.admin.v1.BucketServiceGrpc;
import dev.quorate.proto.admin.v1.BucketSettings;
import dev.quorate.proto.admin.v1.ClusterServiceGrpc;
import dev.quorate.proto.admin.v1.CreateBucketResponse;
import dev.quorate.proto.admin.v1.CreateUserResponse;
import dev.quorate.proto.admin.v1.DropBucketResponse;
import dev.quorate.proto.admin.v1.GetClusterResponse;
import dev.quorate.proto.admin.v1.GetNodeStatusResponse;
import dev.quorate.proto.admin.v1.GetRepairStatusResponse;
import dev.quorate.proto.admin.v1.InspectKeyResponse;
import dev.quorate.proto.admin.v1.InspectServiceGrpc;
import dev.quorate.proto.admin.v1.LinkServiceGrpc;
import dev.quorate.proto.admin.v1.ListBucketsResponse;
import dev.quorate.proto.admin.v1.ListLinksResponse;
import dev.quorate.proto.admin.v1.ListUsersResponse;
import dev.quorate.proto.admin.v1.NodeServiceGrpc;
import dev.quorate.proto.admin.v1.PutUserResponse;
import dev.quorate.proto.admin.v1.ReadRepair;
import dev.quorate.proto.admin.v1.RepairServiceGrpc;
import dev.quorate.proto.admin.v1.StartRepairResponse;
import dev.quorate.proto.admin.v1.UpdateBucketResponse;
import dev.quorate.proto.admin.v1.UpdateUserResponse;
import dev.quorate.proto.admin.v1.User;
import dev.quorate.proto.admin.v1.UserServiceGrpc;
import dev.quorate.proto.kv.v1.DeleteResponse;
import dev.quorate.proto.kv.v1.GetResponse;
import dev.quorate.proto.kv.v1.GetTopologyResponse;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.proto.kv.v1.Limits;
import dev.quorate.proto.kv.v1.Mode;
import dev.quorate.proto.kv.v1.MultiGetResponse;
import dev.quorate.proto.kv.v1.MultiWriteRequest;
import dev.quorate.proto.kv.v1.MultiWriteResponse;
import dev.quorate.proto.kv.v1.PipelineRequest;
import dev.quorate.proto.kv.v1.PipelineRequest.Operation;
import dev.quorate.proto.kv.v1.PipelineResponse;
import dev.quorate.proto.kv.v1.PipelineResponse.Outcome;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.proto.kv.v1.PutResponse;
import dev.quorate.proto.kv.v1.QueryRequest;
import dev.quorate.proto.kv.v1.QueryResponse;
import dev.quorate.proto.kv.v1.ReadOptions;
import dev.quorate.proto.kv.v1.Report;
import dev.quorate.proto.kv.v1.ScanRequest;
import dev.quorate.proto.kv.v1.ScanResponse;
import dev.quorate.proto.kv.v1.Sibling;
import dev.quorate.proto.kv.v1.Topology;
import dev.quorate.proto.kv.v1.TopologyServiceGrpc;
import dev.quorate.proto.kv.v1.UpdateSetResponse;
import dev.quorate.proto.kv.v1.WriteOptions;
import io.grpc.Server;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/** A cluster of one node on a real socket, with buckets, keys that expire and scans. A context lists the versions that it covers. */
final class FakeBuckets implements AutoCloseable {
    private static final BucketSettings DEFAULTS = BucketSettings.newBuilder()
            .setR(2)
            .setW(2)
            .setReadMode(Mode.MODE_STRICT)
            .setWriteMode(Mode.MODE_SLOPPY)
            .setBlindWrites(BlindWrites.BLIND_WRITES_OVERWRITE_SEEN)
            .setReadRepair(ReadRepair.READ_REPAIR_ASYNC)
            .build();

    /** Gets, puts, deletes, scans and changes of buckets. */
    final List<Message> requests = new CopyOnWriteArrayList<>();

    final Map<String, Bucket> buckets = new ConcurrentSkipListMap<>();
    final FakeIndexes indexes = new FakeIndexes(buckets, requests);
    final FakeFeed feed = new FakeFeed();
    final FakeLocks locks = new FakeLocks(buckets, feed);
    final Map<String, User> users = new ConcurrentSkipListMap<>();
    /** By key: the error of its next put among many. */
    final Map<String, StatusRuntimeException> refusals = new ConcurrentHashMap<>();
    /** Keys whose next put among many is stored, and answered with an unknown outcome. */
    final Set<String> unacknowledged = ConcurrentHashMap.newKeySet();
    /** The next writes of a Pipeline get these errors, whatever their kind and key. */
    final Queue<StatusRuntimeException> writeErrors = new ConcurrentLinkedQueue<>();
    /** Of each write of a Pipeline, also of those that get an error. */
    final List<WriteOptions> writeOptions = new CopyOnWriteArrayList<>();
    /** By key: the error of its reads. */
    final Map<String, StatusRuntimeException> unreadable = new ConcurrentHashMap<>();
    /** The peer n2 in the next answers about repair; the last one stays. */
    final Queue<GetRepairStatusResponse.Peer> comparisons = new ConcurrentLinkedQueue<>();

    /** In the topology; empty for the address at which it listens. */
    volatile String adminAddress = "";

    /** Runs after each put of a Pipeline that has reached the store. */
    volatile Runnable afterPut = () -> {};

    /** Runs before each page of a scan. */
    volatile Runnable beforeScan = () -> {};

    volatile int level = 11;
    volatile int replicas = 3;
    /** How far the cluster's time is ahead of the test's clock. */
    volatile long secondsAhead;
    /** Scans that include this bucket fail. */
    volatile String unavailableBucket = "";

    /** Whether each Pipeline stream ends as that of a node which stops. */
    volatile boolean drains;

    /** Runs when a write of a Pipeline arrives. */
    volatile Runnable beforeWrite = () -> {};

    /** Runs when a write gets one of the {@link #writeErrors}. */
    volatile Runnable onWriteError = () -> {};

    /** The messages of a Pipeline tell this lead over the time 1. */
    volatile long leadMillis;

    volatile int maxRecordBytes = 1 << 20;
    volatile int pageKeys = 2;
    /** Scans and queries that are answered before one fails. */
    volatile int pagesLeft = Integer.MAX_VALUE;

    /** False as for a node of 1.4.0, which lists the keys of a count. */
    volatile boolean counts = true;

    final AtomicInteger putsLeft = new AtomicInteger(Integer.MAX_VALUE);
    /** Whether the administration port refuses this user. */
    volatile boolean denies;

    /** Of the latest read among many. */
    volatile ReadOptions readOptions = ReadOptions.getDefaultInstance();

    volatile Report report = FakeNode.report();
    volatile GetClusterResponse collection = GetClusterResponse.getDefaultInstance();
    volatile ListLinksResponse links = ListLinksResponse.getDefaultInstance();

    /** By "bucket/key", with one char for each byte of the key. */
    private final ConcurrentSkipListMap<String, List<Sibling>> keys = new ConcurrentSkipListMap<>();

    private final AtomicInteger versions = new AtomicInteger();
    private final AtomicInteger ids = new AtomicInteger();
    private final Server server;

    FakeBuckets() throws IOException {
        add("default");
        server = FakeServers.onAnyPort()
                .addService(service(unary(TopologyServiceGrpc.getGetTopologyMethod(), request -> topology())))
                .addService(keyService())
                .addService(bucketService())
                .addService(service(
                        unary(
                                UserServiceGrpc.getListUsersMethod(),
                                request -> ListUsersResponse.newBuilder()
                                        .addAllUsers(users.values())
                                        .build()),
                        unary(UserServiceGrpc.getCreateUserMethod(), request -> {
                            users.put(request.getUser().getName(), request.getUser());
                            return CreateUserResponse.newBuilder()
                                    .setUser(request.getUser())
                                    .build();
                        }),
                        unary(UserServiceGrpc.getUpdateUserMethod(), request -> {
                            requests.add(request);
                            return UpdateUserResponse.newBuilder()
                                    .setUser(users.get(request.getName()))
                                    .build();
                        }),
                        unary(UserServiceGrpc.getPutUserMethod(), request -> {
                            users.put(request.getUser().getName(), request.getUser());
                            return PutUserResponse.newBuilder()
                                    .setUser(request.getUser())
                                    .build();
                        })))
                .addService(service(unary(LinkServiceGrpc.getListLinksMethod(), request -> links)))
                .addService(service(unary(
                        NodeServiceGrpc.getGetNodeStatusMethod(),
                        request -> GetNodeStatusResponse.getDefaultInstance())))
                .addService(service(unary(ClusterServiceGrpc.getGetClusterMethod(), request -> cluster())))
                .addService(service(
                        unary(
                                RepairServiceGrpc.getStartRepairMethod(),
                                request -> StartRepairResponse.getDefaultInstance()),
                        unary(
                                RepairServiceGrpc.getGetRepairStatusMethod(),
                                request -> GetRepairStatusResponse.newBuilder()
                                        .addPeers(comparisons.size() > 1 ? comparisons.remove() : comparisons.element())
                                        .build())))
                .addService(service(unary(
                        InspectServiceGrpc.getInspectKeyMethod(),
                        request -> InspectKeyResponse.newBuilder()
                                .addReplicas(InspectKeyResponse.Replica.newBuilder()
                                        .setNode("n1")
                                        .addAllSiblings(siblings(request.getBucket(), request.getKey())))
                                .build())))
                .build()
                .start();
    }

    String endpoint() {
        return "127.0.0.1:" + server.getPort();
    }

    void deleteAllKeys() {
        keys.clear();
    }

    void add(String bucket) {
        create(Bucket.newBuilder().setName(bucket).build());
    }

    /** Adds a sibling. */
    void store(String bucket, ByteString key, Sibling sibling) {
        List<Sibling> all = new ArrayList<>(siblings(bucket, key));
        all.add(sibling.toBuilder()
                .setVersionId("v" + versions.incrementAndGet())
                .build());
        keys.put(place(bucket, key), all);
    }

    void store(String bucket, String key, String value) {
        store(bucket, ByteString.copyFromUtf8(key), FakeNode.sibling(value, ""));
    }

    void store(String bucket, String key, String value, Instant expiry) {
        store(
                bucket,
                ByteString.copyFromUtf8(key),
                FakeNode.sibling(value, "").toBuilder()
                        .setExpireTime(Timestamp.newBuilder().setSeconds(expiry.getEpochSecond()))
                        .build());
    }

    List<Sibling> siblings(String bucket, ByteString key) {
        return keys.getOrDefault(place(bucket, key), List.of());
    }

    List<String> values(String bucket, String key) {
        return siblings(bucket, ByteString.copyFromUtf8(key)).stream()
                .map(sibling -> sibling.getValue().toStringUtf8())
                .toList();
    }

    <T extends Message> List<T> received(Class<T> type) {
        return requests.stream().filter(type::isInstance).map(type::cast).toList();
    }

    @Override
    public void close() {
        server.shutdownNow();
    }

    private static String place(String bucket, ByteString key) {
        return bucket + "/" + key.toString(StandardCharsets.ISO_8859_1);
    }

    private GetTopologyResponse topology() {
        Topology.Builder topology =
                Topology.newBuilder().setClusterId(endpoint()).setLevel(level).setRowWidth(replicas);
        topology.addNodesBuilder()
                .setId("n1")
                .setAdminAddress(adminAddress.isEmpty() ? endpoint() : adminAddress)
                .setReachable(true);
        buckets.forEach((name, bucket) -> topology.addBucketsBuilder()
                .setName(name)
                .setId(bucket.getId())
                .setSeparator(bucket.getSeparator())
                .setType(bucket.getType())
                .setFirstVersion(bucket.getFirstVersion())
                .setExpiresByDefault(bucket.getSettings().getExpireAfter().getSeconds() > 0));
        return GetTopologyResponse.newBuilder()
                .setTopology(topology)
                .setTime(Timestamps.fromMillis(System.currentTimeMillis() + 1000 * secondsAhead))
                .setLimits(Limits.newBuilder().setMaxRecordBytes(maxRecordBytes))
                .build();
    }

    private GetClusterResponse cluster() {
        GetClusterResponse.Builder cluster =
                collection.toBuilder().setNode("n1").setLevel(level).setReplicas(replicas);
        cluster.addMembersBuilder().setId("n1").setReachable(true).setAdminAddress(endpoint());
        return cluster.build();
    }

    private Bucket create(Bucket wanted) {
        Bucket bucket = wanted.toBuilder()
                .setId(wanted.getId() == 0 ? ids.incrementAndGet() : wanted.getId())
                .setN(wanted.getN() == 0 ? replicas : wanted.getN())
                .clearIndexes()
                .addAllIndexes(indexes.ofNewBucket(wanted))
                .setCompressed(!wanted.getDictionary().isEmpty())
                .setSettings(DEFAULTS.toBuilder().mergeFrom(wanted.getSettings()))
                .build();
        buckets.put(bucket.getName(), bucket);
        return bucket;
    }

    private ServerServiceDefinition bucketService() {
        return service(
                unary(BucketServiceGrpc.getListBucketsMethod(), request -> {
                    if (denies) {
                        throw FakeNode.refusal(Status.Code.PERMISSION_DENIED, "RIGHT_MISSING", "backup is no admin");
                    }
                    indexes.build();
                    return ListBucketsResponse.newBuilder()
                            .addAllBuckets(buckets.values())
                            .build();
                }),
                unary(BucketServiceGrpc.getCreateBucketMethod(), request -> {
                    requests.add(request);
                    return CreateBucketResponse.newBuilder()
                            .setBucket(create(request.getBucket()))
                            .build();
                }),
                unary(BucketServiceGrpc.getUpdateBucketMethod(), request -> {
                    requests.add(request);
                    Bucket.Builder merged =
                            buckets.get(request.getName()).toBuilder().mergeSettings(request.getSettings());
                    if (request.getSettings().hasExpireAfter()) {
                        merged.getSettingsBuilder()
                                .setExpireAfter(request.getSettings().getExpireAfter());
                    }
                    Bucket changed = merged.build();
                    buckets.put(request.getName(), changed);
                    return UpdateBucketResponse.newBuilder().setBucket(changed).build();
                }),
                unary(BucketServiceGrpc.getCreateIndexMethod(), indexes::create),
                unary(BucketServiceGrpc.getRebuildIndexMethod(), indexes::rebuild),
                unary(BucketServiceGrpc.getDropIndexMethod(), indexes::drop),
                unary(BucketServiceGrpc.getDropBucketMethod(), request -> {
                    requests.add(request);
                    buckets.remove(request.getName());
                    return DropBucketResponse.getDefaultInstance();
                }));
    }

    private ServerServiceDefinition keyService() {
        return service(
                unary(KvServiceGrpc.getGetMethod(), request -> {
                    requests.add(request);
                    return get(request.getBucket(), request.getKey());
                }),
                unary(KvServiceGrpc.getPutMethod(), this::put),
                unary(KvServiceGrpc.getDeleteMethod(), request -> {
                    requests.add(request);
                    return DeleteResponse.newBuilder().setReport(report).build();
                }),
                unary(KvServiceGrpc.getScanMethod(), this::scan),
                unary(KvServiceGrpc.getQueryMethod(), this::query),
                unary(KvServiceGrpc.getQueryIndexMethod(), indexes::query),
                unary(KvServiceGrpc.getChangesMethod(), feed::page),
                unary(KvServiceGrpc.getPauseTransactionsMethod(), locks::count),
                unary(KvServiceGrpc.getHoldChangesMethod(), locks::hold),
                ServerMethodDefinition.create(
                        KvServiceGrpc.getPipelineMethod(), ServerCalls.asyncBidiStreamingCall(this::pipeline)),
                ServerMethodDefinition.create(
                        KvServiceGrpc.getMultiGetMethod(), ServerCalls.asyncServerStreamingCall((request, answers) -> {
                            for (int i = 0; i < request.getKeysCount(); i++) {
                                answers.onNext(outcome(request.getBucket(), request.getKeys(i))
                                        .setIndex(i)
                                        .build());
                            }
                            answers.onCompleted();
                        })),
                ServerMethodDefinition.create(
                        KvServiceGrpc.getMultiWriteMethod(),
                        ServerCalls.asyncServerStreamingCall((request, answers) -> {
                            for (int i = 0; i < request.getWritesCount(); i++) {
                                answers.onNext(outcome(request.getWrites(i))
                                        .setIndex(i)
                                        .build());
                            }
                            answers.onCompleted();
                        })));
    }

    private StreamObserver<PipelineRequest> pipeline(StreamObserver<PipelineResponse> answers) {
        return new StreamObserver<>() {
            @Override
            public void onNext(PipelineRequest request) {
                request.getOperationsList()
                        .forEach(operation -> answers.onNext(PipelineResponse.newBuilder()
                                .setTimeMillis(1)
                                .setLeadMillis(leadMillis)
                                .addOutcomes(outcome(operation))
                                .build()));
            }

            @Override
            public void onError(Throwable cancelled) {}

            @Override
            public void onCompleted() {
                if (drains) {
                    answers.onError(FakeNode.refusal(Status.Code.UNAVAILABLE, "NODE_DRAINING", "stopping"));
                } else {
                    answers.onCompleted();
                }
            }
        };
    }

    private Outcome.Builder outcome(Operation operation) {
        Outcome.Builder outcome = Outcome.newBuilder().setId(operation.getId());
        if (operation.hasGet()) {
            readOptions = operation.getGet().getOptions();
            MultiGetResponse.Builder read =
                    outcome(operation.getGet().getBucket(), operation.getGet().getKey());
            return read.hasError() ? outcome.setError(read.getError()) : outcome.setGet(read.getResponse());
        }
        writeOptions.add(
                switch (operation.getOpCase()) {
                    case DELETE -> operation.getDelete().getOptions();
                    case UPDATE_SET -> operation.getUpdateSet().getOptions();
                    default -> operation.getPut().getOptions();
                });
        beforeWrite.run();
        StatusRuntimeException error = writeErrors.poll();
        if (error != null) {
            onWriteError.run();
            return outcome.setError(StatusProto.fromThrowable(error));
        }
        if (operation.hasUpdateSet()) {
            return outcome.setUpdateSet(UpdateSetResponse.getDefaultInstance());
        }
        if (operation.hasDelete()) {
            return outcome.setDelete(outcome(MultiWriteRequest.Write.newBuilder()
                            .setDelete(operation.getDelete())
                            .build())
                    .getDelete());
        }
        MultiWriteResponse.Builder put = outcome(operation.getPut());
        afterPut.run();
        return put.hasError() ? outcome.setError(put.getError()) : outcome.setPut(put.getPut());
    }

    private MultiGetResponse.Builder outcome(String bucket, ByteString key) {
        try {
            return MultiGetResponse.newBuilder().setResponse(get(bucket, key));
        } catch (StatusRuntimeException refusal) {
            return MultiGetResponse.newBuilder().setError(StatusProto.fromThrowable(refusal));
        }
    }

    private GetResponse get(String bucket, ByteString key) {
        StatusRuntimeException refusal = unreadable.get(key.toStringUtf8());
        if (refusal != null) {
            throw refusal;
        }
        List<Sibling> siblings = siblings(bucket, key);
        return GetResponse.newBuilder()
                .addAllSiblings(siblings)
                .setContext(ByteString.copyFromUtf8(
                        siblings.stream().map(Sibling::getVersionId).collect(Collectors.joining(",", ",", ","))))
                .setReport(FakeNode.report())
                .build();
    }

    private MultiWriteResponse.Builder outcome(MultiWriteRequest.Write write) {
        if (!write.hasDelete()) {
            return outcome(write.getPut());
        }
        keys.remove(place(write.getDelete().getBucket(), write.getDelete().getKey()));
        return MultiWriteResponse.newBuilder().setDelete(DeleteResponse.getDefaultInstance());
    }

    private MultiWriteResponse.Builder outcome(PutRequest put) {
        StatusRuntimeException refusal = putsLeft.getAndDecrement() <= 0
                ? FakeNode.refusal(Status.Code.UNAVAILABLE, "QUORUM_NOT_MET", "1 of 2 replicas answered")
                : refusals.remove(put.getKey().toStringUtf8());
        if (put.getOptions().getIfAbsent()
                && !siblings(put.getBucket(), put.getKey()).isEmpty()) {
            refusal = FakeNode.refusal(Status.Code.ABORTED, "PRECONDITION_FAILED", "the key has a value");
        }
        if (put.getOptions().getBackfill()
                && !siblings(put.getBucket(), put.getKey()).isEmpty()) {
            refusal = FakeNode.refusal(Status.Code.FAILED_PRECONDITION, "PRECONDITION_FAILED", "the key has a value");
        }
        if (refusal == null && unacknowledged.remove(put.getKey().toStringUtf8())) {
            put(put);
            refusal = FakeNode.refusal(Status.Code.UNAVAILABLE, "QUORUM_NOT_MET", "1 of 2 replicas answered");
        }
        return refusal == null
                ? MultiWriteResponse.newBuilder().setPut(put(put))
                : MultiWriteResponse.newBuilder().setError(StatusProto.fromThrowable(refusal));
    }

    private PutResponse put(PutRequest put) {
        requests.add(put);
        String seen = put.getContext().toStringUtf8();
        keys.put(
                place(put.getBucket(), put.getKey()),
                siblings(put.getBucket(), put.getKey()).stream()
                        .filter(sibling -> !seen.isEmpty() && !seen.contains("," + sibling.getVersionId() + ","))
                        .toList());
        Sibling.Builder sibling = Sibling.newBuilder().setValue(put.getValue());
        if (put.getOptions().hasExpireTime()) {
            sibling.setExpireTime(put.getOptions().getExpireTime());
        } else if (put.getOptions().getKeptExpiry().hasExpireTime()) {
            sibling.setExpireTime(put.getOptions().getKeptExpiry().getExpireTime());
        } else if (put.getOptions().hasExpireAfter()) {
            sibling.getExpireTimeBuilder()
                    .setSeconds(Instant.now().getEpochSecond()
                            + put.getOptions().getExpireAfter().getSeconds());
        }
        store(put.getBucket(), put.getKey(), sibling.build());
        return PutResponse.newBuilder().setReport(report).build();
    }

    /** Applies the bounds after it has cut the page, so that pages may be empty. */
    private QueryResponse query(QueryRequest request) {
        requests.add(request);
        pagesLeft = pagesLeft - 1;
        if (pagesLeft == -1) {
            throw FakeNode.refusal(Status.Code.UNAVAILABLE, "QUORUM_NOT_MET", "1 of 2 replicas answered");
        }
        String bucket = request.getBucket();
        if (bucket.equals("default")) {
            throw FakeNode.refusal(Status.Code.FAILED_PRECONDITION, "WRONG_BUCKET_TYPE", "it has no separator");
        }
        NavigableMap<String, List<Sibling>> ordered = request.getReverse() ? keys.descendingMap() : keys;
        List<String> left = (request.getAfter().isEmpty()
                        ? ordered
                        : ordered.tailMap(place(bucket, request.getAfter()), false))
                .keySet().stream()
                        .filter(place -> place.startsWith(place(bucket, request.getPrefix())))
                        .toList();
        int size = Math.min(left.size(), request.getLimit() == 0 ? pageKeys : Math.min(pageKeys, request.getLimit()));
        QueryResponse.Builder page = QueryResponse.newBuilder();
        for (String place : left.subList(0, size)) {
            ByteString key = ByteString.copyFrom(place.substring(bucket.length() + 1), StandardCharsets.ISO_8859_1);
            if (place.compareTo(place(bucket, request.getStart())) >= 0
                    && (request.getEnd().isEmpty() || place.compareTo(place(bucket, request.getEnd())) < 0)) {
                page.addEntriesBuilder()
                        .setBucket(bucket)
                        .setKey(key)
                        .addAllSiblings(request.getKeysOnly() ? List.of() : siblings(bucket, key));
            }
            page.setResumeAfter(size < left.size() ? key : ByteString.EMPTY);
        }
        if (counts && request.getCountOnly()) {
            page.setCount(page.getEntriesCount()).clearEntries();
        }
        return page.build();
    }

    /** Ranges are sixteenths. */
    private static boolean inRange(ScanRequest request, ByteString key) {
        return request.getFirstHash().isEmpty()
                || (request.getFirstHash().byteAt(0) >> 4 & 15) == (Arrays.hashCode(key.toByteArray()) & 15);
    }

    /** In the order of the keys. Filters after it has cut the page, so that pages may be empty. */
    private ScanResponse scan(ScanRequest request) {
        requests.add(request);
        beforeScan.run();
        Bucket scanned = buckets.get(request.getBucket());
        if (scanned != null && !scanned.getSeparator().isEmpty() && !request.getKnowsGroups()) {
            throw FakeNode.refusal(Status.Code.FAILED_PRECONDITION, "WRONG_BUCKET_TYPE", "upgrade the client");
        }
        pagesLeft = pagesLeft - 1;
        if (pagesLeft == -1
                || (!unavailableBucket.isEmpty()
                        && (request.getAllBuckets() || request.getBucket().equals(unavailableBucket)))) {
            throw FakeNode.refusal(Status.Code.UNAVAILABLE, "QUORUM_NOT_MET", "1 of 2 replicas answered");
        }
        ScanResponse.Builder page = ScanResponse.newBuilder();
        int left = request.getPageSize() == 0 ? pageKeys : Math.min(pageKeys, request.getPageSize());
        for (String place :
                keys.tailMap(request.getPageToken().toStringUtf8(), false).keySet()) {
            String bucket = place.substring(0, place.indexOf('/'));
            ByteString key = ByteString.copyFrom(place.substring(bucket.length() + 1), StandardCharsets.ISO_8859_1);
            if ((request.getAllBuckets() || bucket.equals(request.getBucket()))
                    && key.startsWith(request.getPrefix())
                    && inRange(request, key)) {
                ScanResponse.Entry.Builder entry =
                        page.addEntriesBuilder().setBucket(bucket).setKey(key);
                if (!request.getKeysOnly()) {
                    entry.addAllSiblings(siblings(bucket, key))
                            .setContext(get(bucket, key).getContext());
                }
            }
            if (--left == 0 && !place.equals(keys.lastKey())) {
                return page.setNextPageToken(ByteString.copyFromUtf8(place)).build();
            }
        }
        return page.build();
    }
}
