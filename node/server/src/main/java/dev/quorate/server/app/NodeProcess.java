package dev.quorate.server.app;

import dev.quorate.core.NodeConfig;
import dev.quorate.core.NodeCore;
import dev.quorate.core.NodeEnvironment;
import dev.quorate.core.NodeState;
import dev.quorate.core.antientropy.AntiEntropyConfig;
import dev.quorate.core.membership.MembershipConfig;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.LifecycleConfig;
import dev.quorate.core.replica.SafetyRules;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.ring.NodeStatus;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.runtime.Capacity;
import dev.quorate.server.config.Address;
import dev.quorate.server.config.ConfigText;
import dev.quorate.server.config.NodeSettings;
import dev.quorate.server.grpc.AutoscaleGrpcService;
import dev.quorate.server.grpc.BucketGrpcService;
import dev.quorate.server.grpc.ClientOperations;
import dev.quorate.server.grpc.ClusterGrpcService;
import dev.quorate.server.grpc.ClusterIdentity;
import dev.quorate.server.grpc.ClusterSettings;
import dev.quorate.server.grpc.Defects;
import dev.quorate.server.grpc.ExpectedCluster;
import dev.quorate.server.grpc.FoundingGrpcService;
import dev.quorate.server.grpc.HintGrpcService;
import dev.quorate.server.grpc.InspectGrpcService;
import dev.quorate.server.grpc.KvGrpcService;
import dev.quorate.server.grpc.LinkGrpcService;
import dev.quorate.server.grpc.LinkGrpcTransport;
import dev.quorate.server.grpc.LinkPort;
import dev.quorate.server.grpc.MembershipGrpcService;
import dev.quorate.server.grpc.MembershipLog;
import dev.quorate.server.grpc.NodeGrpcService;
import dev.quorate.server.grpc.PeerGrpcTransport;
import dev.quorate.server.grpc.PeerLimits;
import dev.quorate.server.grpc.RepairGrpcService;
import dev.quorate.server.grpc.SecurityGrpcService;
import dev.quorate.server.grpc.ServerContext;
import dev.quorate.server.grpc.TopologyGrpcService;
import dev.quorate.server.grpc.UnaryShortcut;
import dev.quorate.server.grpc.UserGrpcService;
import dev.quorate.server.grpc.monitoring.SlowRequests;
import dev.quorate.server.lmdb.FormerData;
import dev.quorate.server.lmdb.LmdbStorage;
import dev.quorate.server.log.FatalErrors;
import dev.quorate.server.metrics.LoopMetrics;
import dev.quorate.server.metrics.MetricsListener;
import dev.quorate.server.system.Daemons;
import dev.quorate.server.system.IdentityException;
import dev.quorate.server.system.IdentityFile;
import dev.quorate.server.system.LogSetup;
import dev.quorate.server.system.NettyEventLoop;
import dev.quorate.server.system.SocketBuffers;
import dev.quorate.server.system.SystemClock;
import dev.quorate.server.system.SystemRandom;
import dev.quorate.server.tls.TransportSecurity;
import dev.quorate.server.zstd.ZstdCompression;
import io.grpc.Server;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A whole node: creates all adapters, passes them to the core, and starts and stops everything in order. One JVM may run several. */
public final class NodeProcess implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeProcess.class);
    private static final Duration START_LIMIT = Duration.ofMinutes(5);
    private static final Duration LOOP_LIMIT = Duration.ofMinutes(1);
    private static final Duration RING_PATIENCE = Duration.ofSeconds(3);
    private static final Duration PEERS_LIMIT = Duration.ofSeconds(3);
    private static final Duration DRAIN_LIMIT = Duration.ofSeconds(10);
    private static final Duration GOODBYE_LIMIT = Duration.ofSeconds(2);

    private static final long POLL_MILLIS = 10;
    private static final long HEAP_SHARE_HELD = 8;

    private final NodeId self;
    private final NodeSettings settings;
    private final NettyEventLoop loop;
    private final LoopMetrics metrics = new LoopMetrics();
    private final NodeHealth health;
    private final AtomicBoolean stopped = new AtomicBoolean();

    private final TransportSecurity security;
    private final NodeAccess access;
    private final LmdbStorage storage;
    private final ZstdCompression compression;
    private final NodeCore core;
    private final KvGrpcService kv;
    private final PeerNetwork network;
    private final NodeMonitoring monitoring;
    private final Server clients;
    private final Server peers;
    private final Server admin;
    private final @Nullable MetricsListener metricsListener;

    /**
     * Starts the node and returns when it serves. A node that joins waits first until the cluster admits it.
     *
     * @throws IOException if the data directory or an address cannot be used, or the node is not admitted
     * @throws IdentityException if the data belongs to another node or cluster, or to a removed node
     */
    public static NodeProcess start(NodeSettings settings, FatalErrors fatal)
            throws IOException, IdentityException, InterruptedException {
        return start(settings, fatal, node -> {});
    }

    /** @param named receives the id of this node as soon as it is known */
    public static NodeProcess start(NodeSettings settings, FatalErrors fatal, Consumer<NodeId> named)
            throws IOException, IdentityException, InterruptedException {
        return start(settings, LifecycleConfig.DEFAULTS, fatal, named);
    }

    /** For tests that cannot wait twenty minutes for a collection. */
    static NodeProcess start(
            NodeSettings settings, LifecycleConfig lifecycle, FatalErrors fatal, Consumer<NodeId> named)
            throws IOException, IdentityException, InterruptedException {
        LmdbStorage.loadLibrary(settings.storage().directory());
        NettyEventLoop loop = new NettyEventLoop(
                "node-" + settings.label(),
                thrown -> fatal.stopProcess("a task of the event loop threw an exception", thrown));
        try {
            FormerData.complete(settings.storage().directory());
            return new NodeProcess(settings, lifecycle, loop, fatal, named);
        } catch (FormerMember former) {
            loop.stop();
            FormerData.moveAside(settings.storage().directory(), former.node, former.status);
            return start(settings, lifecycle, fatal, named);
        } catch (IOException | IdentityException | RuntimeException | InterruptedException failed) {
            loop.stop();
            throw failed;
        }
    }

    /** The data directory belongs to a node that has left or was removed, and the configuration lets it join as a new one. */
    private static final class FormerMember extends IOException {
        private static final long serialVersionUID = 1L;

        private final transient NodeId node;
        private final NodeStatus status;

        FormerMember(NodeId node, NodeStatus status) {
            this.node = node;
            this.status = status;
        }
    }

    private NodeProcess(
            NodeSettings given,
            LifecycleConfig lifecycle,
            NettyEventLoop loop,
            FatalErrors fatal,
            Consumer<NodeId> named)
            throws IOException, IdentityException, InterruptedException {
        this.loop = loop;
        ClusterSettingsLoader loader = new ClusterSettingsLoader(given);
        this.security = TransportSecurity.open(given, loop, metrics);
        this.access = new NodeAccess(given, security, loop, metrics);
        this.storage = LmdbStorage.open(given.storage(), loop, metrics, fatal);
        Deque<Runnable> undo = new ArrayDeque<>();
        try {
            security.watchFiles();
            undo.push(security::close);
            undo.push(access::close);
            this.metricsListener = given.metricsListen().isEmpty()
                    ? null
                    : new MetricsListener(given.metricsListen().get().resolveToListen(), loop);
            if (metricsListener != null) {
                undo.push(metricsListener::close);
            }
            ClusterSettings cluster = loader.obtain(loop, security, access);
            this.self = cluster.node();
            named.accept(self);
            this.settings = loader.effective(cluster);
            loader.keepDictionaries(cluster);
            IdentityFile identity = loader.identity(cluster, loop);
            this.compression = new ZstdCompression(cluster.buckets(), metrics);
            Runnable closeCompression = compression::close;
            undo.push(() -> loop.execute(closeCompression));
            ServerContext context = new ServerContext(
                    loop,
                    new SystemClock(),
                    new SystemRandom(),
                    new SocketBuffers(none -> fatal.stopProcess("the sockets have no direct memory left", none)),
                    new Capacity(settings.limits().operations(), heldBytes(settings.limits()), metrics),
                    new Defects(self.toString(), identity::current, metrics),
                    metrics,
                    security);
            PeerLimits peerLimits = PeerLimits.of(settings.limits().peerQueueBytes(), storage.largestBatchBytes());
            PeerGrpcTransport transport = new PeerGrpcTransport(context, peerLimits);
            undo.push(() -> loop.execute(transport::stop));
            LinkGrpcTransport links = new LinkGrpcTransport(transport);
            undo.push(() -> loop.execute(links::stop));
            this.core = onLoop(() -> newCore(cluster, lifecycle, context, transport, links, identity));
            LinkPort linkPort = new LinkPort(cluster, core);
            AddressBook addressBook = new AddressBook(
                    settings, self, identity.nodeUuid(), core.whole().ring());
            ClusterIdentity clusterIdentity = ClusterIdentity.of(
                    cluster,
                    core.shard()::boot,
                    core.whole().topology()::mayHoldRecords,
                    core.whole().ring(),
                    addressBook::location);
            GrpcListeners listeners = new GrpcListeners(settings, context, access::guard);
            this.monitoring = new NodeMonitoring(cluster, context, metrics, core, addressBook::nodes);
            ClientOperations operations = new ClientOperations(
                    context,
                    core,
                    listeners.admission(),
                    monitoring.hotKeys(),
                    new SlowRequests(core.shard(), settings.logSlow()));
            UnaryShortcut shortcut = new UnaryShortcut(operations, listeners.admission(), context, cluster.clusterId());
            this.kv = new KvGrpcService(
                    operations,
                    context,
                    clusterIdentity,
                    settings.limits().pipelineOperations(),
                    settings.replication().maxTimeout());
            this.network = new PeerNetwork(
                    context,
                    peerLimits,
                    clusterIdentity,
                    links,
                    linkPort,
                    addressBook,
                    core,
                    monitoring.before(core.router()::onPeerRequest));
            metrics.gauge("log_lines_lost", "Log lines lost: standard error too slow", LogSetup::lostLines);

            this.health = new NodeHealth(
                    loop,
                    this::serves,
                    () -> core.shard().replica().recovering().count() == 0);

            await("load its state", core::recall);
            runOnLoop(
                    () -> access.follow(self, core.whole().ring(), core.whole().topology()));
            runOnLoop(network::followOwnRing);
            runOnLoop(monitoring::start);
            requireWelcome(cluster);
            var joins = new MembershipGrpcService(
                    cluster, core.whole().ring(), loader.joinToken(cluster), core.whole()::admit, context.clock());
            this.peers =
                    listeners.peers(peerLimits.messageBytes(), List.of(network.service(), joins, health.service()));
            undo.push(peers::shutdownNow);
            connectAndServe(cluster);

            ExpectedCluster expected = new ExpectedCluster(cluster.clusterId(), self.toString());
            var topology =
                    new TopologyGrpcService(cluster, settings.replication().maxRecordBytes(), addressBook::nodes, core);
            var founding = new FoundingGrpcService(cluster, core.whole().ring(), false);
            this.clients = listeners.clients(expected.before(kv, topology, founding, health.service()), shortcut);
            undo.push(clients::shutdownNow);
            long transferBytesPerSecond = settings.transfer().bytesPerSecond();
            String yaml = ConfigText.effective(settings);
            this.admin = listeners.admin(expected.before(
                    new ClusterGrpcService(cluster, addressBook::nodes, storage::stats, transferBytesPerSecond, core),
                    new InspectGrpcService(core, context.defects()),
                    new RepairGrpcService(self, core),
                    new BucketGrpcService(core),
                    new AutoscaleGrpcService(self, core.whole(), context.clock()),
                    new UserGrpcService(core.whole().topology(), context.clock(), security::knowsAdminCertificates),
                    new FoundingGrpcService(cluster, core.whole().ring(), true),
                    new LinkGrpcService(core, linkPort, links),
                    SecurityGrpcService.of(self, core, transport, links),
                    new HintGrpcService(self, core, context.defects()),
                    new NodeGrpcService(
                            self.toString(),
                            version(),
                            core,
                            context.clock(),
                            storage::stats,
                            monitoring.metricsText()::page,
                            yaml,
                            monitoringAddress().map(Address::toString).orElse("")),
                    monitoring.service(),
                    health.service()));
            undo.push(admin::shutdownNow);
            // With port 0 the addresses are known only once the sockets are bound.
            addressBook.bound(clients.getPort(), peers.getPort(), admin.getPort());
            runOnLoop(() -> addressBook.location().ifPresent(here -> network.onFound(self, here)));
            if (metricsListener != null) {
                monitoring.serveOn(metricsListener, health::isReady);
            }
        } catch (IOException | IdentityException | RuntimeException | InterruptedException failed) {
            undo.forEach(Runnable::run);
            storage.close();
            throw failed;
        }
    }

    private NodeCore newCore(
            ClusterSettings cluster,
            LifecycleConfig lifecycle,
            ServerContext context,
            PeerGrpcTransport transport,
            LinkGrpcTransport links,
            IdentityFile identity) {
        NodeConfig config = new NodeConfig(
                self,
                cluster.clusterNumber(),
                cluster.ring(),
                cluster.hashSeed(),
                cluster.clusterKey(),
                cluster.buckets(),
                settings.replication(),
                MembershipConfig.DEFAULTS,
                AntiEntropyConfig.DEFAULTS,
                settings.handoff(),
                settings.transfer(),
                settings.links(),
                RING_PATIENCE,
                lifecycle);
        NodeEnvironment environment = new NodeEnvironment(
                context.clock(),
                loop,
                context.random(),
                storage,
                compression,
                transport,
                identity,
                metrics,
                new MembershipLog(),
                context.capacity(),
                links);
        return new NodeCore(config, environment, SafetyRules.production(metrics));
    }

    private void connectAndServe(ClusterSettings cluster) throws IOException, IdentityException, InterruptedException {
        RingLog ringLog = new RingLog(self);
        runOnLoop(() -> {
            network.start();
            core.whole().ring().onChange((before, now) -> {
                ringLog.changed(before, now);
                network.ringChanged(before, now);
                kv.ringChanged();
                if (before.table().slotsOf(self) == 0 && now.table().slotsOf(self) > 0) {
                    Daemons.thread(
                                    "former-data",
                                    () -> FormerData.deleteThatOfLeavers(
                                            settings.storage().directory()))
                            .start();
                }
            });
        });
        // Without a connection to its peers the node could neither ask for the changes that it missed, nor reach a
        // quorum.
        awaitZero(network::untriedPeers, PEERS_LIMIT);
        requireWelcome(cluster);
        await("start serving", core::serve);
        requireWelcome(cluster);
        runOnLoop(() -> ringLog.started(core.whole().ring().state()));
        runOnLoop(() -> ringLog.compareBuckets(core.whole().ring().state(), cluster.buckets()));
        runOnLoop(health::look);
    }

    private void requireWelcome(ClusterSettings cluster) throws FormerMember, IdentityException, InterruptedException {
        RingState ring = onLoop(core.whole().ring()::state);
        Optional<NodeStatus> gone = onLoop(() -> Optional.ofNullable(network.goneAs()));
        if (gone.isPresent()
                && ring.allows(Feature.DISKS)
                && settings.origin().match(founding -> false, NodeSettings.Joining::again)) {
            throw new FormerMember(self, gone.get());
        }
        ClusterSettingsLoader.requireMember(cluster, ring);
        String refused = onLoop(network::goneBecause);
        if (!refused.isEmpty()) {
            throw new IdentityException(refused);
        }
    }

    private boolean serves() {
        return core.state() == NodeState.READY
                && network.goneBecause().isEmpty()
                && core.whole().ring().state().isActive(self);
    }

    private void await(String what, Supplier<CompletionStage<Void>> step) throws IOException, InterruptedException {
        CompletableFuture<CompletionStage<Void>> begun = new CompletableFuture<>();
        loop.execute(() -> begun.complete(step.get()));
        try {
            begun.thenCompose(ready -> ready).get(START_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException failed) {
            throw new IOException("the node cannot " + what + ": " + failed.getCause(), failed.getCause());
        } catch (TimeoutException slow) {
            throw new IOException("the node did not " + what + " within " + START_LIMIT, slow);
        }
    }

    /** The configured limit, or less if the heap is too small for it and the rest of the node. */
    private static long heldBytes(NodeSettings.RequestLimits limits) {
        long most = Runtime.getRuntime().maxMemory() / HEAP_SHARE_HELD;
        if (limits.operationBytes() > most) {
            LOG.info(
                    "memory for requests and answers of clients is limited to {} bytes, an eighth of the heap, not the {} of limits.operationBytes",
                    most,
                    limits.operationBytes());
        }
        return Math.min(limits.operationBytes(), most);
    }

    static String version() {
        String version = NodeProcess.class.getPackage().getImplementationVersion();
        return version == null ? "development" : version;
    }

    /** The id of this node. */
    public NodeId node() {
        return self;
    }

    public Address clientAddress() {
        return settings.listen().client().withPort(clients.getPort());
    }

    public Address peerAddress() {
        return settings.listen().peer().withPort(peers.getPort());
    }

    /** Of the page and the metrics; empty without {@code metrics.listen}. */
    public Optional<Address> monitoringAddress() {
        MetricsListener listener = metricsListener;
        return listener == null
                ? Optional.empty()
                : settings.metricsListen().map(address -> address.withPort(listener.port()));
    }

    public Address adminAddress() {
        return settings.listen().admin().withPort(admin.getPort());
    }

    /**
     * Stops without breaking operations: reports the state, refuses new calls, completes the present ones, ends streams, closes the store. Peers are
     * served until the node's own operations are complete. Only the first call has an effect; not on the loop.
     */
    @Override
    public void close() throws IOException, InterruptedException {
        if (!stopped.compareAndSet(false, true)) {
            return;
        }
        health.stops();
        runOnLoop(core::drain);
        int unfinished = awaitZero(core.shard()::operationsInFlight, DRAIN_LIMIT);
        if (unfinished > 0) {
            LOG.warn(
                    "the node stops before {} operations were complete; their clients do not know the outcome",
                    unfinished);
        }
        runOnLoop(kv::endStreams);
        // So that the last outcomes leave before the connections do.
        awaitZero(kv::openStreams, GOODBYE_LIMIT);
        clients.shutdown();
        admin.shutdown();
        awaitZero(core.whole().membership()::goodbyesUnderWay, GOODBYE_LIMIT);
        runOnLoop(network::stop);
        peers.shutdown();
        for (Server server : List.of(clients, admin, peers)) {
            if (!server.awaitTermination(GOODBYE_LIMIT.toMillis(), TimeUnit.MILLISECONDS)) {
                server.shutdownNow();
                server.awaitTermination(GOODBYE_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
            }
        }
        if (metricsListener != null) {
            metricsListener.close();
        }
        security.close();
        access.close();
        storage.close();
        monitoring.metricsText().close();
        runOnLoop(compression::close);
        loop.stop();
    }

    /** Returns when the number is zero or the time is over, with the number. */
    private int awaitZero(Supplier<Integer> left, Duration most) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + most.toNanos();
        int now = onLoop(left);
        while (now > 0 && System.nanoTime() - deadlineNanos < 0) {
            Thread.sleep(POLL_MILLIS);
            now = onLoop(left);
        }
        return now;
    }

    private void runOnLoop(Runnable task) throws InterruptedException {
        onLoop(() -> {
            task.run();
            return true;
        });
    }

    private <T> T onLoop(Supplier<T> task) throws InterruptedException {
        try {
            return loop.ask(LOOP_LIMIT, task);
        } catch (TimeoutException stuck) {
            throw new IllegalStateException("the event loop did not answer within " + LOOP_LIMIT, stuck);
        }
    }
}
