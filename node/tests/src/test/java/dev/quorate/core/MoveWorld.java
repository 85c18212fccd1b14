package dev.quorate.core;

import dev.quorate.core.antientropy.AntiEntropyConfig;
import dev.quorate.core.hints.HintConfig;
import dev.quorate.core.link.LinkConfig;
import dev.quorate.core.membership.MembershipConfig;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Check;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.Mode;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.LifecycleConfig;
import dev.quorate.core.node.NodeServices;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientGet;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.peer.Announcement;
import dev.quorate.core.peer.GossipNews;
import dev.quorate.core.peer.Heartbeat;
import dev.quorate.core.peer.MoveReport;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.ReplicationConfig;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.KeyHasher;
import dev.quorate.core.ring.Member;
import dev.quorate.core.ring.Move;
import dev.quorate.core.ring.RingEdit;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.RingVersion;
import dev.quorate.core.ring.SlotTable;
import dev.quorate.core.storage.Table;
import dev.quorate.core.transfer.TransferConfig;
import dev.quorate.core.transfer.TransferStatus;
import dev.quorate.core.version.RecordCodec;
import dev.quorate.core.version.Sibling;
import dev.quorate.simulation.world.SimMessage;
import dev.quorate.simulation.world.Testbed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Five nodes and a ring of one slot that moves to and fro between the first and the fourth. Meanwhile clients write and
 * read, nodes crash, messages are late or lost, and nodes learn of changes of the ring at different times. The seed
 * determines all events.
 *
 * <p>The nodes do not gossip: no node is ever declared DOWN here, and the test decides which node uses which ring.
 */
final class MoveWorld extends Testbed<MoveWorld.Node> {
    private static final NodeId FIRST = new NodeId(1);
    private static final NodeId FOURTH = new NodeId(4);
    private static final int NODES = 5;
    private static final List<String> KEYS = List.of("a", "b");
    private static final int MAX_WRITES = 48;
    private static final Duration CLIENT_TIMEOUT = Duration.ofSeconds(1);

    private static final TransferConfig QUICK = new TransferConfig(
            2,
            2,
            Duration.ofMillis(100),
            Duration.ofMillis(300),
            Duration.ofMillis(40),
            Duration.ofMillis(400),
            Duration.ofMillis(200),
            1,
            Duration.ofMillis(200),
            100_000,
            50L << 20);

    private static final AntiEntropyConfig EXCHANGES = new AntiEntropyConfig(
            true,
            Duration.ofSeconds(3),
            Duration.ofMillis(100),
            Duration.ofMillis(500),
            Duration.ofMillis(500),
            4,
            50_000,
            32 << 20,
            Duration.ofDays(14));

    private static final HintConfig HANDOFF =
            new HintConfig(Duration.ZERO, Duration.ZERO, 5000, 16L << 20, 4, Duration.ofHours(24));

    private static final Duration NEVER = Duration.ofDays(10_000);

    private static final MembershipConfig NO_GOSSIP = new MembershipConfig(
            NEVER, 1, NEVER.multipliedBy(2), Duration.ofMillis(500), Duration.ofSeconds(1), 0, NEVER.multipliedBy(3));

    private static final List<Bucket> BUCKETS = List.of(new Bucket("default", 1, 3, 2, 2, Bucket.BlindWrites.SIBLING));

    private final SplittableRandom random;
    // Requests to the voters and their answers, on their way.
    private final List<Runnable> ofRegister = new ArrayList<>();
    private final List<RingState> rings = new ArrayList<>();
    private final SortedMap<String, SortedSet<String>> strictlyAcknowledged = new TreeMap<>();
    private final SortedMap<String, SortedSet<String>> acknowledged = new TreeMap<>();
    private final double slowRegister;
    private final double syncs;
    private final double reads;
    private final boolean exchanges;
    private final double cuts;
    private final double restarts;
    private final double losses;
    private final boolean repairs;
    private final int[] pace;
    private final SortedSet<Integer> cut = new TreeSet<>();
    private int wipes;
    private @Nullable RingVersion announced;
    private int announcements;
    private boolean admitsLostDisks = true;
    private boolean losesFlippingDisk;
    private int writes;
    private boolean chaos;

    // Strict reads that missed an earlier strictly acknowledged write.
    private final List<String> staleReads = new ArrayList<>();
    private final SortedMap<String, Integer> seen = new TreeMap<>();

