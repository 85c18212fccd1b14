package dev.quorate.sdk;

import dev.quorate.sdk.attempts.Failure;
import dev.quorate.sdk.routing.Ring;
import dev.quorate.sdk.transport.ClientLoop;
import dev.quorate.sdk.transport.NodeConnection;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the client knows of the cluster: the ring and its members. Passes the events of connections on to {@link Nodes},
 * {@link RingFetcher} and the calls that wait. Confined to the client's loop, except for reading the ring.
 */
final class Cluster implements NodeConnection.Watcher {
    /** Receives the events that calls may be waiting for. */
    interface Listener {
        /** The first ring is there. */
        void topologyKnown();

        /** No seed could tell the ring. */
        void topologyUnavailable(List<Failure> seedFailures);

        /** A gateway has greeted from another datacenter, and is about to get the calls that wait for it. */
        void gatewayIsFar(Node gateway);
    }

    private static final String AFTER_MISMATCH =
            "; check the address, or make a new client if the cluster was replaced";

    private static final Logger LOG = LoggerFactory.getLogger(QuorateClient.class);
    static final long UPKEEP_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** Behind a gateway the members may stay out of reach for good, so the client tries them less often. */
    private static final int UPKEEPS_PER_TRY_BEHIND_GATEWAY = 10;

    /** Ten seconds, so that a short program does not pay for it. */
    private static final int UPKEEPS_UNTIL_WARM_UP = 20;

    private final ClientSettings settings;
    private final ClientLoop loop;
    private final Listener listener;
    private final Nodes nodes;
    private final Gateways gateways;
    private final NodeChoice choice;
    private final RingFetcher fetcher;

    private volatile @Nullable Ring ring;
    private @Nullable String clusterId;

    /** In the order of the ring's members. */
    private Node[] members = new Node[0];

    private List<String> datacenters = List.of();
    private final Seeds seeds;
    private long connectionsLost;
    private long upkeeps;
    private boolean closed;

