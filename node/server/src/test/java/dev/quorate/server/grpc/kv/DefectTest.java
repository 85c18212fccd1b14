package dev.quorate.server.grpc.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.rpc.Status;
import dev.quorate.core.ManualStorage;
import dev.quorate.core.NodeCore;
import dev.quorate.core.SingleNode;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientGet;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Result;
import dev.quorate.core.replica.SafetyRules;
import dev.quorate.core.runtime.Capacity;
import dev.quorate.core.runtime.Clock;
import dev.quorate.core.runtime.EventLoop;
import dev.quorate.core.runtime.LoadShedder;
import dev.quorate.core.storage.Storage;
import dev.quorate.proto.kv.v1.PipelineRequest;
import dev.quorate.proto.kv.v1.PipelineResponse;
import dev.quorate.server.grpc.Defects;
import dev.quorate.server.grpc.ServerContext;
import dev.quorate.server.grpc.StatusMapping;
import dev.quorate.server.grpc.TestContext;
import dev.quorate.server.grpc.calls.Admission;
import dev.quorate.server.grpc.calls.CallContext;
import dev.quorate.server.grpc.calls.ClientConnections;
import dev.quorate.server.grpc.calls.TestCalls;
import dev.quorate.server.grpc.monitoring.HotKeys;
import dev.quorate.server.grpc.monitoring.SlowRequests;
import dev.quorate.server.metrics.LoopMetrics;
import dev.quorate.server.system.NettyEventLoop;
import dev.quorate.server.system.SystemClock;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a client hears of a defect: an id, and nothing of what went wrong. */
class DefectTest {
    private final LoopMetrics metrics = new LoopMetrics();
    private final List<Status> heard = new ArrayList<>();
    private final List<Throwable> ofTheNode = new CopyOnWriteArrayList<>();
    private final NettyEventLoop loop = new NettyEventLoop("test", ofTheNode::add);
    private final ServerContext context =
            TestContext.of(loop, new SystemClock(), new Capacity(1, 1 << 20, metrics), metrics);
    private final CallContext call = TestCalls.stream(context.capacity());

    @AfterEach
    void stop() throws Exception {
        loop.stop();
    }

    @Test
    void anExceptionOfOneStreamEndsOnlyThatOne() {
        List<String> ended = new ArrayList<>();
        Defects defects = new Defects("n1", () -> 0x4f, metrics);
        defects.confine(
                "answers",
                () -> {
                    throw new IllegalStateException("planted");
                },
                () -> {
                    ended.add("stream");
                    throw new IllegalStateException("closed already");
                });
        assertThat(ended).containsExactly("stream");
        assertThat(metrics.value("defects_total")).isEqualTo(1);
    }

    /** A message of many operations is begun in turns, each a task of the loop. */
    @Test
    void aLaterExceptionOfOneStreamEndsOnlyThatOne() throws Exception {
        PipelineRequest.Builder request = PipelineRequest.newBuilder();
        for (int id = 0; id < 100; id++) {
            request.addOperations(PipelineRequest.Operation.newBuilder().setId(id));
        }
        FailsLater client = new FailsLater();
        PipelineStream stream = new PipelineStream(
                client, call, operations(new ManualStorage()), context, 1000, () -> 1, client.ended::complete);
        long waiting = loop.ask(Duration.ofSeconds(20), () -> {
            stream.open(PipelineResponse.Greeting.getDefaultInstance());
            stream.onNext(request.build());
            return metrics.value("admission_arriving_bytes");
        });
        assertThat(waiting)
                .as("what is left of the message counts")
                .isEqualTo(request.build().getSerializedSize());
        assertThat(client.ended.get(20, TimeUnit.SECONDS)).isSameAs(stream);
        assertThat(metrics.value("admission_arriving_bytes")).isZero();
        // NODE_DRAINING would tell the client that none of its open operations was applied.
        assertThat(StatusMapping.reasonOf((StatusRuntimeException) client.error.get(20, TimeUnit.SECONDS)))
                .isEqualTo("INTERNAL");
        assertThat(ofTheNode).isEmpty();
    }

