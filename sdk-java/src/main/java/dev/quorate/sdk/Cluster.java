package dev.quorate.sdk;

import dev.quorate.sdk.routing.Ring;
import dev.quorate.sdk.transport.ClientLoop;
import dev.quorate.sdk.transport.ConnectionSettings;
import dev.quorate.sdk.transport.Failure;
import dev.quorate.sdk.transport.NodeConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the client knows of the cluster: the ring, the nodes and how they do. Learns the ring from the seeds and keeps it up to date, chooses
 * the node for an attempt, and looks after nodes that are down or silent. Confined to the client's loop, except for reading the ring.
 */
final class Cluster implements NodeConnection.Watcher {
    /** Receives the events that calls may be waiting for. */
    interface Listener {
        /** The first ring is there. */
        void topologyKnown();

        /** No seed could tell the ring. */
        void topologyUnavailable(List<Failure> seedFailures);

        /** A node is back; each of these calls wants to know its boot. */
        void nodeReturned(List<Call<?>> waiting);

        /** A node could not be reached again. */
        void nodeDidNotReturn(List<Call<?>> waiting, Failure failure);
    }

    private static final Logger LOG = LoggerFactory.getLogger(QuorateClient.class);
    private static final long UPKEEP_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long REFRESH_NANOS = TimeUnit.SECONDS.toNanos(30);
    /** While no member answers. */
    private static final long SEEDS_AGAIN_NANOS = TimeUnit.SECONDS.toNanos(4);
    /** While slots move the ring changes several times a second; a table that is a moment old costs a hop, a table each time costs more. */
    private static final long BETWEEN_REFRESHES_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    /** A write that may have been applied at a node that has left the ring can still be asked about for so long. */
    private static final long FORMER_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final Duration KEEP_ALIVE = Duration.ofSeconds(20);
    /** For each address of a host: one that is dead shall not use up the time of the one behind it. */
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);

    private static final int LOOKUP_THREADS = 4;

    // Costs are nanoseconds of latency times calls in flight, far below one tier: a better tier always wins.
    private static final double TIER = 1e15;
    private static final double FAR = TIER / 4;
    private static final double OWNER_NOT_WARM = TIER / 2;
    private static final double OWNER_TO_CONNECT = TIER;
    private static final double OTHER_READY = 2 * TIER;
    private static final double OTHER_TO_CONNECT = 3 * TIER;
    private static final double OWNER_IN_TROUBLE = 4 * TIER;
    private static final double OTHER_IN_TROUBLE = 5 * TIER;

    private final ClientSettings settings;
    private final ClientLoop loop;
    private final Listener listener;
    private final ConnectionSettings connectionSettings;
    private final ThreadPoolExecutor nameLookups;

    private volatile @Nullable Ring ring;
    private @Nullable String clusterId;
    private final Map<String, Node> nodes = new LinkedHashMap<>();

    /** In the order of the ring's members. */
    private Node[] members = new Node[0];

    private List<String> datacenters = List.of();
    private final Seeds seeds;
    private boolean refreshing;
    private long lastRefreshNanos = System.nanoTime();
    /** How long to wait before asking again where a member is that cannot be reached: longer while it stays away. */
    private long searchNanos = UPKEEP_NANOS;

    /** The latest epoch that a node has reported, which may be later than the ring's. */
    private long epochReported;

    private boolean catchUpScheduled;
    private int seedTurn;
    private long connectionsLost;
    private boolean closed;

    Cluster(ClientSettings settings, ClientLoop loop, Listener listener) {
        this.settings = settings;
        this.loop = loop;
        this.listener = listener;
        this.clusterId = settings.destination().clusterId();
        connectionSettings = new ConnectionSettings(
                settings.transport() == Transport.PIPELINE,
                settings.timeouts().request().compareTo(CONNECT_TIMEOUT) < 0
                        ? settings.timeouts().request()
                        : CONNECT_TIMEOUT,
                KEEP_ALIVE,
                "quorate-sdk-java",
                settings.systemProxy(),
                settings.hostLookup());
        // Looking up a host name blocks, for many seconds where a name server is away, so it gets threads, which live
        // only while there are names to look up.
        nameLookups = new ThreadPoolExecutor(
                LOOKUP_THREADS, LOOKUP_THREADS, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> {
                    Thread thread = new Thread(task, "quorate-client-dns");
                    thread.setDaemon(true);
                    return thread;
                });
        nameLookups.allowCoreThreadTimeOut(true);
        seeds = new Seeds(
                settings,
                loop,
                address -> node(address).connection,
                this::begin,
                failures -> listener.topologyUnavailable(failures));
    }

    // ---- Any thread ----

    /** Null until a seed has sent it. */
    @Nullable
    Ring ring() {
        return ring;
    }

    List<String> owners(String bucket, byte[] key) {
        Ring known = ring;
        Ring.BucketPlacement placed = known == null ? null : known.bucket(bucket);
        if (known == null || placed == null) {
            return List.of();
        }
        long position = known.keySlots().position(placed.id(), key);
        List<String> owners = new ArrayList<>();
        for (int place = 0; place < placed.owners(); place++) {
            Ring.Member owner = known.members().get(known.owner(position, place));
            owners.add(owner.id() + " " + owner.clientAddress());
        }
        return owners;
    }

    /** After the loop has ended. */
    void endNameLookups() {
        nameLookups.shutdown();
    }

    // ---- Life ----

    void begin() {
        bootstrap();
        scheduleUpkeep();
    }

    void close() {
        closed = true;
        nodes.values().forEach(node -> node.connection.close());
    }

    boolean isTerminated() {
        return nodes.values().stream().allMatch(node -> node.connection.isTerminated());
    }

    long connectionsLost() {
        return connectionsLost;
    }

    private void schedule(Runnable task) {
        if (!closed) {
            var unused = loop.schedule(task, UPKEEP_NANOS);
        }
    }

    private void scheduleUpkeep() {
        schedule(() -> {
            upkeep();
            scheduleUpkeep();
        });
    }

    private void upkeep() {
        if (closed || ring == null) {
            return;
        }
        long nowNanos = System.nanoTime();
        boolean anyReady = false;
        boolean anyDown = false;
        for (Node member : members) {
            NodeConnection connection = member.connection;
            connection.forgetOldLatency(nowNanos);
            anyReady |= connection.state() == NodeConnection.State.READY;
            anyDown |= member.isLost();
            if (connection.state() == NodeConnection.State.DOWN) {
                connection.connect();
            }
        }
        if (refreshing) {
            return;
        }
        if (!anyDown) {
            searchNanos = UPKEEP_NANOS;
        } else if (nowNanos - lastRefreshNanos >= searchNanos) {
            searchNanos = Math.min(2 * searchNanos, anyReady ? REFRESH_NANOS : SEEDS_AGAIN_NANOS);
            if (anyReady) {
                refreshAnywhere();
            } else {
                // Every member has moved or died: the seeds may know where they are now.
                refresh(node(settings.seeds().get(seedTurn++ % settings.seeds().size())));
            }
            return;
        }
        if (anyReady) {
            closeFormerMembers();
        }
        if (nowNanos - lastRefreshNanos > REFRESH_NANOS) {
            refreshAnywhere(); // nodes tell of a new epoch on open streams; this is for the case that none is open
        }
    }

    // ---- Choosing ----

    /**
     * The cheapest owner that is up, rarely one that has just begun; else an owner not connected yet; else any node that is up, at the cost of a hop; else, as a
     * last resort, any remaining node. Null when the call has tried all.
     */
    @Nullable
    Node choose(Call<?> call, Ring known) {
        Node best = null;
        double bestCost = Double.MAX_VALUE;
        if (call.locate(known)) {
            long nowNanos = System.nanoTime();
            for (int place = 0; place < call.owners(); place++) {
                Node owner = members[known.owner(call.position(), place)];
                if (mayTry(call, owner)) {
                    double cost = tierOfOwner(owner, nowNanos) + cost(owner);
                    if (cost < bestCost) {
                        best = owner;
                        bestCost = cost;
                    }
                }
            }
            if (bestCost < OWNER_TO_CONNECT) {
                return best;
            }
        }
        for (Node member : members) {
            if (member != best && mayTry(call, member)) {
                double cost = tierOfOther(member) + cost(member);
                if (cost < bestCost) {
                    best = member;
                    bestCost = cost;
                }
            }
        }
        return best;
    }

    private static boolean mayTry(Call<?> call, Node node) {
        return !call.tried.contains(node) && !(node.far && call.isLocalQuorum());
    }

    private static double cost(Node node) {
        return node.connection.cost() + (node.far ? FAR : 0);
    }

    /** Null if it is clear which datacenter a local quorum means. Otherwise a read might miss the write before it. */
    @Nullable
    String objectionToLocalQuorum() {
        String own = settings.destination().datacenter();
        if (own == null ? datacenters.size() == 1 : datacenters.contains(own)) {
            return null;
        }
        return "LOCAL_QUORUM needs one of the datacenters " + datacenters + ", and this client has "
                + (own == null ? "none" : "'" + own + "'") + ": set it with QuorateClient.Builder.datacenter";
    }

    private static double tierOfOwner(Node owner, long nowNanos) {
        NodeConnection.State state = owner.connection.state();
        if (state == NodeConnection.State.IDLE) {
            owner.connection.connect(); // so that it can take its share from now on
        }
        if (owner.isInTrouble()) {
            return OWNER_IN_TROUBLE;
        }
        if (state != NodeConnection.State.READY) {
            return OWNER_TO_CONNECT;
        }
        return owner.takesTurn(nowNanos) ? 0 : OWNER_NOT_WARM;
    }

    private static double tierOfOther(Node node) {
        if (node.isInTrouble()) {
            return OTHER_IN_TROUBLE;
        }
        return node.connection.state() == NodeConnection.State.READY ? OTHER_READY : OTHER_TO_CONNECT;
    }

    boolean triedAll(Call<?> call) {
        for (Node member : members) {
            if (mayTry(call, member)) {
                return false;
            }
        }
        return true;
    }

    boolean isOwner(Call<?> call, Node node) {
        Ring known = ring;
        if (known == null || !call.locate(known)) {
            return false;
        }
        for (int place = 0; place < call.owners(); place++) {
            if (members[known.owner(call.position(), place)] == node) {
                return true;
            }
        }
        return false;
    }

    // ---- Nodes ----

    private Node node(String address) {
        return nodes.computeIfAbsent(
                address, unknown -> new Node(new NodeConnection(loop, nameLookups, connectionSettings, unknown, this)));
    }

    /** Requests go unanswered and nothing else comes either: others are asked first until the node answers a probe. */
    void suspect(Node node) {
        if (!node.suspect) {
            node.suspect = true;
            LOG.info("{} does not answer; asking others first", node);
            probe(node);
        }
    }

    private void probe(Node node) {
        if (node.probing || closed) {
            return;
        }
        node.probing = true;
        Ring known = ring;
        node.connection.fetchTopology(
                known == null ? 0 : known.epoch(), UPKEEP_NANOS, new NodeConnection.TopologyReceiver() {
                    @Override
                    public void received(NodeConnection from, @Nullable Ring newer) {
                        node.probing = false;
                        cleared(node);
                    }

                    @Override
                    public void failed(NodeConnection from, Failure failure) {
                        node.probing = false;
                        if (node.suspect) {
                            schedule(() -> probe(node));
                        }
                    }
                });
    }

    private static void cleared(Node node) {
        if (node.suspect) {
            node.suspect = false;
            LOG.info("{} answers again", node);
        }
    }

    @Override
    public @Nullable String objection(NodeConnection connection, String greetedClusterId) {
        return clusterId == null || clusterId.equals(greetedClusterId)
                ? null
                : otherCluster(greetedClusterId, clusterId);
    }

    static String otherCluster(String answering, String wanted) {
        return "the node belongs to cluster %s, this client to %s".formatted(answering, wanted);
    }

    @Override
    public void ready(NodeConnection connection) {
        Node node = nodes.get(connection.address());
        if (node == null) {
            return;
        }
        cleared(node);
        node.objection = "";
        node.greeted(connection.boot(), System.nanoTime());
        epochReported(connection, connection.epoch());
        listener.nodeReturned(node.takeAwaitingReturn());
    }

    @Override
    public void epochReported(NodeConnection connection, long epoch) {
        Ring known = ring;
        if (known == null || Long.compareUnsigned(epoch, known.epoch()) <= 0) {
            return;
        }
        if (Long.compareUnsigned(epoch, epochReported) > 0) {
            epochReported = epoch;
        }
        Node node = nodes.get(connection.address());
        if (node != null) {
            catchUp(node);
        }
    }

    /** Gets the ring that nodes have announced, as soon as the bound on asking allows. */
    private void catchUp(Node teller) {
        Ring known = ring;
        boolean behind = known != null && Long.compareUnsigned(epochReported, known.epoch()) > 0;
        if (!behind || refreshing || catchUpScheduled || closed) {
            return;
        }
        long waitNanos = lastRefreshNanos + BETWEEN_REFRESHES_NANOS - System.nanoTime();
        if (waitNanos > 0) {
            catchUpScheduled = true;
            var unused = loop.schedule(
                    () -> {
                        catchUpScheduled = false;
                        catchUp(teller);
                    },
                    waitNanos);
        } else if (teller.connection.state() == NodeConnection.State.READY) {
            refresh(teller);
        } else {
            refreshAnywhere();
        }
    }

    @Override
    public void lost(NodeConnection connection, Failure failure) {
        Node node = nodes.get(connection.address());
        if (node == null) {
            return;
        }
        if (failure.kind() == Failure.Kind.LOST || failure.kind() == Failure.Kind.ANSWERED) {
            connectionsLost++;
            LOG.info("lost the connection to {}: {}", node, failure.text());
            refreshAnywhere();
        }
        if (failure.kind() == Failure.Kind.WRONG_CLUSTER) {
            refuse(node, failure.text());
        }
        listener.nodeDidNotReturn(node.takeAwaitingReturn(), failure);
    }

    private static void refuse(Node stranger, String objection) {
        if (!objection.equals(stranger.objection)) {
            LOG.warn("{} is not used: {}", stranger, objection);
            stranger.objection = objection;
        }
    }

    /** Addresses that the program or the ring named and where another cluster answers now. */
    List<Failure> strangers() {
        return nodes.values().stream()
                .filter(node -> !node.objection.isEmpty())
                .map(node -> Failure.local(
                        Failure.Kind.WRONG_CLUSTER,
                        node.connection.node(),
                        node.connection.address(),
                        0,
                        node.objection,
                        null))
                .toList();
    }

    private void closeFormerMembers() {
        long nowNanos = System.nanoTime();
        List<Node> current = List.of(members);
        nodes.values().removeIf(node -> {
            if (current.contains(node)) {
                node.formerSinceNanos = 0;
                return false;
            }
            if (node.formerSinceNanos == 0) {
                node.formerSinceNanos = nowNanos;
            }
            boolean leave = nowNanos - node.formerSinceNanos >= FORMER_NANOS
                    && node.connection.inFlight() == 0
                    && node.awaitingReturn.isEmpty();
            if (leave) {
                node.connection.close();
            }
            return leave;
        });
    }

    // ---- Topology ----

    /** Learns the first ring from the seeds, unless that is done or under way. */
    void bootstrap() {
        if (!closed && ring == null) {
            seeds.ask();
        }
    }

    /** A call has waited for the first ring as long as it can: the answers that are there have to do. */
    void makeDoWithSeeds() {
        seeds.decide();
    }

    /** Why seeds could not tell the ring, so far. */
    List<Failure> seedFailures() {
        return seeds.failures();
    }

    private void begin(Ring first) {
        String objection = install(first);
        if (objection == null) {
            listener.topologyKnown();
        } else {
            listener.topologyUnavailable(
                    List.of(Failure.local(Failure.Kind.WRONG_CLUSTER, "", "seeds", 0, objection, null)));
        }
    }

    private static void logMembers(List<Node> before, List<Node> now, Ring newer) {
        List<Node> come = now.stream().filter(node -> !before.contains(node)).toList();
        List<Node> gone = before.stream().filter(node -> !now.contains(node)).toList();
        if (!come.isEmpty() || !gone.isEmpty()) {
            LOG.info(
                    "cluster {}: {} nodes, ring epoch {}; new {}, gone {}",
                    newer.clusterId(),
                    now.size(),
                    newer.epoch(),
                    come,
                    gone);
        }
    }

    private void refreshAnywhere() {
        for (Node member : members) {
            if (member.connection.state() == NodeConnection.State.READY && !member.suspect) {
                refresh(member);
                return;
            }
        }
    }

    private void refresh(Node from) {
        Ring known = ring;
        if (refreshing || closed || known == null) {
            return;
        }
        refreshing = true;
        lastRefreshNanos = System.nanoTime();
        boolean seeking = Arrays.stream(members).anyMatch(Node::isLost);
        from.connection.fetchTopology(
                seeking ? 0 : known.epoch(),
                settings.timeouts().request().toNanos(),
                new NodeConnection.TopologyReceiver() {
                    @Override
                    public void received(NodeConnection connection, @Nullable Ring newer) {
                        refreshing = false;
                        String objection = newer == null ? null : install(newer);
                        if (objection != null) {
                            refuse(from, objection);
                        }
                        catchUp(from);
                    }

                    @Override
                    public void failed(NodeConnection connection, Failure failure) {
                        refreshing = false; // the next loss or greeting, or the next turn of upkeep, asks again
                        catchUp(from);
                    }
                });
    }

    /**
     * Asks this node for a newer ring at once, for calls that wait.
     *
     * @param timeoutNanos is raised to the attempt timeout
     * @param done receives null if the ring is now at least as new as the node's
     */
    void refreshNow(Node from, long timeoutNanos, Consumer<@Nullable Failure> done) {
        Ring known = ring;
        from.connection.fetchTopology(
                known == null ? 0 : known.epoch(),
                Math.max(timeoutNanos, settings.timeouts().attempt().toNanos()),
                new NodeConnection.TopologyReceiver() {
                    @Override
                    public void received(NodeConnection connection, @Nullable Ring newer) {
                        String objection = newer == null || closed ? null : install(newer);
                        if (objection == null) {
                            done.accept(null);
                        } else {
                            refuse(from, objection);
                            done.accept(Failure.local(
                                    Failure.Kind.WRONG_CLUSTER, from.id, connection.address(), 0, objection, null));
                        }
                    }

                    @Override
                    public void failed(NodeConnection connection, Failure failure) {
                        done.accept(failure);
                    }
                });
    }

    /**
     * The ring of the present epoch with the addresses of members that were lost and are elsewhere now; null when there are none. Founding
     * nodes move so, when their files were edited: the ring itself does not change by it.
     */
    private @Nullable Ring found(Ring present, Ring sameEpoch) {
        Map<String, String> told = new HashMap<>();
        sameEpoch.members().forEach(member -> told.put(member.id(), member.clientAddress()));
        List<Ring.Member> placed = new ArrayList<>();
        for (int i = 0; i < members.length; i++) {
            Ring.Member member = present.members().get(i);
            String address = members[i].isLost() ? told.get(member.id()) : null;
            placed.add(address == null ? member : new Ring.Member(member.id(), address, member.datacenter()));
        }
        return placed.equals(present.members()) ? null : present.withMembers(placed);
    }

    /** Null when the ring is now in use, or not newer; else why it cannot be used. */
    private @Nullable String install(Ring told) {
        if (clusterId != null && !clusterId.equals(told.clusterId())) {
            return otherCluster(told.clusterId(), clusterId);
        }
        Ring known = ring;
        Ring newer = told;
        if (known != null && Long.compareUnsigned(told.epoch(), known.epoch()) <= 0) {
            newer = told.epoch() == known.epoch() ? found(known, told) : null;
        }
        if (newer == null) {
            return null;
        }
        if (newer.members().isEmpty()) {
            return "the topology names no nodes";
        }
        clusterId = newer.clusterId();
        // A node that joins with another label changes nothing until it owns slots.
        datacenters = Arrays.stream(newer.owners())
                .distinct()
                .mapToObj(newer.members()::get)
                .map(Ring.Member::datacenter)
                .distinct()
                .sorted()
                .toList();
        String named = settings.destination().datacenter();
        String own = named == null && datacenters.size() == 1 ? datacenters.get(0) : named;
        Node[] next = new Node[newer.members().size()];
        for (int i = 0; i < next.length; i++) {
            Ring.Member member = newer.members().get(i);
            next[i] = node(member.clientAddress());
            next[i].id = member.id();
            next[i].far = own != null && !own.equals(member.datacenter());
        }
        List<Node> before = List.of(members);
        members = next;
        ring = newer;
        closeFormerMembers();
        if (known == null) {
            LOG.info("cluster {}: {} nodes, ring epoch {}", clusterId, next.length, newer.epoch());
        } else {
            logMembers(before, List.of(next), newer);
        }
        return null;
    }
}