    MoveWorld(long seed) {
        super(seed);
        this.random = new SplittableRandom(seed * 7919 + 13);
        this.slowRegister = pick(0, 0.8, 0.95, 0.99);
        this.syncs = pick(0, 0, 0.3);
        this.reads = pick(0, 0, 0.1);
        this.exchanges = random.nextInt(3) == 0;
        this.cuts = pick(0, 0.3, 0.7);
        this.restarts = pick(0.1, 0.3, 1);
        this.losses = pick(0.05, 0.3, 0.3);
        this.repairs = random.nextInt(3) == 0;
        this.wipes = random.nextInt(2);
        this.pace = List.of(new int[] {0, 0, 1}, new int[] {0, 1, 2}, new int[] {0, 2, 4})
                .get(random.nextInt(3));
        List<Member> members = CoreNode.members(NODES);
        rings.add(RingState.of(SlotTable.of(1, 0, members, List.of(List.of(FIRST, new NodeId(2), new NodeId(3))))));
        for (String key : KEYS) {
            strictlyAcknowledged.put(key, new TreeSet<>());
            acknowledged.put(key, new TreeSet<>());
        }
        members.forEach(member -> add(new Node(member.id())));
        // The owners start on empty disks, and answer reads once they have compared the slot.
        pass(Duration.ofMillis(100));
        nodes().forEach(node -> Check.state(
                node.core().shard().replica().recovering().count() == 0, "%s is still recovering", node.id));
    }

    /** Plants a mistake: a node that lost its disk takes its moves for new ones. */
    MoveWorld trustingEmptyDisks() {
        admitsLostDisks = false;
        return this;
    }

    /** The one disk that may be lost is that of an old owner which has asked for the end of its move. */
    MoveWorld losingAFlippingDisk() {
        losesFlippingDisk = true;
        wipes = 1;
        return this;
    }