    Cluster(ClientSettings settings, ClientLoop loop, Listener listener) {
        this.settings = settings;
        this.loop = loop;
        this.listener = listener;
        this.clusterId = settings.destination().clusterId();
        nodes = new Nodes(settings, loop, this);
        gateways = new Gateways(settings, nodes);
        choice = new NodeChoice(gateways);
        fetcher = new RingFetcher(settings, loop, this, nodes);
        seeds = new Seeds(
                settings,
                loop,
                address -> nodes.at(address).connection,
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
        long position = known.position(placed, key);
        List<String> owners = new ArrayList<>();
        for (int place = 0; place < placed.owners(); place++) {
            Ring.Member owner = known.members().get(known.owner(position, place));
            owners.add(owner.id() + " " + owner.clientAddress());
        }
        return owners;
    }

    // ---- Life ----

    void begin() {
        bootstrap();
        scheduleUpkeep();
    }

    void close() {
        closed = true;
        fetcher.close();
        nodes.close();
    }

    Nodes nodes() {
        return nodes;
    }

    Gateways gateways() {
        return gateways;
    }

    NodeChoice choice() {
        return choice;
    }

    RingFetcher fetcher() {
        return fetcher;
    }

    long connectionsLost() {
        return connectionsLost;
    }

    private void scheduleUpkeep() {
        if (!closed) {
            loop.schedule(
                    () -> {
                        upkeep();
                        scheduleUpkeep();
                    },
                    UPKEEP_NANOS);
        }
    }

    private void upkeep() {
        if (closed || ring == null) {
            return;
        }
        long nowNanos = loop.nanos();
        List<Node> inUse = nodesInUse();
        boolean anyReady = inUse.stream().anyMatch(Node::isConnected);
        if (++upkeeps == UPKEEPS_UNTIL_WARM_UP) {
            nodes.warmUpFailover();
        }
        boolean triesMembers = upkeeps % UPKEEPS_PER_TRY_BEHIND_GATEWAY == 0 || !anyReady || !gateways.areTheOnlyWay();
        for (Node node : inUse) {
            NodeConnection connection = node.connection;
            connection.upkeep(nowNanos);
            if (connection.state() == NodeConnection.State.DOWN && (triesMembers || gateways.contains(connection))) {
                connection.connect();
            }
        }
        nodes.presentToken();
        if (anyReady) {
            nodes.closeAllBut(inUse);
        }
        fetcher.upkeep(nowNanos, anyReady, hasLostMember());
    }

    /** The members, and the gateways too while no member is connected. */
    private List<Node> nodesInUse() {
        List<Node> inUse = new ArrayList<>(List.of(members));
        if (inUse.stream().noneMatch(Node::isConnected)) {
            inUse.addAll(gateways.open());
        }
        return inUse;
    }

    /** A node that can be asked for the ring; null if there is none. */
    @Nullable
    Node readyNode() {
        long nowNanos = loop.nanos();
        return nodesInUse().stream()
                .filter(Node::isConnected)
                .min(Comparator.comparing(node -> node.seemsUnfit(nowNanos)))
                .orElse(null);
    }

    boolean hasLostMember() {
        return Arrays.stream(members).anyMatch(Node::isLost);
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

    // ---- Events of connections ----

    @Override
    public @Nullable String objection(NodeConnection connection, String greetedClusterId) {
        return clusterId == null || clusterId.equals(greetedClusterId)
                ? null
                : otherCluster(greetedClusterId, clusterId) + AFTER_MISMATCH;
    }

    @Override
    public boolean isGateway(NodeConnection connection) {
        return gateways.contains(connection);
    }

    static String otherCluster(String answering, String wanted) {
        return "the node belongs to cluster %s, this client to %s".formatted(answering, wanted);
    }

    @Override
    public void ready(NodeConnection connection) {
        Node node = nodes.of(connection);
        if (node == null) {
            return;
        }
        node.objection = "";
        gateways.connectionChanged(node);
        if (node.far && isGateway(connection)) {
            listener.gatewayIsFar(node);
        }
        epochReported(connection, connection.epoch());
        node.takeAwaitingReturn().forEach(call -> call.driver.awaitGreeting(node));
    }

    @Override
    public void epochReported(NodeConnection connection, long epoch) {
        Ring known = ring;
        if (known == null || Long.compareUnsigned(epoch, known.epoch()) <= 0) {
            return;
        }
        Node node = nodes.of(connection);
        if (node != null) {
            fetcher.announced(node, epoch);
        }
    }

    @Override
    public void lost(NodeConnection connection, Failure failure) {
        Node node = nodes.of(connection);
        if (node == null) {
            return;
        }
        gateways.connectionChanged(node);
        if (failure.kind() == Failure.Kind.LOST || failure.kind() == Failure.Kind.ANSWERED) {
            connectionsLost++;
            LOG.info("lost the connection to {}: {}", node, failure.text());
            fetcher.refreshAnywhere();
        }
        if (failure.kind() == Failure.Kind.WRONG_CLUSTER) {
            Nodes.refuse(node, failure.text());
        }
        for (Call<?> call : node.takeAwaitingReturn()) {
            call.attempts.didNotReturn(failure);
        }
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

    /**
     * The ring of the present epoch with the addresses of members that were lost and are elsewhere now; null when there are none. Founding
     * nodes move so, when their files were edited: the ring itself does not change by it.
     */
    private @Nullable Ring found(Ring present, Ring sameEpoch) {
        Map<String, String> told = new HashMap<>();
        // This follows each lost connection, when all calls would wait for the JVM to link a lambda or a record's
        // equals.
        for (Ring.Member member : sameEpoch.members()) {
            told.put(member.id(), member.clientAddress());
        }
        List<Ring.Member> placed = new ArrayList<>(present.members());
        boolean moved = false;
        for (int i = 0; i < members.length; i++) {
            Ring.Member member = placed.get(i);
            String address = members[i].isLost() ? told.get(member.id()) : null;
            if (address != null && !address.equals(member.clientAddress())) {
                placed.set(i, new Ring.Member(member.id(), address, member.datacenter()));
                moved = true;
            }
        }
        return moved ? present.withMembers(placed) : null;
    }

    /** Null when the ring is now in use, or not newer; else why it cannot be used. */
    @Nullable
    String install(Ring told) {
        if (clusterId != null && !clusterId.equals(told.clusterId())) {
            return otherCluster(told.clusterId(), clusterId) + AFTER_MISMATCH;
        }
        Ring known = ring;
        Ring newer = told;
        boolean migrated = known != null && told.epoch() == known.epoch() && told.level() > known.level();
        if (known != null && !migrated && Long.compareUnsigned(told.epoch(), known.epoch()) <= 0) {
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
            next[i] = nodes.at(member.clientAddress());
            next[i].id = member.id();
            next[i].far = own != null && !own.equals(member.datacenter());
        }
        List<Node> before = List.of(members);
        members = next;
        ring = newer;
        choice.ringChanged(newer, next);
        gateways.membersChanged(List.of(next));
        nodes.closeAllBut(nodesInUse());
        if (known == null) {
            LOG.info("cluster {}: {} nodes, ring epoch {}", clusterId, next.length, newer.epoch());
        } else {
            logMembers(before, List.of(next), newer);
        }
        return null;
    }
}
