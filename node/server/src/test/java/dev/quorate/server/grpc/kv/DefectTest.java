package dev.quorate.server.grpc.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.rpc.Status;
import dev.quorate.core.ManualStorage;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientGet;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Result;
import dev.quorate.core.runtime.Capacity;
import dev.quorate.core.runtime.ClientQueue;
import dev.quorate.core.runtime.ClientTurns;
import dev.quorate.core.runtime.Clock;
import dev.quorate.core.storage.Storage;
import dev.quorate.proto.kv.v1.PipelineRequest;
import dev.quorate.proto.kv.v1.PipelineResponse;
import dev.quorate.server.grpc.Defects;
import dev.quorate.server.grpc.ServerContext;
import dev.quorate.server.grpc.StatusMapping;
import dev.quorate.server.grpc.TestContext;
import dev.quorate.server.grpc.calls.CallContext;
import dev.quorate.server.grpc.calls.TestCalls;
import dev.quorate.server.metrics.LoopMetrics;
import dev.quorate.server.system.NettyEventLoop;
import dev.quorate.testing.Patience;
import io.grpc.StatusRuntimeException;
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
            TestContext.of(loop, new StillClock(), new Capacity(1, 1 << 20, metrics), metrics);
    private final ClientTurns turns = TestCalls.turns(new StillClock(), loop, context.capacity(), metrics);
    private final CallContext call = TestCalls.stream(context.capacity(), turns);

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

    /** A message of many operations is begun in batches, each a task of the loop. */
    @Test
    void aLaterExceptionOfOneStreamEndsOnlyThatOne() throws Exception {
        PipelineRequest.Builder request = PipelineRequest.newBuilder();
        for (int id = 0; id < 100; id++) {
            request.addOperations(PipelineRequest.Operation.newBuilder().setId(id));
        }
        FailsLater client = new FailsLater();
        PipelineStream stream = new PipelineStream(
                client, call, operations(new ManualStorage()), context, 1000, () -> 1, client.ended::complete);
        long waiting = loop.ask(Patience.LIMIT, () -> {
            stream.open(PipelineResponse.Greeting.getDefaultInstance());
            stream.onNext(StreamClient.sent(request.build()));
            return metrics.value("admission_arriving_bytes");
        });
        assertThat(waiting)
                .as("what is left of the message counts")
                .isEqualTo(request.build().getSerializedSize() + 100 * ClientQueue.OPERATION_BYTES);
        assertThat(client.ended.get(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS))
                .isSameAs(stream);
        assertThat(metrics.value("admission_arriving_bytes")).isZero();
        // NODE_DRAINING would tell the client that none of its open operations was applied.
        assertThat(StatusMapping.reasonOf(
                        (StatusRuntimeException) client.error.get(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS)))
                .isEqualTo("INTERNAL");
        assertThat(ofTheNode).isEmpty();
    }

    @Test
    void aStreamWhoseMessageTakesLongLetsTheLoopDoOtherWork() throws Exception {
        Clock slow = new StillClock() {
            private long nanos;

            @Override
            public long nanos() {
                nanos += 10_000_000;
                return nanos;
            }
        };
        CallContext busy = TestCalls.stream(
                context.capacity(), TestCalls.turns(slow, loop, context.capacity(), new LoopMetrics()));
        FailsLater client = new FailsLater();
        PipelineStream stream = new PipelineStream(
                client, busy, operations(new ManualStorage()), context, 1000, () -> 1, client.ended::complete);
        CompletableFuture<Integer> messagesAtNextPass = new CompletableFuture<>();

        loop.execute(() -> {
            loop.after(Duration.ZERO, () -> messagesAtNextPass.complete(client.messages));
            stream.onNext(StreamClient.sent(PipelineRequest.newBuilder()
                    .addAllOperations(Collections.nCopies(32, PipelineRequest.Operation.getDefaultInstance()))
                    .build()));
        });

        assertThat(messagesAtNextPass.get(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS))
                .isEqualTo(1);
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

    private ClientOperations operations(Storage storage) {
        return TestOperations.of(context, turns, storage);
    }

    /** The client's end of a stream, which takes the greeting and throws when the second batch has outcomes for it. */
    private static final class FailsLater extends StreamClient {
        private final CompletableFuture<PipelineStream> ended = new CompletableFuture<>();
        private final CompletableFuture<Throwable> error = new CompletableFuture<>();
        private int messages;

        @Override
        void onMessage(PipelineResponse message) {
            if (++messages == 3) {
                throw new IllegalStateException("planted");
            }
        }

        @Override
        public void onError(Throwable thrown) {
            error.complete(thrown);
        }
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

    /** No turn ends, however slow the machine is. */
    private static class StillClock implements Clock {
        @Override
        public long nanos() {
            return 0;
        }

        @Override
        public long wallMillis() {
            return 0;
        }
    }
}
