package dev.quorate.server.app;

import dev.quorate.core.NodeEnvironment;
import dev.quorate.core.peer.PeerTransport;
import dev.quorate.core.runtime.BootSource;
import dev.quorate.core.runtime.Capacity;
import dev.quorate.fields.JsonFieldReader;
import dev.quorate.server.config.NodeSettings;
import dev.quorate.server.grpc.Defects;
import dev.quorate.server.grpc.ServerContext;
import dev.quorate.server.grpc.peer.ClusterSettings;
import dev.quorate.server.grpc.peer.FollowingTransport;
import dev.quorate.server.grpc.peer.LinkGrpcTransport;
import dev.quorate.server.grpc.peer.MembershipLog;
import dev.quorate.server.grpc.peer.PeerGrpcTransport;
import dev.quorate.server.grpc.peer.PeerLimits;
import dev.quorate.server.log.FatalErrors;
import dev.quorate.server.metrics.LoopMetrics;
import dev.quorate.server.metrics.NodeMetrics;
import dev.quorate.server.storage.engine.LmdbStorage;
import dev.quorate.server.system.NettyEventLoop;
import dev.quorate.server.system.SocketBuffers;
import dev.quorate.server.system.SystemClock;
import dev.quorate.server.system.SystemRandom;
import dev.quorate.server.tls.TransportSecurity;
import dev.quorate.server.zstd.ZstdCompression;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The adapters of one event loop, from which core gets its ports. Each has an equal share of the node's limits. */
final class LoopAdapters {
    private static final Logger LOG = LoggerFactory.getLogger(NodeProcess.class);
    private static final long HEAP_SHARE_HELD = 8;

    final ServerContext context;
    final LoopMetrics metrics;
    final PeerLimits peerLimits;
    final PeerGrpcTransport transport;
    final LinkGrpcTransport links;

    /** Null on the first loop. */
    final @Nullable FollowingTransport following;

    private final BootSource boots;
    final LmdbStorage storage;
    private final ZstdCompression compression;
    private boolean disconnected;

    private LoopAdapters(
            NodeSettings settings,
            BootSource boots,
            ServerContext context,
            LoopMetrics metrics,
            LmdbStorage storage,
            @Nullable PeerGrpcTransport ofFirstLoop) {
        this.boots = boots;
        this.context = context;
        this.metrics = metrics;
        this.storage = storage;
        this.compression = new ZstdCompression(metrics);
        // The first loop also sends for the loops that have no stream to a peer.
        long queueBytes = settings.limits().peerQueueBytes();
        this.peerLimits = PeerLimits.of(
                ofFirstLoop == null ? queueBytes : share(queueBytes, context.loop()), storage.largestBatchBytes());
        this.transport = new PeerGrpcTransport(context, peerLimits);
        this.links = new LinkGrpcTransport(transport);
        this.following = ofFirstLoop == null ? null : new FollowingTransport(transport, ofFirstLoop);
    }

    /** Those of all loops of the node, in their order. The arguments are those of the first loop. */
    static List<LoopAdapters> ofAll(
            NodeSettings settings,
            ClusterSettings cluster,
            BootSource boots,
            NettyEventLoop first,
            NodeMetrics metrics,
            LmdbStorage storage,
            TransportSecurity security,
            FatalErrors fatal) {
        SocketBuffers buffers =
                new SocketBuffers(none -> fatal.stopProcess("the sockets have no direct memory left", none));
        long heldBytes =
                heldBytes(settings.limits().operationBytesWith(first.siblings().size()))
                        / first.siblings().size();
        List<LoopAdapters> all = new ArrayList<>();
        for (NettyEventLoop loop : first.siblings()) {
            LoopMetrics own = metrics.ofLoop(loop.index());
            loop.measureWaits(own);
            String name = cluster.node() + (loop == first ? "" : "." + loop.index());
            ServerContext context = new ServerContext(
                    loop,
                    new SystemClock(),
                    new SystemRandom(),
                    buffers,
                    new Capacity((int) share(settings.limits().operations(), loop), heldBytes, own),
                    new Defects(name, boots::current, own),
                    own,
                    security);
            LmdbStorage ofLoop = loop == first ? storage : storage.ofAnotherLoop(loop, own);
            PeerGrpcTransport followed = loop == first ? null : all.get(0).transport;
            all.add(new LoopAdapters(settings, boots, context, own, ofLoop, followed));
        }
        return List.copyOf(all);
    }

    private static long share(long ofNode, NettyEventLoop loop) {
        return -Math.floorDiv(-ofNode, loop.siblings().size());
    }

    /** The configured limit, or less if the heap is too small for it and the rest of the node. */
    private static long heldBytes(long wanted) {
        long most = Runtime.getRuntime().maxMemory() / HEAP_SHARE_HELD;
        if (wanted > most) {
            LOG.info(
                    "memory for requests and answers of clients is limited to {} bytes, an eighth of the heap, not the {} of limits.operationBytes",
                    most,
                    wanted);
        }
        return Math.min(wanted, most);
    }

    NodeEnvironment environment() {
        PeerTransport toPeers = following == null ? transport : following;
        return new NodeEnvironment(
                context.clock(),
                context.loop(),
                context.random(),
                storage,
                compression,
                new JsonFieldReader(),
                toPeers,
                boots,
                metrics,
                new MembershipLog(),
                context.capacity(),
                links);
    }

    /** Ends the connections that this loop has opened. Call on the loop. */
    void disconnect() {
        if (!disconnected) {
            disconnected = true;
            links.stop();
            transport.stop();
        }
    }

    void close() {
        disconnect();
        compression.close();
    }
}
