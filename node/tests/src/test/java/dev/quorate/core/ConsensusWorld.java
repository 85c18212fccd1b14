package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.antientropy.AntiEntropyConfig;
import dev.quorate.core.hints.HintConfig;
import dev.quorate.core.link.LinkConfig;
import dev.quorate.core.membership.MembershipConfig;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.Mode;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.LifecycleConfig;
import dev.quorate.core.node.NodeServices;
import dev.quorate.core.operation.ClientScan;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Result;
import dev.quorate.core.peer.MoveReport;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.ReplicationConfig;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.ring.Member;
import dev.quorate.core.ring.Move;
import dev.quorate.core.ring.RingEdit;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.SlotTable;
import dev.quorate.core.storage.Table;
import dev.quorate.core.transfer.TransferConfig;
import dev.quorate.core.transfer.TransferStatus;
import dev.quorate.core.version.Ballots;
import dev.quorate.simulation.check.RegisterCall;
import dev.quorate.simulation.check.RegisterCall.Verb;
import dev.quorate.simulation.check.RegisterHistory;
import dev.quorate.simulation.world.SimMessage;
import dev.quorate.simulation.world.Testbed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * Five nodes and one slot with a linearizable bucket. The owners are the first nodes, in their order. Rings spread only as the test says, and records
 * are exchanged only for a recovery or a move, so owners that differ stay so.
 */
final class ConsensusWorld extends Testbed<ConsensusWorld.Node> {
    static final int A = 1;
    static final int B = 2;
    static final int C = 3;
    static final int D = 4;
    static final int E = 5;
    static final String KEY = "k";
    static final long FIRST_VERSION = (1L << 52) + 7;

    /** How long a round waits for votes. */
    static final Duration PATIENCE = Duration.ofSeconds(15);

    static final Duration TIMEOUT = PATIENCE.multipliedBy(2);

    /** Enough for a few failed rounds. */
    private static final Duration MOMENT = Duration.ofMillis(600);

    private static final Key STORED_KEY = new Key(1, Bytes.utf8(KEY));
    private static final ReplicationConfig REPLICATION = new ReplicationConfig(
            TIMEOUT, TIMEOUT, Duration.ofMillis(20), 0, 0, 0, Duration.ofMillis(100), 1 << 20, 10 << 10, 32);
    private static final TransferConfig TRANSFERS = new TransferConfig(
            2,
            2,
            PATIENCE,
            PATIENCE,
            Duration.ofMillis(100),
            TIMEOUT,
            TIMEOUT,
            256,
            Duration.ofMillis(5),
            100_000,
            50L << 20);
    private static final AntiEntropyConfig EXCHANGES = new AntiEntropyConfig(
            true,
            Duration.ofDays(1),
            Duration.ofMillis(10),
            Duration.ofMillis(100),
            PATIENCE,
            4,
            50_000,
            32 << 20,
            Duration.ofDays(14));

    private final Bucket bucket;
    private final LifecycleConfig lifecycle;
    private final RegisterHistory history = new RegisterHistory();
    private final List<SimMessage> parked = new ArrayList<>();
    private final List<Predicate<SimMessage>> parking = new ArrayList<>();
    private Predicate<SimMessage> refused = message -> false;
    private RingState committed;
    private long events;

    ConsensusWorld(int owners) {
        this(owners, LifecycleWorld.QUICK);
    }

    ConsensusWorld(int owners, LifecycleConfig lifecycle) {
        this(owners, lifecycle, Feature.LATEST_LEVEL);
    }

    ConsensusWorld(int owners, LifecycleConfig lifecycle, int level) {
        super(7);
        this.lifecycle = lifecycle;
        int majority = owners / 2 + 1;
        this.bucket = new Bucket(
                        Bucket.DEFAULT_NAME,
                        1,
                        owners,
                        majority,
                        majority,
                        Bucket.BlindWrites.OVERWRITE_SEEN,
                        Mode.STRICT,
                        Mode.STRICT,
                        Bucket.Repair.ASYNC,
                        RunLengths.DICTIONARY)
                .withType(BucketType.LINEARIZABLE, FIRST_VERSION);
        List<Member> members = CoreNode.members(E);
        List<NodeId> row = members.stream().limit(owners).map(Member::id).toList();
        committed = RingState.of(SlotTable.of(1, 0, members, List.of(row)), List.of(), level);
        members.forEach(member -> add(new Node(member.id())));
        lose(message -> parking.stream().anyMatch(which -> which.test(message)) && parked.add(message));
        // Until all have their full shares, and so agree on the order of the owners.
        pass(Duration.ofSeconds(32));
    }

