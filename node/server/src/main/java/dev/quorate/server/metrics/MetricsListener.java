package dev.quorate.server.metrics;

import dev.quorate.server.system.NettyEventLoop;
import io.grpc.netty.shaded.io.netty.bootstrap.ServerBootstrap;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelFutureListener;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInitializer;
import io.grpc.netty.shaded.io.netty.channel.SimpleChannelInboundHandler;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.FullHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderValues;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpMethod;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpObject;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseStatus;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpServerCodec;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpVersion;
import io.grpc.netty.shaded.io.netty.handler.codec.http.LastHttpContent;
import io.grpc.netty.shaded.io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * {@code GET /metrics} over plain HTTP, for scrapers that do not speak gRPC, and the paths of probes. Off unless {@code metrics.listen} is set.
 *
 * <p>The event loop serves it without blocking, so an endless request or an unread answer delays no other scraper. Such
 * a connection is closed after {@link #LIMIT}, or earlier if too many are open. One connection serves one request.
 */
public final class MetricsListener implements AutoCloseable {
    /** From the connection to the last byte of the answer. */
    static final Duration LIMIT = Duration.ofSeconds(10);

    /** One more closes the oldest. */
    static final int CONNECTIONS = 64;

    private static final String PATH = "/metrics";
    private static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

    private final NettyEventLoop loop;
    private final PrometheusText text;
    private final Map<String, BooleanSupplier> probes;
    private final Channel server;
    /** Of the loop, the oldest first. */
    private final Set<Channel> open = new LinkedHashSet<>();

    /** @param probes by path: whether the answer is 200 or 503. They are asked on the loop */
    public MetricsListener(
            InetSocketAddress address, NettyEventLoop loop, PrometheusText text, Map<String, BooleanSupplier> probes)
            throws IOException {
        this.probes = probes;
        this.loop = loop;
        this.text = text;
        ChannelFuture bound = new ServerBootstrap()
                .group(loop.group())
                .channel(loop.serverChannel())
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        channel.pipeline().addLast(new HttpServerCodec(), new Scrape());
                    }
                })
                .bind(address)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException(
                    "cannot listen on " + address.getHostString() + ":" + address.getPort() + " (metrics.listen): "
                            + bound.cause().getMessage() + ": stop what listens there, or choose another address",
                    bound.cause());
        }
        this.server = bound.channel();
    }

    public int port() {
        return ((InetSocketAddress) server.localAddress()).getPort();
    }

    /** Not on the loop. */
    @Override
    public void close() {
        var unused = server.close().awaitUninterruptibly();
        loop.execute(() -> new ArrayList<>(open).forEach(MetricsListener::end));
    }

    private static void end(Channel connection) {
        var unused = connection.close();
    }

    /** One connection. */
    private final class Scrape extends SimpleChannelInboundHandler<HttpObject> {
        private @Nullable Future<?> limit;
        private @Nullable HttpRequest request;
        private boolean answered;

        @Override
        public void channelActive(ChannelHandlerContext context) {
            if (open.size() >= CONNECTIONS) {
                end(open.iterator().next());
            }
            open.add(context.channel());
            limit = context.executor().schedule(() -> end(context.channel()), LIMIT.toNanos(), TimeUnit.NANOSECONDS);
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            open.remove(context.channel());
            if (limit != null) {
                limit.cancel(false);
            }
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
            if (answered) {
                return;
            }
            if (part.decoderResult().isFailure()) {
                answer(context, HttpResponseStatus.BAD_REQUEST, "this is not an HTTP request\n");
                return;
            }
            if (part instanceof HttpRequest begun) {
                request = begun;
            }
            // A client that still sends when the connection is closed would lose the answer.
            if (part instanceof LastHttpContent && request != null) {
                answer(context, request);
            }
        }

        private void answer(ChannelHandlerContext context, HttpRequest asked) {
            String uri = asked.uri();
            int query = uri.indexOf('?');
            String path = query < 0 ? uri : uri.substring(0, query);
            BooleanSupplier probe = probes.get(path);
            if (probe != null) {
                boolean good = probe.getAsBoolean();
                answer(
                        context,
                        good ? HttpResponseStatus.OK : HttpResponseStatus.SERVICE_UNAVAILABLE,
                        good ? "ok\n" : "not ready\n");
            } else if (!path.equals(PATH)) {
                answer(context, HttpResponseStatus.NOT_FOUND, "GET " + PATH + "\n");
            } else if (!asked.method().equals(HttpMethod.GET)) {
                answer(context, HttpResponseStatus.METHOD_NOT_ALLOWED, "GET " + PATH + "\n");
            } else {
                answered = true;
                var unused = text.page().whenComplete((page, thrown) -> {
                    if (page != null) {
                        answer(context, HttpResponseStatus.OK, page);
                    } else if (thrown instanceof RejectedExecutionException) {
                        answer(context, HttpResponseStatus.SERVICE_UNAVAILABLE, "the node is shutting down\n");
                    } else {
                        answer(
                                context,
                                HttpResponseStatus.INTERNAL_SERVER_ERROR,
                                "the metrics could not be written: the log of the node has the cause\n");
                    }
                });
            }
        }

        private void answer(ChannelHandlerContext context, HttpResponseStatus status, String body) {
            answered = true;
            byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
            FullHttpResponse response =
                    new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, Unpooled.wrappedBuffer(bytes));
            response.headers()
                    .set(HttpHeaderNames.CONTENT_TYPE, CONTENT_TYPE)
                    .set(HttpHeaderNames.CONTENT_LENGTH, bytes.length)
                    .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
            var unused = context.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
        }

        /** The client closed the connection, or sent something other than HTTP. */
        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable thrown) {
            end(context.channel());
        }
    }
}
