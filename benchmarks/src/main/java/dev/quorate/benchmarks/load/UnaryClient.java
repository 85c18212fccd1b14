package dev.quorate.benchmarks.load;

import dev.quorate.cli.connect.Credentials;
import dev.quorate.cli.connect.Endpoint;
import dev.quorate.cli.connect.NodeError;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One gRPC call per operation, as cheap as gRPC makes it: asynchronous, on one event loop, without a hop to another
 * thread. The default executor costs three quarters of the throughput.
 */
public final class UnaryClient implements AutoCloseable {
    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final ManagedChannel[] channels;
    private final long timeoutNanos;
    private int next;

    public UnaryClient(List<String> addresses, Duration timeout) {
        this(addresses, Credentials.NONE, timeout);
    }

    public UnaryClient(List<String> addresses, Credentials credentials, Duration timeout) {
        timeoutNanos = timeout.toNanos();
        channels = addresses.stream()
                .map(address -> {
                    NettyChannelBuilder channel = NettyChannelBuilder.forTarget("dns:///" + address)
                            .eventLoopGroup(loop)
                            .channelType(NioSocketChannel.class)
                            .directExecutor();
                    credentials.configure(channel, Endpoint.parse(address));
                    return channel.build();
                })
                .toArray(ManagedChannel[]::new);
    }

    /** @param check returns the problem of an answer, or null */
    public <Q, A> void call(
            MethodDescriptor<Q, A> method,
            Q request,
            Function<A, @Nullable String> check,
            Target.Completion completion) {
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(timeoutNanos, TimeUnit.NANOSECONDS);
        ClientCalls.asyncUnaryCall(nextChannel().newCall(method, options), request, new OneAnswer<>(check, completion));
    }

    /** A call without a deadline on the same connections, which the caller starts and cancels. */
    public <Q, A> ClientCall<Q, A> stream(MethodDescriptor<Q, A> method) {
        return nextChannel().newCall(method, CallOptions.DEFAULT);
    }

    /** Nodes in turn. A race between threads would only skip one. */
    private ManagedChannel nextChannel() {
        int turn = next;
        next = turn + 1 == channels.length ? 0 : turn + 1;
        return channels[turn];
    }

    @Override
    public void close() {
        for (ManagedChannel channel : channels) {
            channel.shutdownNow();
        }
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(5, TimeUnit.SECONDS);
    }

    private static final class OneAnswer<A> implements StreamObserver<A> {
        private final Function<A, @Nullable String> check;
        private final Target.Completion completion;
        private @Nullable String problem = "NO_ANSWER";

        OneAnswer(Function<A, @Nullable String> check, Target.Completion completion) {
            this.check = check;
            this.completion = completion;
        }

        @Override
        public void onNext(A answer) {
            problem = check.apply(answer);
        }

        @Override
        public void onError(Throwable failure) {
            // Counted under the node's reason, or else the status code.
            Status status = Status.fromThrowable(failure);
            com.google.rpc.Status details =
                    StatusProto.fromStatusAndTrailers(status, Status.trailersFromThrowable(failure));
            completion.completed(
                    NodeError.reason(details).orElseGet(() -> status.getCode().name()));
        }

        @Override
        public void onCompleted() {
            completion.completed(problem);
        }
    }
}