    // ---- Messages

    @Override
    protected boolean refuses(SimMessage message) {
        PeerRequest request = message.request();
        boolean repairs = request instanceof PeerRequest.CompareRoots
                && committed.moves().isEmpty()
                && node(message.from()).core().shard().replica().recovering().count() == 0;
        return message.isRequest() && (repairs || request instanceof PeerRequest.OfTopology || refused.test(message));
    }

    /** From now on these requests fail at once. */
    void refuse(Predicate<SimMessage> which) {
        refused = refused.or(which);
    }

    /** From now on each owner coordinates what it is asked, as if it could not reach those before it. */
    void makeRivals() {
        refuse(message -> message.request() instanceof PeerRequest.ForwardGet
                || message.request() instanceof PeerRequest.ForwardWrite);
    }

    /** These messages wait. Running the result delivers them, and lets later ones pass. */
    Runnable park(Predicate<SimMessage> which) {
        parking.add(which);
        return () -> {
            parking.remove(which);
            List<SimMessage> due = parked.stream()
                    .filter(message -> parking.stream().noneMatch(other -> other.test(message)))
                    .toList();
            parked.removeAll(due);
            onTheWay().addAll(due);
            pass(MOMENT);
        };
    }

    /** Delivers the messages that wait, and goes on parking later ones. */
    void deliverParked() {
        onTheWay().addAll(parked);
        parked.clear();
        deliver();
    }

    /** Loses the messages that wait, and parks no more. */
    void dropParked() {
        parking.clear();
        parked.clear();
    }

    static Predicate<SimMessage> requests(Class<? extends PeerRequest> kind, int from, int to) {
        return message -> message.isRequest()
                && kind.isInstance(message.request())
                && message.from().number() == from
                && message.to().number() == to;
    }

    static Predicate<SimMessage> rounds(int from, int to) {
        return requests(PeerRequest.Vote.class, from, to);
    }

    static Predicate<SimMessage> acceptsOf(int coordinator) {
        return message -> message.isRequest()
                && message.from().number() == coordinator
                && sent(message).accepted() != 0;
    }

    static Predicate<SimMessage> answersToAcceptsOf(int coordinator) {
        return message -> !message.isRequest()
                && message.to().number() == coordinator
                && sent(message).accepted() != 0;
    }

    static Ballots sent(SimMessage message) {
        return message.request() instanceof PeerRequest.Vote vote ? Ballots.of(vote.object()) : Ballots.NONE;
    }

    // ---- Clients

    Router router(int node) {
        return node(node).core().router();
    }

    RegisterCall begin(Verb verb) {
        return history.begin(verb, ++events);
    }

    RegisterCall call(int node, Verb verb) {
        return call(node, begin(verb));
    }

    /** The history gets the answer, whenever it comes. */
    RegisterCall call(int node, RegisterCall call) {
        call.nextAttempt("", KEY, TIMEOUT).apply(router(node)).thenAccept(result -> call.ended(result, ++events));
        pass(MOMENT);
        return call;
    }

    /** The client never gets the answer. */
    RegisterCall callUnheard(int node, RegisterCall call) {
        ClientCalls.begun(call.nextAttempt("", KEY, TIMEOUT).apply(router(node)).toCompletableFuture());
        pass(MOMENT);
        call.lost();
        return call;
    }

    void scan(int node) {
        RegisterCall read = begin(Verb.GET);
        router(node).scan(scanOf(Consistency.DEFAULT, Bytes.EMPTY), TIMEOUT).thenAccept(result -> {
            if (result instanceof Result.Answered<ClientScan.ScanAnswer> page) {
                read.scanned(page.answer().keys().stream().findFirst().orElse(null), ++events);
            }
        });
        pass(MOMENT);
    }

