package dev.quorate.server.grpc.calls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import dev.quorate.core.runtime.Capacity;
import dev.quorate.core.runtime.ManualTime;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.GetResponse;
import dev.quorate.proto.kv.v1.GetTopologyRequest;
import dev.quorate.proto.kv.v1.GetTopologyResponse;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.proto.kv.v1.MultiGetRequest;
import dev.quorate.proto.kv.v1.MultiGetResponse;
import dev.quorate.proto.kv.v1.MultiWriteRequest;
import dev.quorate.proto.kv.v1.PipelineRequest;
import dev.quorate.proto.kv.v1.PipelineResponse;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.proto.kv.v1.TopologyServiceGrpc;
import dev.quorate.server.metrics.LoopMetrics;
import dev.quorate.server.system.SocketBuffers;
import dev.quorate.testing.Patience;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerInterceptors;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.protobuf.StatusProto;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.grpc.testing.StreamRecorder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What clients hear of a node that has no time or memory for them. */
@SuppressWarnings("deprecation") // gRPC has no replacement for StreamRecorder.
class AdmissionTest {
    private static final int CAPACITY_BYTES = 16 << 20;
    private static final ByteString SLOW = ByteString.copyFromUtf8("slow");

    private final List<Deadline> begun = new ArrayList<>();
    private final List<CallContext> calls = new ArrayList<>();
    private final LoopMetrics metrics = new LoopMetrics();
    private final ManualTime time = new ManualTime();
    private final Capacity capacity = new Capacity(10, CAPACITY_BYTES, metrics);
    private Duration timeLeft;
    private Server server;
    private ManagedChannel channel;
    private ClientConnection slow;

    @BeforeEach
    void start() throws Exception {
        Admission admission = new Admission(
                capacity,
                new ClientConnections(
                        capacity,
                        TestCalls.turns(time, time, capacity, metrics),
                        new SocketBuffers(none -> {}),
                        time,
                        metrics),
                metrics);
        String name = InProcessServerBuilder.generateName();
        server = InProcessServerBuilder.forName(name)
                .directExecutor()
                .intercept(TestCalls.asAdmin())
                .addService(ServerInterceptors.intercept(
                        ServerInterceptors.intercept(new Always(), new ExpectedCluster("this", "n1")), admission))
                .addService(ServerInterceptors.intercept(new Ring(), admission))
                .addService(ServerInterceptors.intercept(new HealthStatusManager().getHealthService(), admission))
                .build()
                .start();
        channel = InProcessChannelBuilder.forName(name).directExecutor().build();
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        server.shutdownNow();
    }

