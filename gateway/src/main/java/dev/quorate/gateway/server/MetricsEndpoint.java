package dev.quorate.gateway.server;

import static io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseStatus.NOT_FOUND;
import static io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseStatus.OK;
import static io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseStatus.SERVICE_UNAVAILABLE;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelFutureListener;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.SimpleChannelInboundHandler;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.FullHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpObject;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseStatus;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpVersion;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Answers one HTTP request for {@code /metrics}, {@code /servingz} or {@code /readyz}. It runs on the gateway's loop, so an answer also shows that the loop is not stuck. */
final class MetricsEndpoint extends SimpleChannelInboundHandler<HttpObject> {
    private final Supplier<String> metrics;
    private final BooleanSupplier serving;
    private final Readiness readiness;
    private boolean answered;

    MetricsEndpoint(Supplier<String> metrics, BooleanSupplier serving, Readiness readiness) {
        this.metrics = metrics;
        this.serving = serving;
        this.readiness = readiness;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject message) {
        if (answered || !(message instanceof HttpRequest request)) {
            return;
        }
        answered = true;
        FullHttpResponse response = switch (request.uri().split("\\?", 2)[0]) {
            case "/metrics" -> response(OK, metrics.get());
            case "/servingz" ->
                serving.getAsBoolean() ? response(OK, "serving\n") : response(SERVICE_UNAVAILABLE, "stopping\n");
            case "/readyz" -> serving.getAsBoolean() ? readiness() : response(SERVICE_UNAVAILABLE, "stopping\n");
            default -> response(NOT_FOUND, "the gateway serves /metrics, /servingz and /readyz\n");
        };
        var unused = context.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable brokenConnection) {
        var unused = context.close();
    }

    private FullHttpResponse readiness() {
        return readiness.isReady()
                ? response(OK, "ready\n")
                : response(
                        SERVICE_UNAVAILABLE,
                        "no node has answered for " + Readiness.MOST_SILENT_SECONDS + " seconds\n");
    }

    private static FullHttpResponse response(HttpResponseStatus status, String text) {
        FullHttpResponse response =
                new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, Unpooled.copiedBuffer(text, UTF_8));
        response.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, "text/plain; version=0.0.4; charset=utf-8")
                .set(HttpHeaderNames.CONNECTION, "close")
                .setInt(HttpHeaderNames.CONTENT_LENGTH, response.content().readableBytes());
        return response;
    }
}
