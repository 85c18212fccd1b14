package dev.quorate.server.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.rpc.ErrorInfo;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.GetResponse;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.proto.kv.v1.PipelineRequest;
import dev.quorate.proto.kv.v1.PipelineResponse;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.proto.kv.v1.Sibling;
import dev.quorate.testing.Patience;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.StreamObserver;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** One node over real sockets and a real disk, for all tests of a class. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class SingleNodeFixture {
    LocalNodes nodes;
    KvServiceGrpc.KvServiceBlockingStub kv;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        String buckets = "buckets:\n"
                + "  - {name: side-by-side, id: 2, blindWrites: sibling}\n"
                + "  - {name: careful, id: 3, blindWrites: reject}\n";
        nodes = LocalNodes.start(folder, 1, buckets);
        kv = nodes.kv(1);
    }

    @AfterAll
    void stop() throws Exception {
        nodes.close();
        assertThat(nodes.fatal).isEmpty();
    }

    /** A raw stream, as a client of any language has it. */
    final class Pipeline implements StreamObserver<PipelineResponse> {
        private final LinkedBlockingQueue<Object> events = new LinkedBlockingQueue<>();
        final Channel channel;
        final StreamObserver<PipelineRequest> requests;

        Pipeline() {
            this(nodes.channel(nodes.node(1).clientAddress()));
        }

        Pipeline(Channel channel) {
            this.channel = channel;
            this.requests = KvServiceGrpc.newStub(channel).pipeline(this);
        }

        PipelineResponse next() throws InterruptedException {
            Object event = events.poll(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS);
            assertThat(event).isInstanceOf(PipelineResponse.class);
            return (PipelineResponse) event;
        }

        boolean completed() throws InterruptedException {
            return "completed".equals(events.poll(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS));
        }

        @Override
        public void onNext(PipelineResponse response) {
            events.add(response);
        }

        @Override
        public void onError(Throwable thrown) {
            events.add(thrown);
        }

        @Override
        public void onCompleted() {
            events.add("completed");
        }
    }

    static ByteString utf8(String text) {
        return ByteString.copyFromUtf8(text);
    }

    static PutRequest.Builder put(String key, String value) {
        return PutRequest.newBuilder().setKey(utf8(key)).setValue(utf8(value));
    }

    static GetRequest get(String key) {
        return GetRequest.newBuilder().setKey(utf8(key)).build();
    }

    static List<String> values(GetResponse response) {
        return response.getSiblingsList().stream()
                .map(Sibling::getValue)
                .map(ByteString::toStringUtf8)
                .toList();
    }

    static StatusRuntimeException refusal(Runnable call) {
        return catchThrowableOfType(StatusRuntimeException.class, call::run);
    }

    static String reason(StatusRuntimeException thrown) {
        return reason(StatusProto.fromThrowable(thrown));
    }

    static String reason(com.google.rpc.Status status) {
        ErrorInfo info = detail(status, ErrorInfo.class);
        assertThat(info.getDomain()).isEqualTo("quorate.dev");
        return info.getReason();
    }

    static <T extends com.google.protobuf.Message> T detail(StatusRuntimeException thrown, Class<T> type) {
        return detail(StatusProto.fromThrowable(thrown), type);
    }

    static <T extends com.google.protobuf.Message> T detail(com.google.rpc.Status status, Class<T> type) {
        for (Any detail : status.getDetailsList()) {
            if (detail.is(type)) {
                try {
                    return detail.unpack(type);
                } catch (com.google.protobuf.InvalidProtocolBufferException unreadable) {
                    throw new AssertionError(unreadable);
                }
            }
        }
        throw new AssertionError("no " + type.getSimpleName() + " in " + status);
    }
}
