package dev.quorate.redis.server;

import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.gateway.server.ClientConnection;
import dev.quorate.gateway.server.Frontend;
import dev.quorate.gateway.server.GatewayServer;
import dev.quorate.gateway.server.Log;
import dev.quorate.gateway.server.MetricsText;
import dev.quorate.gateway.server.Resources;
import dev.quorate.gateway.store.Store;
import dev.quorate.redis.commands.KeyState;
import dev.quorate.redis.commands.RefusalReplies;
import dev.quorate.redis.protocol.Protocol;
import dev.quorate.redis.scripts.Interpreter;
import dev.quorate.redis.scripts.Workers;
import dev.quorate.redis.steps.Listings;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.socket.DuplexChannel;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;

/** The protocol of Redis for a {@link GatewayServer}. Only scripts and the pages of scans run on other threads than its loop. */
public final class Gateway implements Frontend {
    private static final int SCAN_THREADS = 4;

    private final Services services;
    private final Runnable endThreads;

    Gateway(Services services, Runnable endThreads) {
        this.services = services;
        this.endThreads = endThreads;
    }

    /**
     * Listens at once.
     *
     * @throws IOException if an address cannot be used
     */
    public static GatewayServer start(
            GatewaySettings settings, Store store, Listings listings, Supplier<Interpreter> interpreters, Log log)
            throws IOException {
        return new GatewayServer("redis", log, loop -> {
            Workers workers = new Workers(interpreters);
            ExecutorService readers =
                    Executors.newFixedThreadPool(SCAN_THREADS, new DefaultThreadFactory("redis-scans", true));
            Resources<KeyState> resources =
                    Resources.of(settings.server(), store, KeyState::of, loop, workers, new SplittableRandom(), log);
            return new Gateway(Services.of(settings, resources, listings, readers), () -> {
                workers.close();
                readers.shutdownNow();
            });
        });
    }

    @Override
    public Resources<?> resources() {
        return services.resources();
    }

    @Override
    public ClientConnection connect(DuplexChannel channel, long number) {
        return new Connection(services, channel, number);
    }

    @Override
    public void turnAway(Channel channel, Refusal refusal) {
        Protocol.RESP2.encode(RefusalReplies.of(refusal), line -> {
            var unused = channel.writeAndFlush(Unpooled.wrappedBuffer(line));
        });
    }

    @Override
    public void addMetrics(MetricsText metrics) {
        metrics.add("commands_total", "Commands that were received.", services.counts().commands);
        metrics.add(
                "divided_total",
                "Calls beyond the limits of a transaction that were served key by key.",
                services.plans().divisions());
        metrics.add(
                "reading_pauses_total", "Times that a connection's reading paused.", services.counts().readingPauses);
        metrics.add("scripts", "Scripts in the cache.", services.scripts().count());
        metrics.add(
                "script_evictions_total",
                "Scripts that the full cache has dropped.",
                services.scripts().evictions());
    }

    @Override
    public void close() {
        endThreads.run();
    }
}