    static ClientScan scanOf(Consistency level, Bytes token) {
        return new ClientScan(
                "",
                Bytes.EMPTY,
                ClientScan.Detail.ALL_VALUES,
                KeyHash.LOWEST,
                KeyHash.HIGHEST,
                0,
                token,
                level,
                OptionalInt.empty());
    }

    Optional<String> problem() {
        return history.problem(FIRST_VERSION, Duration.ofDays(1));
    }

    // ---- Nodes and the ring

    void restart(int node) {
        node(node).start();
        node(node).storage.sync();
        pass(MOMENT);
    }

    void wipe(int node) {
        node(node).kill();
        node(node).storage.clear();
        restart(node);
    }

    /** The node finds the damage at once, and takes the records of the other owners. */
    void damage(int node) {
        node(node).storage.damageData();
        tell(node, PeerRequest.Read.ofOwner(STORED_KEY, PeerRequest.Keyed.ANY_ROW));
    }

    void promise(int node, long term) {
        tell(
                node,
                new PeerRequest.Vote(
                        STORED_KEY,
                        Ballots.promise(term),
                        committed.rowEpoch(0),
                        committed.version().packed(),
                        0,
                        false,
                        0));
    }

    private void tell(int node, PeerRequest request) {
        router(node).onPeerRequest(new NodeId(E), request, TIMEOUT, reply -> {});
        pass(MOMENT);
    }

    /** Commits a change of which only these nodes learn. */
    void change(UnaryOperator<RingEdit> change, int... informed) {
        committed = change.apply(committed.edit()).build();
        IntStream.of(informed).forEach(number -> node(number).adopt(committed));
        pass(MOMENT);
    }

    /** The move goes as far as the flip. */
    void beginMoveFromAToD() {
        change(edit -> edit.plan(Move.MoveKind.MOVE, 0, 0, new NodeId(A), new NodeId(D)), A, B, C, D, E);
    }

    void finishMove(int... informed) {
        assertThat(isMoving(TransferStatus.State.FLIPPING)).isTrue();
        change(edit -> edit.finish(committed.moves().get(0)), informed);
    }

    boolean isMoving(TransferStatus.State state) {
        return node(A).core().shard().transfers().status().stream().anyMatch(status -> status.state() == state);
    }

    /** Lets a run of collection pass, which takes about twelve seconds. */
    void collect() {
        pass(Duration.ofSeconds(6));
        change(edit -> edit, A, B, C, D, E);
        change(edit -> edit.floor(committed.version().packed()), A, B, C, D, E);
        pass(Duration.ofSeconds(4));
    }

    /** Sets all wall clocks forward or back. */
    void moveClocks(Duration by) {
        setWallMillis(node(A).core().shard().replica().node().clock().wallMillis() + by.toMillis());
    }

    long count(String counter) {
        return nodes().stream().mapToLong(node -> node.count(counter)).sum();
    }

    int records() {
        return nodes().stream()
                .mapToInt(node -> node.storage.content(Table.DATA).size())
                .sum();
    }

    final class Node extends CoreNode {
        Node(NodeId id) {
            super(ConsensusWorld.this, id, committed);
        }

        @Override
        NodeConfig config() {
            return new NodeConfig(
                    id,
                    1,
                    ring,
                    SECRET,
                    SECRET,
                    List.of(bucket),
                    REPLICATION,
                    MembershipConfig.DEFAULTS,
                    EXCHANGES,
                    HintConfig.DEFAULTS,
                    TRANSFERS,
                    LinkConfig.DEFAULTS,
                    Duration.ZERO,
                    lifecycle);
        }

        @Override
        TestRegister register(NodeServices whole) {
            return new TestRegister(whole) {
                @Override
                public void readRing(Duration timeout, Consumer<Long> then) {
                    then.accept(committed.version().packed());
                }

                @Override
                public void report(MoveReport report, Consumer<MoveReport.ReportOutcome> done) {
                    done.accept(MoveReport.ReportOutcome.UNKNOWN);
                }
            };
        }
    }
}
