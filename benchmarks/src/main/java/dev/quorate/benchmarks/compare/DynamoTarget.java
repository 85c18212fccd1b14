package dev.quorate.benchmarks.compare;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import dev.quorate.benchmarks.compare.DynamoTable.Request;
import dev.quorate.benchmarks.load.BenchKey;
import dev.quorate.benchmarks.load.Target;
import dev.quorate.dynamodb.server.Signer;
import io.grpc.netty.shaded.io.netty.bootstrap.Bootstrap;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFutureListener;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.SimpleChannelInboundHandler;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.pool.AbstractChannelPoolHandler;
import io.grpc.netty.shaded.io.netty.channel.pool.SimpleChannelPool;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.FullHttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.FullHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpClientCodec;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpMethod;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpObjectAggregator;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseStatus;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpVersion;
import io.grpc.netty.shaded.io.netty.handler.timeout.ReadTimeoutHandler;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import io.grpc.netty.shaded.io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.function.LongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A server of DynamoDB's API, with a connection for each operation in flight. It signs requests, but parses no answer and repeats nothing: an SDK of AWS
 * would need more processor time than the servers that are measured.
 */
final class DynamoTarget implements Target {
    static final String ACCESS_KEY = "bench";

    private static final int MAX_ANSWER_BYTES = 32 << 20;
    private static final Pattern ERROR_TYPE = Pattern.compile("\"__type\"\\s*:\\s*\"[^\"]*#(\\w+)\"");

    private final EventLoopGroup loop =
            new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("bench-http", true), NioIoHandler.newFactory());
    private final SimpleChannelPool pool;
    private final String host;
    private final Signer signer = new Signer();
    private final String secret;
    private final LongFunction<Request> get;
    private final LongFunction<Request> put;

    /** @param put the request that a put of the load is sent as, by the number of its key */
    DynamoTarget(
            InetSocketAddress server,
            String secret,
            Duration timeout,
            LongFunction<Request> get,
            LongFunction<Request> put) {
        this.host = server.getAddress().getHostAddress() + ":" + server.getPort();
        this.secret = secret;
        this.get = get;
        this.put = put;
        Bootstrap bootstrap =
                new Bootstrap().group(loop).channel(NioSocketChannel.class).remoteAddress(server);
        pool = new SimpleChannelPool(bootstrap, new AbstractChannelPoolHandler() {
            @Override
            public void channelCreated(Channel channel) {
                channel.pipeline()
                        .addLast(
                                new ReadTimeoutHandler(timeout.toMillis(), MILLISECONDS),
                                new HttpClientCodec(),
                                new HttpObjectAggregator(MAX_ANSWER_BYTES),
                                new Connection());
            }
        });
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // The listener handles both outcomes.
    public void start(Operation operation, byte[] key, Completion completion) {
        Request request = (operation == Operation.GET ? get : put).apply(BenchKey.numberOf(key));
        Future<Channel> acquired = pool.acquire();
        acquired.addListener(done -> {
            if (done.isSuccess()) {
                Channel channel = acquired.getNow();
                channel.pipeline().get(Connection.class).send(channel, request, completion);
            } else {
                completion.completed(done.cause().getClass().getSimpleName());
            }
        });
    }

    private FullHttpRequest http(Request request) {
        byte[] body = request.body().getBytes(UTF_8);
        FullHttpRequest http =
                new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.POST, "/", Unpooled.wrappedBuffer(body));
        http.headers()
                .set("content-type", "application/x-amz-json-1.0")
                .set("host", host)
                .setInt("content-length", body.length);
        signer.headers(ACCESS_KEY, secret, host, request.operation(), body, Instant.now())
                .forEach(http.headers()::set);
        return http;
    }

    @Override
    public void close() {
        var unused = loop.shutdownGracefully(0, 0, MILLISECONDS).syncUninterruptibly();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // A connection that fails is closed, which ends its request.
    private final class Connection extends SimpleChannelInboundHandler<FullHttpResponse> {
        private @Nullable Completion waiting;
        private long minAnswerBytes;

        void send(Channel channel, Request request, Completion completion) {
            waiting = completion;
            minAnswerBytes = request.minAnswerBytes();
            channel.writeAndFlush(http(request)).addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, FullHttpResponse answer) {
            pool.release(context.channel());
            if (answer.status().equals(HttpResponseStatus.OK)) {
                end(answer.content().readableBytes() < minAnswerBytes ? "MISSING" : null);
            } else {
                Matcher type = ERROR_TYPE.matcher(answer.content().toString(UTF_8));
                end(type.find() ? type.group(1) : "HTTP_" + answer.status().code());
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            context.close();
            end(cause.getClass().getSimpleName());
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            end("CLOSED");
        }

        private void end(@Nullable String failure) {
            Completion completion = waiting;
            waiting = null;
            if (completion != null) {
                completion.completed(failure);
            }
        }
    }
}
