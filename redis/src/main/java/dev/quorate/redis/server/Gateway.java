package dev.quorate.redis.server;

import dev.quorate.redis.commands.Refusal;
import dev.quorate.redis.protocol.Protocol;
import dev.quorate.redis.protocol.Reply;
import dev.quorate.redis.scripts.Interpreter;
import dev.quorate.redis.scripts.Workers;
import dev.quorate.redis.steps.Store;
import io.grpc.netty.shaded.io.netty.bootstrap.ServerBootstrap;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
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
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A running gateway: it listens for Redis clients, and serves them from a {@link Store}. One thread has all sockets and queues, so they need no locks. Only
 * scripts and the pages of scans run on other threads.
 */
public final class Gateway implements AutoCloseable {
    private static final int SCAN_THREADS = 4;

    /** A connection whose reading pauses keeps what it has read, outside of the budget. */
    private static final int LARGEST_READ_BYTES = 16 << 10;

    private static final int MOST_METRICS_CONNECTIONS = 64;
    private static final long METRICS_PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** After the last step, clients get this long to read their replies. */
    private static final Duration READING_AT_STOP = Duration.ofSeconds(3);

    private final EventLoopGroup thread =
            new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("redis", true), NioIoHandler.newFactory());
    private final ExecutorService readers =
            Executors.newFixedThreadPool(SCAN_THREADS, new DefaultThreadFactory("redis-scans", true));
    private final Workers workers;
    private final Services services;
    private final Connections connections;
    private final CountDownLatch drained = new CountDownLatch(1);
    private final AtomicBoolean stopping = new AtomicBoolean();
    private final Channel listener;
    private final @Nullable Channel metricsListener;
    private int metricsConnections;

    /**
     * Listens at once.
     *
     * @param log takes whole lines, on the gateway's thread
     * @throws IOException if an address cannot be used
     */
    public Gateway(GatewaySettings settings, Store store, Supplier<Interpreter> interpreters, Consumer<String> log)
            throws IOException {
        workers = new Workers(interpreters);
        services = Services.of(
                settings, store, new NettyLoop(thread.next()), workers, readers, new SplittableRandom(), log);
        connections = new Connections(services, this::checkDrained);
        try {
            listener = listen(settings.listen(), this::accept);
            metricsListener = settings.metrics() == null ? null : listenForMetrics(settings.metrics(), store, log);
        } catch (IOException unusable) {
            endThreads();
            throw unusable;
        }
    }

    public int port() {
        return portOf(listener);
    }

    /** 0 without metrics. */
    public int metricsPort() {
        return metricsListener == null ? 0 : portOf(metricsListener);
    }

    /** Stops reading, answers the commands that have begun, and closes. It waits for that at most two deadlines and three seconds. */
    @Override
    public void close() {
        if (stopping.getAndSet(true)) {
            return;
        }
        services.loop().execute(() -> {
            var unused = listener.close();
            connections.stop();
            checkDrained();
        });
        Duration patience = services.settings().deadline().multipliedBy(2).plus(READING_AT_STOP);
        try {
            var unused = drained.await(patience.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        endThreads();
    }

    private void accept(SocketChannel channel) {
        ServerTls tls = services.settings().tls();
        int limit = services.settings().capacity().connections();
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
        Reply reply = services.refusals()
                .record(new Refusal(Refusal.Kind.LIMIT, limit + " connections", "max number of clients reached"));
        if (plaintext) {
            Protocol.RESP2.encode(reply, line -> {
                var unused = channel.writeAndFlush(Unpooled.wrappedBuffer(line));
            });
        }
    }

    private Channel listenForMetrics(InetSocketAddress address, Store store, Consumer<String> log) throws IOException {
        Readiness readiness = new Readiness(store, services.steps(), services.loop(), log);
        return listen(address, channel -> acceptForMetrics(channel, readiness));
    }

    private void acceptForMetrics(SocketChannel channel, Readiness readiness) {
        metricsConnections++;
        var unused = channel.closeFuture().addListener(closed -> metricsConnections--);
        services.loop().after(metricsConnections > MOST_METRICS_CONNECTIONS ? 0 : METRICS_PATIENCE_NANOS, () -> {
            var ignored = channel.close();
        });
        channel.pipeline()
                .addLast(new HttpServerCodec())
                .addLast(new MetricsEndpoint(
                        () -> MetricsText.of(services, connections.size(), readiness.isReady()),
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
        workers.close();
        readers.shutdownNow();
    }
}
