package dev.quorate.server.grpc.admin;

import dev.quorate.core.NodeCore;
import dev.quorate.core.link.Links;
import dev.quorate.core.replica.Keyspace;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.topology.ChangeOutcome;
import dev.quorate.core.topology.Topology;
import dev.quorate.proto.admin.v1.BucketServiceGrpc;
import dev.quorate.proto.admin.v1.CreateBucketRequest;
import dev.quorate.proto.admin.v1.CreateBucketResponse;
import dev.quorate.proto.admin.v1.DropBucketRequest;
import dev.quorate.proto.admin.v1.DropBucketResponse;
import dev.quorate.proto.admin.v1.ListBucketsRequest;
import dev.quorate.proto.admin.v1.ListBucketsResponse;
import dev.quorate.proto.admin.v1.UpdateBucketRequest;
import dev.quorate.proto.admin.v1.UpdateBucketResponse;
import dev.quorate.server.grpc.Answers;
import dev.quorate.server.grpc.kv.KvCodec;
import io.grpc.stub.StreamObserver;
import java.util.function.Consumer;

/** Creates, changes, drops and lists buckets. Runs on the event loop. */
public final class BucketGrpcService extends BucketServiceGrpc.BucketServiceImplBase {
    private final Topology topology;
    private final Keyspace keyspace;
    private final Links links;

    public BucketGrpcService(NodeCore core) {
        this.topology = core.whole().topology();
        this.keyspace = core.shard().replica().keyspace();
        this.links = core.shard().links();
    }

    @Override
    public void createBucket(CreateBucketRequest request, StreamObserver<CreateBucketResponse> observer) {
        Bucket bucket;
        try {
            bucket = BucketCodec.created(
                    request.getBucket(), topology.state().table().width());
        } catch (IllegalArgumentException invalid) {
            Answers.invalid(observer, "bucket", invalid.getMessage());
            return;
        }
        Consumer<ChangeOutcome> done = Answers.onceCommitted(
                observer,
                ring -> CreateBucketResponse.newBuilder()
                        .setBucket(present(bucket.name()))
                        .build());
        if (request.getBucket().getId() == 0) {
            topology.createBucket(bucket, catalog -> links.freeIdFor(bucket, catalog), Answers.patience(), done);
        } else {
            topology.createBucket(bucket, true, Answers.patience(), done);
        }
    }

    @Override
    public void updateBucket(UpdateBucketRequest request, StreamObserver<UpdateBucketResponse> observer) {
        String name = KvCodec.bucketName(request.getName());
        topology.updateBucket(
                name,
                bucket -> BucketCodec.changed(bucket, request.getSettings()),
                Answers.patience(),
                Answers.onceCommitted(
                        observer,
                        ring -> UpdateBucketResponse.newBuilder()
                                .setBucket(present(name))
                                .build()));
    }

    /** Empty if a later change has dropped it already. */
    private dev.quorate.proto.admin.v1.Bucket present(String name) {
        Bucket bucket = keyspace.bucket(name);
        return bucket == null ? dev.quorate.proto.admin.v1.Bucket.getDefaultInstance() : BucketCodec.message(bucket);
    }

    @Override
    public void dropBucket(DropBucketRequest request, StreamObserver<DropBucketResponse> observer) {
        String name = KvCodec.bucketName(request.getName());
        Bucket known = keyspace.bucket(name);
        int id = request.getId() != 0 || known == null ? request.getId() : known.id();
        topology.dropBucket(
                name,
                id,
                Answers.patience(),
                Answers.onceCommitted(observer, ring -> DropBucketResponse.getDefaultInstance()));
    }

    @Override
    public void listBuckets(ListBucketsRequest request, StreamObserver<ListBucketsResponse> observer) {
        Answers.send(
                observer,
                ListBucketsResponse.newBuilder()
                        .addAllBuckets(keyspace.buckets().stream()
                                .map(request.getWithDictionaries() ? BucketCodec::withDictionary : BucketCodec::message)
                                .toList())
                        .build());
    }
}