    @Test
    void aRefusedCallSaysWhyAndWhenToTryAgain() {
        KvServiceGrpc.KvServiceBlockingStub kv = KvServiceGrpc.newBlockingStub(channel);
        assertThat(kv.get(GetRequest.getDefaultInstance())).isNotNull();
        askForTooMuch();

        StatusRuntimeException refused =
                catchThrowableOfType(StatusRuntimeException.class, () -> kv.get(GetRequest.getDefaultInstance()));
        assertThat(refused.getStatus().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        assertThat(detail(refused, ErrorInfo.class).getReason()).isEqualTo("OVERLOADED");
        assertThat(detail(refused, RetryInfo.class).getRetryDelay().getNanos()).isPositive();
        assertThatThrownBy(
                        () -> kv.multiGet(MultiGetRequest.getDefaultInstance()).hasNext())
                .isInstanceOf(StatusRuntimeException.class)
                .hasMessageContaining("RESOURCE_EXHAUSTED");
    }

    @Test
    void onlyAWriteThatIsRefusedUnreadForbidsGrpcToRepeatIt() {
        KvServiceGrpc.KvServiceBlockingStub kv = KvServiceGrpc.newBlockingStub(channel);
        askForTooMuch();

        assertThat(pushbackOf(() -> kv.put(PutRequest.getDefaultInstance()))).isEqualTo("-1");
        assertThat(pushbackOf(() ->
                        kv.multiWrite(MultiWriteRequest.getDefaultInstance()).next()))
                .isEqualTo("-1");
        assertThat(pushbackOf(() -> kv.get(GetRequest.getDefaultInstance()))).isNull();
    }

    private static String pushbackOf(Runnable call) {
        return catchThrowableOfType(StatusRuntimeException.class, call::run)
                .getTrailers()
                .get(RetryPushback.TRAILER);
    }

    @Test
    void aCallRefusedAtItsHeadersDoesNotCountAsAnOpenStream() {
        getSlowly(60);
        int before = slow.allowedCalls();
        askForTooMuch();

        for (int i = 0; i < 10; i++) {
            leaveAnswerOf(1);
        }

        assertThat(metrics.value("admission_refused_total")).isEqualTo(10);
        assertThat(slow.allowedCalls()).isEqualTo(before);
    }

    @Test
    void aCallThatHasWaitedForHalfOfItsTimeoutIsRefused() {
        holdBackCalls();
        StreamRecorder<GetResponse> answer = StreamRecorder.create();
        KvServiceGrpc.newStub(channel).get(GetRequest.getDefaultInstance(), answer);
        time.pass(Duration.ofMillis(990));
        assertThat(answer.getError()).isNull();

        time.pass(Duration.ofMillis(50));
        StatusRuntimeException refused = (StatusRuntimeException) answer.getError();
        assertThat(refused).hasMessageContaining("more requests arrive than the node has time for");
        assertThat(detail(refused, ErrorInfo.class).getReason()).isEqualTo("OVERLOADED");
        assertThat(metrics.value("admission_waiting_calls")).isZero();
        assertThat(metrics.value("admission_arriving_bytes")).isZero();
    }

    @Test
    void theWaitOfACallIsTakenOffTheDefaultTimeout() {
        holdBackCalls();
        KvServiceGrpc.newStub(channel).get(GetRequest.getDefaultInstance(), StreamRecorder.create());
        time.pass(Duration.ofMillis(300));
        slow.ended(false);

        assertThat(timeLeft).isEqualTo(Duration.ofMillis(1700));
    }

    @Test
    void streamsAndHealthDoNotWait() throws Exception {
        holdBackCalls();

        StreamRecorder<PipelineResponse> outcomes = StreamRecorder.create();
        StreamObserver<PipelineRequest> requests =
                KvServiceGrpc.newStub(channel).pipeline(outcomes);
        requests.onCompleted();
        assertThat(outcomes.awaitCompletion((int) Patience.LIMIT.toSeconds(), TimeUnit.SECONDS))
                .isTrue();
        assertThat(outcomes.getError()).isNull();
        assertThat(HealthGrpc.newBlockingStub(channel).check(HealthCheckRequest.getDefaultInstance()))
                .isNotNull();
    }

    @Test
    void aCallForAnotherClusterIsRefusedOnce() {
        holdBackCalls();
        Metadata headers = new Metadata();
        headers.put(ExpectedCluster.HEADER, "another");
        KvServiceGrpc.KvServiceBlockingStub kv = KvServiceGrpc.newBlockingStub(channel)
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));