    @Test
    void aStreamWhoseMessageTakesLongLetsTheLoopDoOtherWork() throws Exception {
        Clock slow = new Clock() {
            private long nanos;

            @Override
            public long nanos() {
                nanos += 1_000_000_000;
                return nanos;
            }

            @Override
            public long wallMillis() {
                return 0;
            }
        };
        ServerContext busy = TestContext.of(loop, slow, context.capacity(), metrics);
        FailsLater client = new FailsLater();
        PipelineStream stream = new PipelineStream(
                client, call, operations(new ManualStorage()), busy, 1000, () -> 1, client.ended::complete);
        CompletableFuture<Integer> messagesAtNextPass = new CompletableFuture<>();

        loop.execute(() -> {
            loop.after(Duration.ZERO, () -> messagesAtNextPass.complete(client.messages));
            stream.onNext(PipelineRequest.newBuilder()
                    .addAllOperations(Collections.nCopies(32, PipelineRequest.Operation.getDefaultInstance()))
                    .build());
        });

        assertThat(messagesAtNextPass.get(20, TimeUnit.SECONDS)).isEqualTo(1);
    }

    @Test
    void theClientGetsAnIdAndTheNodeContinues() {
        ManualStorage storage = new ManualStorage();
        ClientOperations operations = operations(storage);
        storage.breakReads();
        ClientGet get = new ClientGet(
                "default", Bytes.utf8("k"), Consistency.DEFAULT, OptionalInt.empty(), OptionalInt.empty(), null);

        operations.get(call, Result.of(get), null, 10, new Caller());
        operations.get(call, Result.of(get), null, 10, new Caller());

        assertThat(heard).hasSize(2);
        assertThat(heard.get(0).getMessage()).contains("n1-4f-1").doesNotContain("planted");
        assertThat(heard.get(1).getMessage()).contains("n1-4f-2");
        assertThat(metrics.value("defects_total")).isEqualTo(2);
        assertThat(metrics.value("admission_operations"))
                .as("what failed holds no place")
                .isZero();
    }

    /** Of a node that serves. */
    private ClientOperations operations(Storage storage) {
        Here loop = new Here();
        Capacity capacity = context.capacity();
        NodeCore core = new NodeCore(
                SingleNode.CONFIG,
                SingleNode.ports(new SystemClock(), loop, storage, metrics, capacity),
                SafetyRules.production(metrics, Runnable::run));
        assertThat(core.start().toCompletableFuture()).isCompleted();
        ClientConnections connections = new ClientConnections(capacity, loop, metrics);
        Admission admission =
                new Admission(capacity, connections, new LoadShedder(new SystemClock(), loop, metrics), metrics);
        return new ClientOperations(
                context,
                core,
                admission,
                new HotKeys(core.shard()),
                new SlowRequests(core.shard(), Duration.ofHours(1)));
    }

    /** The client's end of a stream, which takes the greeting and throws when the second turn has outcomes for it. */
    private static final class FailsLater extends ServerCallStreamObserver<PipelineResponse> {
        private final CompletableFuture<PipelineStream> ended = new CompletableFuture<>();
        private final CompletableFuture<Throwable> error = new CompletableFuture<>();
        private int messages;

        @Override
        public void onNext(PipelineResponse message) {
            if (++messages == 3) {
                throw new IllegalStateException("planted");
            }
        }

        @Override
        public void onError(Throwable thrown) {
            error.complete(thrown);
        }

        @Override
        public void onCompleted() {}

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public void request(int count) {}

        @Override
        public void disableAutoRequest() {}

        @Override
        public void disableAutoInboundFlowControl() {}

        @Override
        public void setOnReadyHandler(Runnable handler) {}

        @Override
        public void setOnCancelHandler(Runnable handler) {}

        @Override
        public void setCompression(String compression) {}

        @Override
        public void setMessageCompression(boolean enable) {}
    }

    private final class Caller implements ClientOperations.Recipient<ClientAnswer> {
        @Override
        public void answered(ClientAnswer answer) {
            throw new AssertionError("answered " + answer);
        }

        @Override
        public void failed(Status status) {
            heard.add(status);
        }
    }

    private static final class Here implements EventLoop {
        @Override
        public void execute(Runnable task) {
            task.run();
        }

        @Override
        public Timer after(Duration delay, Runnable task) {
            return () -> {};
        }
    }
}
