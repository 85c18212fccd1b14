package dev.quorate.cli;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import com.google.rpc.ErrorInfo;
import dev.quorate.proto.kv.v1.DeleteRequest;
import dev.quorate.proto.kv.v1.DeleteResponse;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.GetResponse;
import dev.quorate.proto.kv.v1.GetTopologyRequest;
import dev.quorate.proto.kv.v1.GetTopologyResponse;
import dev.quorate.proto.kv.v1.IncrementRequest;
import dev.quorate.proto.kv.v1.IncrementResponse;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.proto.kv.v1.Limits;
import dev.quorate.proto.kv.v1.MultiGetRequest;
import dev.quorate.proto.kv.v1.MultiGetResponse;
import dev.quorate.proto.kv.v1.MultiWriteRequest;
import dev.quorate.proto.kv.v1.MultiWriteResponse;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.proto.kv.v1.PutResponse;
import dev.quorate.proto.kv.v1.Report;
import dev.quorate.proto.kv.v1.Sibling;
import dev.quorate.proto.kv.v1.Topology;
import dev.quorate.proto.kv.v1.TopologyServiceGrpc;
import dev.quorate.proto.kv.v1.UpdateSetRequest;
import dev.quorate.proto.kv.v1.UpdateSetResponse;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.UnaryOperator;

/**
 * A server on a real socket that answers what the test says: what is tested is what kvctl makes of answers and of their
 * absence, connections included.
 */
final class FakeNode implements AutoCloseable {
    final List<GetRequest> gets = Collections.synchronizedList(new ArrayList<>());
    final List<PutRequest> puts = Collections.synchronizedList(new ArrayList<>());
    final List<DeleteRequest> deletes = Collections.synchronizedList(new ArrayList<>());
    volatile GetResponse found = GetResponse.getDefaultInstance();
    /** Of the next single puts. Later ones get {@link #report}. */
    final Queue<Report> putReports = new ConcurrentLinkedQueue<>();

    volatile StatusRuntimeException failure;
    /** Of the latest call for one key. */
    volatile Deadline deadline;
    /** Zero for a server that does not know the service which tells it. */
    volatile int maxRecordBytes = 1 << 20;
    /** Told with the limits. */
    volatile String clusterId = "";

    /** Its level and buckets are told with the limits. */
    volatile Topology topology = Topology.newBuilder().setLevel(11).build();

    final List<MultiWriteRequest> multiWrites = Collections.synchronizedList(new ArrayList<>());
    /** Ends the connection of a multi write after so many outcomes in total. */
    volatile int breaksAfter = Integer.MAX_VALUE;

    private final Server server;

    FakeNode() {
        this(plaintext -> plaintext);
    }

    FakeNode(UnaryOperator<NettyServerBuilder> security) {
        try {
            server = security.apply(FakeServers.onAnyPort())
                    .addService(new Keys())
                    .addService(new Limited())
                    .build()
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    String endpoint() {
        return "127.0.0.1:" + server.getPort();
    }

    static Sibling sibling(String value, String version) {
        return Sibling.newBuilder()
                .setValue(ByteString.copyFromUtf8(value))
                .setVersionId(version)
                .setUpdateTime(Timestamp.newBuilder().setSeconds(1_700_000_000).setNanos(123_456_789))
                .build();
    }

    static Report report() {
        return Report.newBuilder()
                .setCoordinator("n1")
                .setAcknowledgements(2)
                .setPrimaries(2)
                .setStrict(true)
                .setRequired(2)
                .addNodes("n1")
                .addNodes("n3")
                .build();
    }

    static StatusRuntimeException refusal(Status.Code code, String reason, String message) {
        return StatusProto.toStatusRuntimeException(com.google.rpc.Status.newBuilder()
                .setCode(code.value())
                .setMessage(message)
                .addDetails(Any.pack(ErrorInfo.newBuilder()
                        .setDomain("quorate.dev")
                        .setReason(reason)
                        .build()))
                .build());
    }

    @Override
    public void close() {
        server.shutdownNow();
    }

    private final class Limited extends TopologyServiceGrpc.TopologyServiceImplBase {
        @Override
        public void getTopology(GetTopologyRequest request, StreamObserver<GetTopologyResponse> answer) {
            answer.onNext(GetTopologyResponse.newBuilder()
                    .setTopology(topology.toBuilder().setClusterId(clusterId))
                    .setLimits(Limits.newBuilder().setMaxRecordBytes(maxRecordBytes))
                    .build());
            answer.onCompleted();
        }
    }

    private final class Keys extends KvServiceGrpc.KvServiceImplBase {
        @Override
        public void get(GetRequest request, StreamObserver<GetResponse> answer) {
            gets.add(request);
            reply(answer, found);
        }

        @Override
        public void put(PutRequest request, StreamObserver<PutResponse> answer) {
            puts.add(request);
            reply(
                    answer,
                    PutResponse.newBuilder()
                            .setContext(ByteString.copyFromUtf8("after"))
                            .setReport(Objects.requireNonNullElse(putReports.poll(), report()))
                            .build());
        }

        @Override
        public void delete(DeleteRequest request, StreamObserver<DeleteResponse> answer) {
            deletes.add(request);
            reply(answer, DeleteResponse.newBuilder().setReport(report()).build());
        }

        @Override
        public void increment(IncrementRequest request, StreamObserver<IncrementResponse> answer) {
            reply(answer, IncrementResponse.getDefaultInstance());
        }

        @Override
        public void updateSet(UpdateSetRequest request, StreamObserver<UpdateSetResponse> answer) {
            reply(answer, UpdateSetResponse.getDefaultInstance());
        }

        @Override
        public void multiGet(MultiGetRequest request, StreamObserver<MultiGetResponse> answer) {
            // The last key first, as replicas may answer; a key named "broken" fails alone.
            for (int i = request.getKeysCount() - 1; i >= 0; i--) {
                MultiGetResponse.Builder outcome = MultiGetResponse.newBuilder().setIndex(i);
                if (request.getKeys(i).toStringUtf8().equals("broken")) {
                    outcome.setError(StatusProto.fromThrowable(
                            refusal(Status.Code.UNAVAILABLE, "QUORUM_NOT_MET", "1 of 2 replicas answered")));
                } else {
                    outcome.setResponse(found);
                }
                answer.onNext(outcome.build());
            }
            answer.onCompleted();
        }

        @Override
        public void multiWrite(MultiWriteRequest request, StreamObserver<MultiWriteResponse> answer) {
            multiWrites.add(request);
            if (failure != null) {
                answer.onError(failure);
                return;
            }
            for (int i = 0; i < request.getWritesCount(); i++) {
                if (breaksAfter == 0) {
                    answer.onError(Status.UNAVAILABLE.withDescription("gone").asRuntimeException());
                    return;
                }
                breaksAfter = breaksAfter - 1;
                MultiWriteResponse.Builder outcome =
                        MultiWriteResponse.newBuilder().setIndex(i);
                if (request.getWrites(i).getPut().getKey().toStringUtf8().equals("broken")) {
                    outcome.setError(StatusProto.fromThrowable(
                            refusal(Status.Code.UNAVAILABLE, "QUORUM_NOT_MET", "1 of 2 replicas answered")));
                } else {
                    outcome.setPut(PutResponse.newBuilder().setReport(report()));
                }
                answer.onNext(outcome.build());
            }
            answer.onCompleted();
        }

        private <T> void reply(StreamObserver<T> answer, T response) {
            deadline = Context.current().getDeadline();
            if (failure != null) {
                answer.onError(failure);
                return;
            }
            answer.onNext(response);
            answer.onCompleted();
        }
    }
}