        StatusRuntimeException refused =
                catchThrowableOfType(StatusRuntimeException.class, () -> kv.get(GetRequest.getDefaultInstance()));
        assertThat(refused.getStatus().getCode()).isEqualTo(Status.Code.FAILED_PRECONDITION);
        time.pass(Duration.ofMinutes(1));
        assertThat(metrics.value("admission_refused_total")).isZero();
    }

    /** Clients ask for it above all when a node is busy, and take it for dead without an answer. */
    @Test
    void onlyAClientWithManyUnreadAnswersIsRefusedTheRing() {
        TopologyServiceGrpc.TopologyServiceBlockingStub ring = TopologyServiceGrpc.newBlockingStub(channel);
        leaveAnswerOf(100 << 10);
        capacity.hold(CAPACITY_BYTES);
        assertThat(ring.getTopology(GetTopologyRequest.getDefaultInstance())).isNotNull();

        capacity.hold(-CAPACITY_BYTES);
        leaveAnswerOf(200 << 10);
        assertThat(ring.getTopology(GetTopologyRequest.getDefaultInstance())).isNotNull();
        capacity.hold(CAPACITY_BYTES);
        assertThatThrownBy(() -> ring.getTopology(GetTopologyRequest.getDefaultInstance()))
                .isInstanceOf(StatusRuntimeException.class)
                .hasMessageContaining("RESOURCE_EXHAUSTED");
    }

    /** HTTP/2 lets a client begin another call as soon as it has cancelled one, while the node still reads for that one. */
    @Test
    void callsOfAClientThatCancelsManyWaitForTheOperationsUnderWay() {
        holdBackCalls();
        int enough = begun.size();
        assertThat(enough).isBetween(1, 10);
        getSlowly(20);
        getSlowly(40);
        assertThat(begun).hasSize(enough);
        assertThat(metrics.value("admission_waiting_calls")).isEqualTo(2);

        slow.ended(false);
        assertThat(begun).hasSize(enough + 1);
        assertThat(begun.get(enough).timeRemaining(TimeUnit.SECONDS)).isLessThan(20);
        assertThat(metrics.value("admission_waiting_calls")).isEqualTo(1);
    }

    @Test
    void aCallThatHasWaitedStartsWithItsOwnHeaders() {
        holdBackCalls();
        calls.clear();
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("traceparent", Metadata.ASCII_STRING_MARSHALLER), "first");
        headers.put(Metadata.Key.of("grpc-previous-rpc-attempts", Metadata.ASCII_STRING_MARSHALLER), "1");
        getSlowly(60, headers);
        getSlowly(60);
        assertThat(calls).isEmpty();

        List.copyOf(begun).forEach(underWay -> slow.ended(false));

        assertThat(calls).extracting(CallContext::traceparent).containsExactly("first", null);
        assertThat(calls).extracting(CallContext::repeated).containsExactly(true, false);
        assertThatThrownBy(CallContext::current).hasMessage("no call starts now");
    }

    @Test
    void onlyCallsOfManyOperationsAreStreamed() {
        getSlowly(60);
        leaveAnswerOf(1);
        KvServiceGrpc.newStub(channel).pipeline(StreamRecorder.create());

        assertThat(calls).extracting(CallContext::streamed).containsExactly(false, true, true);
    }

    private ClientCall<GetRequest, GetResponse> getSlowly(int seconds) {
        return getSlowly(seconds, new Metadata());
    }

    private ClientCall<GetRequest, GetResponse> getSlowly(int seconds, Metadata headers) {
        ClientCall<GetRequest, GetResponse> call = channel.newCall(
                KvServiceGrpc.getGetMethod(), CallOptions.DEFAULT.withDeadlineAfter(seconds, TimeUnit.SECONDS));
        call.start(new ClientCall.Listener<>() {}, headers);
        call.sendMessage(GetRequest.newBuilder().setKey(SLOW).build());
        call.halfClose();
        return call;
    }

    /** Asks, and takes nothing. */
    private void leaveAnswerOf(int bytes) {
        ClientCall<MultiGetRequest, MultiGetResponse> call =
                channel.newCall(KvServiceGrpc.getMultiGetMethod(), CallOptions.DEFAULT);
        call.start(new ClientCall.Listener<>() {}, new Metadata());
        call.sendMessage(MultiGetRequest.newBuilder()
                .addKeys(ByteString.copyFrom(new byte[bytes]))
                .build());
        call.halfClose();
    }

    private void askForTooMuch() {
        capacity.hold(CAPACITY_BYTES);
    }

    /** Leaves so many large reads under way that further calls wait. */
    private void holdBackCalls() {
        for (int i = 0; i < 100; i++) {
            getSlowly(60).cancel("given up", null);
        }
    }

    private static <T extends com.google.protobuf.Message> T detail(StatusRuntimeException thrown, Class<T> type) {
        for (Any any : StatusProto.fromThrowable(thrown).getDetailsList()) {
            if (any.is(type)) {
                try {
                    return any.unpack(type);
                } catch (com.google.protobuf.InvalidProtocolBufferException malformed) {
                    throw new AssertionError(malformed);
                }
            }
        }
        throw new AssertionError("no " + type.getSimpleName() + " in " + thrown);
    }

    private final class Always extends KvServiceGrpc.KvServiceImplBase {
        @Override
        public void get(GetRequest request, StreamObserver<GetResponse> observer) {
            calls.add(CallContext.current());
            timeLeft = CallContext.timeLeft();
            if (request.getKey().equals(SLOW)) {
                begun.add(Context.current().getDeadline());
                slow = CallContext.current().connection();
                slow.began(false);
                slow.answered(1 << 20);
                return;
            }
            observer.onNext(GetResponse.getDefaultInstance());
            observer.onCompleted();
        }

        /** Answers with as many bytes as were sent, and has more to say. */
        @Override
        public void multiGet(MultiGetRequest request, StreamObserver<MultiGetResponse> observer) {
            calls.add(CallContext.current());
            observer.onNext(MultiGetResponse.newBuilder()
                    .setResponse(GetResponse.newBuilder().setContext(request.getKeys(0)))
                    .build());
        }

        @Override
        public StreamObserver<PipelineRequest> pipeline(StreamObserver<PipelineResponse> observer) {
            calls.add(CallContext.current());
            observer.onCompleted();
            return StreamRecorder.create();
        }
    }

    private static final class Ring extends TopologyServiceGrpc.TopologyServiceImplBase {
        @Override
        public void getTopology(GetTopologyRequest request, StreamObserver<GetTopologyResponse> observer) {
            observer.onNext(GetTopologyResponse.getDefaultInstance());
            observer.onCompleted();
        }
    }
}