    private double pick(double... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private boolean chance(double probability) {
        return random.nextDouble() < probability;
    }

    private void note(String what) {
        seen.merge(what, 1, Integer::sum);
    }

    /** The number of events, by name. */
    SortedMap<String, Integer> seen() {
        return seen;
    }

    private Node anyNode() {
        return node(1 + random.nextInt(NODES));
    }

    private RingState committed() {
        return rings.get(rings.size() - 1);
    }

    private void commit(UnaryOperator<RingEdit> change) {
        rings.add(change.apply(committed().edit()).build());
    }

    /** Runs so many random steps, then heals everything. Returns the violations. */
    List<String> run(int steps) {
        chaos = true;
        lose(message -> isClientWrite(message) && chance(losses));
        for (int i = 0; i < steps; i++) {
            step();
            deliverPings();
            announceOldestRing();
        }
        List<String> problems = settle();
        problems.addAll(0, staleReads);
        return problems;
    }

    /** A step delivers only a message or two. If pings waited among them, few moves would get far enough to show a mistake. */
    private void deliverPings() {
        for (int i = 0; i < onTheWay().size(); ) {
            if (onTheWay().get(i).request() instanceof PeerRequest.Ping) {
                deliver(onTheWay().remove(i));
            } else {
                i++;
            }
        }
    }

    private static boolean isClientWrite(SimMessage message) {
        return message.isRequest()
                && message.request() instanceof PeerRequest.Replicate replicate
                && replicate.cause() == PeerRequest.Cause.CLIENT
                && replicate.moveAttempt() == null;
    }

    /** Most runs have no exchanges before the end, except those that copy the slot: they would hide lost writes. */
    @Override
    protected boolean refuses(SimMessage message) {
        return chaos
                && !exchanges
                && message.request() instanceof PeerRequest.CompareRoots
                && !List.of(FIRST, FOURTH).containsAll(List.of(message.from(), message.to()));
    }

    /**
     * In place of gossip, every node seems to announce the oldest ring in use. An old owner then purges as early as it
     * may, and no node learns of a later ring this way.
     */
    private void announceOldestRing() {
        RingVersion oldest = committed().version();
        for (Node node : nodes()) {
            if (node.isUp() && node.ring.version().compareTo(oldest) < 0) {
                oldest = node.ring.version();
            }
        }
        if (!oldest.equals(announced)) {
            announced = oldest;
            Announcement announcement = new Announcement(
                    Heartbeat.of(1, ++announcements), 1, Announcement.Status.UP, oldest.packed(), 0, List.of(), null);
            nodes().forEach(to -> nodes().forEach(from -> to.hear(from.id, announcement)));
        }
    }

    private void step() {
        for (int i = pace[random.nextInt(pace.length)]; i > 0; i--) {
            deliverOne();
        }
        // Most events happen while the slot may have changed hands without its old owner's knowledge.
        boolean tense = nodes().stream().anyMatch(Node::isFlipping);
        if (tense && chance(0.3)) {
            if (chance(0.5)) {
                write();
            } else {
                read();
            }
            return;
        }
        double what = random.nextDouble();
        if (what < 0.04) {
            write();
        } else if (what < 0.16) {
            read();
        } else if (what < 0.20) {
            changeRing();
        } else if (what < 0.21) {
            Node node = anyNode();
            int pair = pair(node.id.number(), anyNode().id.number());
            if (chance(cuts)) {
                cut.add(pair);
            } else {
                cut.remove(pair);
            }
            separate((from, to) -> cut.contains(pair(from, to)));
        } else if (what < 0.45) {
            deliverOne();
        } else if (what < 0.52) {
            Node node =
                    nodes().stream().filter(each -> !each.isUp()).findFirst().orElse(anyNode());
            if (!node.isUp()) {
                if (chance(restarts)) {
                    node.restart();
                }
            } else {
                RingState later = rings.get(random.nextInt(rings.indexOf(node.ring), rings.size()));
                boolean changesHands = !later.table().equals(node.ring.table());
                if (!changesHands || !chance(slowRegister)) {
                    node.learn(later);
                }
            }
        } else if (what < 0.53) {
            crash();
        } else if (what < 0.60) {
            holdOrRelease(anyNode());
        } else {
            passWithoutDelivery(Duration.ofMillis(random.nextInt(20)));
        }
    }

    private void holdOrRelease(Node node) {
        if (node.isUp() && chance(syncs)) {
            node.storage.holdSyncs();
        } else if (node.isUp() && chance(reads)) {
            node.storage.holdReads();
        } else {
            node.storage.sync();
            node.storage.releaseReads();
        }
    }

    /** Half of the time a node that has the latest ring, or one that does not. */
    private Node coordinator(boolean upToDate) {
        Node any = anyNode();
        if (chance(0.5)) {
            return any;
        }
        int from = random.nextInt(NODES);
        for (int i = 0; i < NODES; i++) {
            Node node = node(1 + (from + i) % NODES);
            if (node.isUp() && upToDate == node.ring.equals(committed())) {
                return node;
            }
        }
        return any;
    }

    private void write() {
        Node coordinator = coordinator(true);
        if (!coordinator.isUp() || writes == MAX_WRITES) {
            return;
        }
        String key = KEYS.get(random.nextInt(KEYS.size()));
        String value = "w" + ++writes;
        Mode mode = random.nextInt(5) < 3 ? Mode.STRICT : Mode.SLOPPY;
        ClientWrite write = new ClientWrite(
                "",
                Bytes.utf8(key),
                Bytes.utf8(value),
                Bytes.EMPTY,
                Consistency.DEFAULT,
                OptionalInt.empty(),
                OptionalInt.empty(),
                false,
                false,
                Bytes.EMPTY,
                1,
                mode);
        note("writes");
        coordinator.core().router().write(write, CLIENT_TIMEOUT).thenAccept(result -> {
            ClientAnswer answer = result.match(answered -> answered, failure -> null);
            if (answer == null) {
                return;
            }
            note("writes acknowledged");
            acknowledged.get(key).add(value);
            if (answer.report().strict()) {
                strictlyAcknowledged.get(key).add(value);
            }
        });
    }

    private void read() {
        Node coordinator = coordinator(false);
        if (!coordinator.isUp()) {
            return;
        }
        String key = KEYS.get(random.nextInt(KEYS.size()));
        SortedSet<String> must = new TreeSet<>(strictlyAcknowledged.get(key));
        ClientGet get = new ClientGet(
                "", Bytes.utf8(key), Consistency.DEFAULT, OptionalInt.empty(), OptionalInt.empty(), Mode.STRICT);
        note("reads");
        coordinator.core().router().get(get, CLIENT_TIMEOUT).thenAccept(result -> {
            ClientAnswer answer = result.match(answered -> answered, failure -> null);
            if (answer == null) {
                return;
            }
            note("reads answered");
            must.removeAll(valuesOf(answer.siblings()));
            if (!must.isEmpty()) {
                staleReads.add("stale read: " + key + " misses " + must + " by " + answer.report());
            }
        });
    }

    private static List<String> valuesOf(List<Sibling> siblings) {
        return siblings.stream().map(sibling -> sibling.value().utf8()).toList();
    }

    /** Plans a move if there is none, or sometimes cancels it. */
    private void changeRing() {
        RingState ring = committed();
        if (!ring.moves().isEmpty()) {
            if (chance(0.06)) {
                Move move = ring.moves().get(0);
                commit(edit -> edit.cancel(move));
                note("cancels");
            }
            return;
        }
        NodeId from = ring.table().owners(0).get(0);
        NodeId to = from.equals(FIRST) ? FOURTH : FIRST;
        commit(edit -> edit.plan(Move.MoveKind.MOVE, 0, 0, from, to));
        for (NodeId each : List.of(from, to)) {
            if (node(each).isUp() && chance(0.8)) {
                node(each).learn(committed());
            }
        }
    }

    private void crash() {
        long up = nodes().stream().filter(node -> node.isUp()).count();
        Node node = chance(0.6) ? node(chance(0.5) ? FIRST : FOURTH) : anyNode();
        if (chance(0.5)) {
            // Where it matters most.
            node = nodes().stream()
                    .filter(Node::isFlipping)
                    .findFirst()
                    .map(source -> chance(0.6) ? source : node(source.id.equals(FIRST) ? FOURTH : FIRST))
                    .orElse(node);
        }
        if (node.isUp() && up > 3) {
            note("crashes");
            boolean flipping = node.isFlipping();
            node.fail();
            if (wipes > 0 && (losesFlippingDisk ? flipping : chance(0.3))) {
                // One of the two disks with an acknowledged write may be lost.
                wipes--;
                note("disks lost");
                node.storage.clear();
                node.forgetful = true;
                node.ring = rings.get(0);
            }
        }
    }

    private int messages() {
        return onTheWay().size() + ofRegister.size();
    }

    private void deliverOne() {
        if (messages() == 0) {
            return;
        }
        int index = random.nextInt(messages());
        boolean lost = chaos && chance(0.03);
        if (index >= ofRegister.size()) {
            SimMessage message = onTheWay().remove(index - ofRegister.size());
            if (!lost) {
                deliver(message);
            }
        } else if (!chaos || !chance(slowRegister)) {
            Runnable message = ofRegister.remove(index);
            if (!lost) {
                message.run();
            }
        }
    }

    /**
     * All nodes come back, all messages arrive, and the move ends: then no acknowledged write may be missing, and no
     * hint may be left.
     */
    private List<String> settle() {
        chaos = false;
        heal();
        for (Node node : nodes()) {
            node.storage.sync();
            node.storage.releaseReads();
            if (!node.isUp()) {
                node.restart();
            }
        }
        for (int round = 0; round < 600 && (round < 400 || !isQuiet()); round++) {
            for (Node node : nodes()) {
                node.learn(committed());
            }
            announceOldestRing();
            while (messages() > 0) {
                deliverOne();
            }
            passWithoutDelivery(Duration.ofMillis(50));
        }
        List<String> problems = new ArrayList<>();
        RingState ring = committed();
        if (!ring.moves().isEmpty()) {
            problems.add("the move does not end: "
                    + node(ring.moves().get(0).from())
                            .core()
                            .shard()
                            .transfers()
                            .status());
        }
        for (NodeId owner : ring.table().owners(0)) {
            for (String key : KEYS) {
                SortedSet<String> missing = new TreeSet<>(acknowledged.get(key));
                missing.removeAll(node(owner).holds(key));
                if (!missing.isEmpty()) {
                    problems.add(owner + " lacks " + missing + " of " + key);
                }
            }
        }
        for (Node node : nodes()) {
            if (node.keepsHints()) {
                problems.add(node.id + " keeps hints");
            }
            if (!ring.table().owns(node.id, 0)
                    && node.core().shard().replica().tree().root(0, 1 << 16).count() > 0) {
                problems.add(node.id + " has data of a slot that it does not own: "
                        + node.core().shard().transfers().status());
            }
        }
        return problems;
    }

    private boolean isQuiet() {
        if (!committed().moves().isEmpty()) {
            return false;
        }
        for (Node node : nodes()) {
            if (!node.core().shard().transfers().isIdle() || node.keepsHints()) {
                return false;
            }
        }
        return true;
    }

    private static int pair(int one, int other) {
        return 1 << one | 1 << other;
    }

    /** Most runs have no read repair: it would hide whether other mechanisms repair a replica. */
    private ReplicationConfig replication() {
        ReplicationConfig d = ReplicationConfig.DEFAULTS;
        return new ReplicationConfig(
                d.defaultTimeout(),
                d.maxTimeout(),
                d.hedgeAfter(),
                d.hedgeBudget(),
                repairs ? d.compareProbability() : 0,
                repairs ? d.repairsPerSecond() : 0,
                d.standInAfter(),
                d.hintBytesPerOwner(),
                d.maxRecordBytes(),
                d.maxSiblings());
    }

    final class Node extends CoreNode {
        private boolean forgetful;

        Node(NodeId id) {
            super(MoveWorld.this, id, committed());
        }

        @Override
        NodeConfig config() {
            return new NodeConfig(
                    id,
                    1,
                    ring,
                    SECRET,
                    SECRET,
                    BUCKETS,
                    replication(),
                    NO_GOSSIP,
                    EXCHANGES,
                    HANDOFF,
                    QUICK,
                    LinkConfig.DEFAULTS,
                    Duration.ZERO,
                    LifecycleConfig.DEFAULTS);
        }

        @Override
        TestRegister register(NodeServices whole) {
            return new Register(whole);
        }

        /** Crashes; half of the time the others notice it at once. */
        void fail() {
            if (chance(0.5)) {
                breakConnections();
            }
            crash();
            storage.sync();
            storage.releaseReads();
        }

        void restart() {
            onTheWay()
                    .removeIf(
                            message -> message.from().equals(id) || message.to().equals(id));
            start();
            Check.state(hasStarted(), "%s does not start", id);
            announced = null;
            if (forgetful) {
                // It has only its first ring, and learns the present one from the voters before it serves.
                learn(committed());
            }
        }

        boolean isFlipping() {
            return isUp()
                    && core().shard().transfers().status().stream()
                            .anyMatch(status -> status.state() == TransferStatus.State.FLIPPING);
        }

        void learn(RingState later) {
            if (isUp() && later.version().compareTo(ring.version()) > 0) {
                adopt(later);
                forgetful &= !later.equals(committed());
            }
        }

        void hear(NodeId from, Announcement announcement) {
            if (isUp() && !from.equals(id)) {
                GossipNews news =
                        new GossipNews(List.of(new GossipNews.Item(from.number(), announcement.since(), announcement)));
                core().router().onPeerRequest(from, new PeerRequest.GossipDelta(news), CLIENT_TIMEOUT, reply -> {});
            }
        }

        boolean keepsHints() {
            return !storage.content(Table.HINTS).isEmpty();
        }

        List<String> holds(String key) {
            KeyHash hash = new KeyHasher(SECRET).hash(new Key(1, Bytes.utf8(key)));
            Bytes stored = storage.content(Table.DATA).get(hash.toBytes());
            return stored == null
                    ? List.of()
                    : valuesOf(new RecordCodec().decode(stored).object().siblings());
        }

        /** The register as this node reaches it: requests and answers may be late or lost. */
        private final class Register extends TestRegister {
            Register(NodeServices whole) {
                super(whole);
            }

            @Override
            public boolean hasUnrecordedLoss() {
                return false;
            }

            @Override
            public boolean mayHaveForgottenReports() {
                return forgetful && admitsLostDisks;
            }

            @Override
            public void report(MoveReport report, Consumer<MoveReport.ReportOutcome> done) {
                long mine = startNo();
                ofRegister.add(() -> {
                    Move move = committed().currentMove(0);
                    UnaryOperator<RingEdit> change = changeOf(report, committed());
                    boolean underWay = change != null;
                    if (underWay) {
                        commit(change);
                        note(report instanceof MoveReport.Finished ? "flips" : "begun again");
                        if (chance(0.5)) {
                            node(move.to()).learn(committed());
                        }
                    }
                    RingState known = committed();
                    ofRegister.add(() -> {
                        if (isUp() && mine == startNo()) {
                            done.accept(
                                    underWay ? MoveReport.ReportOutcome.DONE : MoveReport.ReportOutcome.NOT_UNDER_WAY);
                            learn(known);
                        }
                    });
                });
            }
        }
    }
}
