package dev.quorate.gateway.server;

import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.gateway.steps.Loop;
import io.grpc.netty.shaded.io.netty.bootstrap.ServerBootstrap;
import io.grpc.netty.shaded.io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelInitializer;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.SocketChannel;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioServerSocketChannel;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpServerCodec;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A running gateway: it listens for clients, and hands them to its {@link Frontend}. One thread has all sockets and queues, so they need no locks. Nothing may
 * block that thread.
 */
public final class GatewayServer implements AutoCloseable {
    /** A connection whose reading pauses keeps what it has read, outside of the budget. */
    private static final int LARGEST_READ_BYTES = 16 << 10;

    private static final int MAX_METRICS_CONNECTIONS = 64;
    private static final long METRICS_PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** After the last step, clients get this long to read their replies. */
    private static final Duration READING_AT_STOP = Duration.ofSeconds(3);

    private final String name;
    private final Log log;
    private final EventLoopGroup thread;
    private final Loop loop;
    private final Frontend frontend;
    private final ServerSettings settings;
    private final Connections connections;
    private final CountDownLatch drained = new CountDownLatch(1);
    private final AtomicBoolean stopping = new AtomicBoolean();
    private final Channel listener;
    private final @Nullable Channel metricsListener;
    private int metricsConnections;

    /**
     * Listens at once.
     *
     * @param name of the protocol, for the thread and the metrics
     * @param frontends is called once, on this thread. The gateway closes its result, but not the log
     * @throws IOException if an address cannot be used
     */
    public GatewayServer(String name, Log log, Function<Loop, Frontend> frontends) throws IOException {
        this.name = name;
        this.log = log;
        thread = new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory(name, true), NioIoHandler.newFactory());
        loop = new NettyLoop(thread.next());
        frontend = frontends.apply(loop);
        settings = frontend.resources().settings();
        connections = new Connections(frontend, this::checkDrained);
        try {
            listener = listen(settings.listen(), this::accept);
            metricsListener = settings.metrics() == null ? null : listenForMetrics(settings.metrics());
        } catch (IOException unusable) {
            endThreads();
            throw unusable;
        }
    }

    public ServerSettings settings() {
        return settings;
    }

    public int port() {
        return portOf(listener);
    }

    /** 0 without metrics. */
    public int metricsPort() {
        return metricsListener == null ? 0 : portOf(metricsListener);
    }

    /** Stops reading, answers the requests that have begun, and closes. It waits for that at most two deadlines and three seconds. */
    @Override
    public void close() {
        if (stopping.getAndSet(true)) {
            return;
        }
        loop.execute(() -> {
            var unused = listener.close();
            connections.stop();
            checkDrained();
        });
        Duration patience = settings.deadline().multipliedBy(2).plus(READING_AT_STOP);
        try {
            var unused = drained.await(patience.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        endThreads();
    }

    private void accept(SocketChannel channel) {
        ServerTls tls = settings.tls();
        int limit = settings.capacity().connections();
        if (stopping.get() || connections.size() >= limit) {
            if (!stopping.get()) {
                refuse(channel, limit, tls == null);
            }
            var unused = channel.close();
            return;
        }
        if (tls != null) {
            channel.pipeline().addLast(tls.newHandler());
        }
        connections.add(channel);
    }

    /** @param plaintext otherwise the client gets no reply, since a handshake would cost more than the connection */
    private void refuse(SocketChannel channel, int limit, boolean plaintext) {
        Refusal refusal = new Refusal(Refusal.Kind.LIMIT, limit + " connections", "max number of clients reached");
        frontend.resources().refusals().record(refusal);
        if (plaintext) {
            frontend.turnAway(channel, refusal);
        }
    }

    private Channel listenForMetrics(InetSocketAddress address) throws IOException {
        Resources<?> resources = frontend.resources();
        Readiness readiness = new Readiness(resources.store(), resources.steps(), loop, log);
        return listen(address, channel -> acceptForMetrics(channel, readiness));
    }

    private void acceptForMetrics(SocketChannel channel, Readiness readiness) {
        metricsConnections++;
        var unused = channel.closeFuture().addListener(closed -> metricsConnections--);
        loop.after(metricsConnections > MAX_METRICS_CONNECTIONS ? 0 : METRICS_PATIENCE_NANOS, () -> {
            var ignored = channel.close();
        });
        channel.pipeline()
                .addLast(new HttpServerCodec())
                .addLast(new MetricsEndpoint(
                        () -> MetricsText.of(name, frontend, connections, readiness, log),
                        () -> !stopping.get(),
                        readiness));
    }

    private void checkDrained() {
        if (stopping.get() && connections.size() == 0) {
            drained.countDown();
        }
    }

    private Channel listen(InetSocketAddress address, Consumer<SocketChannel> accept) throws IOException {
        ChannelFuture bound = new ServerBootstrap()
                .group(thread)
                .channel(NioServerSocketChannel.class)
                // Without it, the connections of a client whose machine has died would count for ever.
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .childOption(
                        ChannelOption.RECVBUF_ALLOCATOR, new AdaptiveRecvByteBufAllocator(64, 1024, LARGEST_READ_BYTES))
                .childHandler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel channel) {
                        accept.accept(channel);
                    }
                })
                .bind(address)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException(
                    "cannot listen on " + address.getHostString() + ":" + address.getPort() + ": "
                            + bound.cause().getMessage(),
                    bound.cause());
        }
        return bound.channel();
    }

    private static int portOf(Channel channel) {
        return ((InetSocketAddress) channel.localAddress()).getPort();
    }

    private void endThreads() {
        var unused = thread.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
        frontend.close();
    }
}
