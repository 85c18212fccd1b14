package dev.quorate.server.grpc.calls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.GetResponse;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.proto.kv.v1.PipelineRequest;
import dev.quorate.proto.kv.v1.PipelineResponse;
import dev.quorate.server.grpc.StatusMapping;
import dev.quorate.server.grpc.kv.KvGrpcService;
import dev.quorate.testing.Patience;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

/** Requests of a client that does not speak protobuf, or not this one. */
@Isolated("it counts the lines of a logger")
class UnreadableRequestsTest {
    /** Says that a field of 127 bytes follows, and ends. */
    private static final byte[] GARBAGE = {0x0a, 0x7f, 1, 2, 3};

    private static final MethodDescriptor.Marshaller<byte[]> RAW = new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(byte[] value) {
            return new ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
            return new byte[0];
        }
    };

    private final LinkedBlockingQueue<String> served = new LinkedBlockingQueue<>();
    private Server server;
    private ManagedChannel channel;

    @BeforeEach
    void start() throws Exception {
        KvServiceGrpc.KvServiceImplBase service = new KvServiceGrpc.KvServiceImplBase() {
            @Override
            public void get(GetRequest request, StreamObserver<GetResponse> observer) {
                served.add("get");
                observer.onNext(GetResponse.getDefaultInstance());
                observer.onCompleted();
            }

            @Override
            public StreamObserver<PipelineRequest> pipeline(StreamObserver<PipelineResponse> observer) {
                return new StreamObserver<>() {
                    @Override
                    public void onNext(PipelineRequest request) {
                        served.add("operation");
                        observer.onNext(PipelineResponse.getDefaultInstance());
                    }

                    @Override
                    public void onError(Throwable thrown) {
                        served.add("given up");
                    }

                    @Override
                    public void onCompleted() {
                        observer.onCompleted();
                    }
                };
            }
        };
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .directExecutor()
                .addService(new UnreadableRequests(KvGrpcService.MESSAGE_BYTES).inFrontOf(service.bindService()))
                .build()
                .start();
        channel = NettyChannelBuilder.forAddress(new InetSocketAddress("127.0.0.1", server.getPort()))
                .usePlaintext()
                .build();
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        server.shutdownNow();
    }

    private static MethodDescriptor<byte[], byte[]> raw(MethodDescriptor<?, ?> method) {
        return method.toBuilder(RAW, RAW).build();
    }

    @Test
    void aCallIsRefusedWithTheReasonAndTheNextOneServed() {
        StatusRuntimeException refused = catchThrowableOfType(
                StatusRuntimeException.class,
                () -> ClientCalls.blockingUnaryCall(
                        channel, raw(KvServiceGrpc.getGetMethod()), CallOptions.DEFAULT, GARBAGE));

        assertThat(refused.getStatus().getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
        assertThat(refused.getStatus().getDescription()).contains("not valid protobuf");
        assertThat(StatusMapping.reasonOf(refused)).isEqualTo("REQUEST_INVALID");
        assertThat(served).isEmpty();
        assertThat(KvServiceGrpc.newBlockingStub(channel).get(GetRequest.getDefaultInstance()))
                .isEqualTo(GetResponse.getDefaultInstance());
    }

    @Test
    void manySuchCallsAreOneLineOfTheLog() {
        Logger logger = (Logger) LoggerFactory.getLogger(UnreadableRequests.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.addAppender(lines);
        try {
            for (int i = 0; i < 5; i++) {
                var unused = catchThrowableOfType(
                        StatusRuntimeException.class,
                        () -> ClientCalls.blockingUnaryCall(
                                channel, raw(KvServiceGrpc.getGetMethod()), CallOptions.DEFAULT, GARBAGE));
            }
        } finally {
            logger.detachAppender(lines);
        }

        assertThat(lines.list).hasSize(1);
    }

    @Test
    void aStreamEndsAtTheFirstBadMessageAndItsServiceIsCancelled() throws Exception {
        LinkedBlockingQueue<Object> events = new LinkedBlockingQueue<>();
        StreamObserver<byte[]> out = ClientCalls.asyncBidiStreamingCall(
                channel.newCall(raw(KvServiceGrpc.getPipelineMethod()), CallOptions.DEFAULT), new StreamObserver<>() {
                    @Override
                    public void onNext(byte[] answer) {
                        events.add("answer");
                    }

                    @Override
                    public void onError(Throwable thrown) {
                        events.add(Status.fromThrowable(thrown).getCode());
                    }

                    @Override
                    public void onCompleted() {
                        events.add("completed");
                    }
                });
        out.onNext(PipelineRequest.getDefaultInstance().toByteArray());
        assertThat(events.poll(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS)).isEqualTo("answer");
        out.onNext(GARBAGE);
        assertThat(events.poll(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS)).isEqualTo(Status.Code.INVALID_ARGUMENT);
        assertThat(served.poll(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS)).isEqualTo("operation");
        assertThat(served.poll(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS)).isEqualTo("given up");
    }
}
