package dev.quorate.core;

import dev.quorate.core.antientropy.AntiEntropyConfig;
import dev.quorate.core.hints.HintConfig;
import dev.quorate.core.link.LinkConfig;
import dev.quorate.core.membership.MembershipConfig;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Mode;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.LifecycleConfig;
import dev.quorate.core.node.NodeServices;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientGet;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Result;
import dev.quorate.core.peer.Compared.KeyedObject;
import dev.quorate.core.peer.MoveReport;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.ReplicationConfig;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketCatalog;
import dev.quorate.core.ring.Member;
import dev.quorate.core.ring.NodeEntry;
import dev.quorate.core.ring.NodeStatus;
import dev.quorate.core.ring.RingEdit;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.SlotAllocator;
import dev.quorate.core.ring.SlotTable;
import dev.quorate.core.runtime.RandomSource;
import dev.quorate.core.transfer.TransferConfig;
import dev.quorate.core.version.VersionedObject;
import dev.quorate.simulation.world.SimMessage;
import dev.quorate.simulation.world.Testbed;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A few real nodes in one thread. The test controls time, syncs and messages, for single scenarios step by step. The
 * simulation covers the rest.
 */
public final class ManualCluster extends Testbed<ManualCluster.Node> {
    /** A node whose requests to the voters are decided at once. */
    public final class Node extends CoreNode {
        Node(NodeId id) {
            super(ManualCluster.this, id, committed);
        }

        @Override
        NodeConfig config() {
            return new NodeConfig(
                    id,
                    1,
                    ring,
                    SECRET,
                    SECRET,
                    buckets,
                    replication,
                    MembershipConfig.DEFAULTS,
                    antiEntropy,
                    handoff,
                    TransferConfig.DEFAULTS,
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
                public void restartFeeds(Duration timeout, Consumer<Boolean> done) {
                    if (!registerDown) {
                        BucketCatalog catalog = committed.buckets();
                        for (Bucket bucket : catalog.buckets()) {
                            if (bucket.feed().isOn()) {
                                catalog = catalog.with(
                                        bucket.withFeed(bucket.feed().restartedAfter(committed.version())));
                            }
                        }
                        BucketCatalog restarted = catalog;
                        commit(edit -> edit.buckets(restarted));
                        nodes().stream().filter(Node::isUp).forEach(Node::learnRing);
                    }
                    done.accept(!registerDown);
                }

                @Override
                public void report(MoveReport report, Consumer<MoveReport.ReportOutcome> done) {
                    if (registerDown) {
                        done.accept(MoveReport.ReportOutcome.UNKNOWN);
                        return;
                    }
                    UnaryOperator<RingEdit> change = changeOf(report, committed);
                    if (change != null) {
                        commit(change);
                    }
                    done.accept(
                            change != null ? MoveReport.ReportOutcome.DONE : MoveReport.ReportOutcome.NOT_UNDER_WAY);
                    learnRing();
                }
            };
        }

        @Override
        protected RandomSource random() {
            return new Unlikely(super.random());
        }

        /** Adopts the ring that was committed last. */
        public void learnRing() {
            adopt(committed);
        }
    }

    /** Nothing happens by chance, and every jitter is the longest. So reads never compare the remaining owners. */
    private record Unlikely(RandomSource seeded) implements RandomSource {
        @Override
        public long nextLong() {
            return seeded.nextLong();
        }

        @Override
        public int nextInt(int boundExclusive) {
            return seeded.nextInt(boundExclusive);
        }

        @Override
        public double nextDouble() {
            return 0.999;
        }
    }

    /** A bucket whose reads wait for repair, and that otherwise has the defaults. */
    public static final String CAREFUL = "careful";

    /** The largest answer that every node can receive. */
    private static final int LARGEST_ANSWER = 6 << 20;

    private RingState committed;
    private boolean registerDown;
    private LifecycleConfig lifecycle = LifecycleConfig.DEFAULTS;
    private HintConfig handoff = HintConfig.DEFAULTS;
    private long largestMessage = Long.MAX_VALUE;
    private final List<Bucket> buckets;
    private final ReplicationConfig replication;
    private final AntiEntropyConfig antiEntropy;

    /** Replicas that differ stay so, unless a read or a hint repairs them. */
    public ManualCluster(int nodeCount, int replicas, Bucket.BlindWrites blindWrites) {
        this(nodeCount, replicas, blindWrites, AntiEntropyConfig.disabled());
    }

    public ManualCluster(int nodeCount, int replicas, Bucket.BlindWrites blindWrites, AntiEntropyConfig antiEntropy) {
        this(nodeCount, replicas, blindWrites, antiEntropy, ReplicationConfig.DEFAULTS);
    }

    public ManualCluster(
            int nodeCount,
            int replicas,
            Bucket.BlindWrites blindWrites,
            AntiEntropyConfig antiEntropy,
            ReplicationConfig replication) {

        this(
                RingState.of(SlotAllocator.initial(CoreNode.members(nodeCount), replicas, 3)),
                blindWrites,
                antiEntropy,
                replication);
    }

    /** With any first ring. */
    public ManualCluster(RingState first) {
        this(first, Bucket.BlindWrites.OVERWRITE_SEEN, AntiEntropyConfig.disabled(), ReplicationConfig.DEFAULTS);
    }

    public ManualCluster(
            RingState first,
            Bucket.BlindWrites blindWrites,
            AntiEntropyConfig antiEntropy,
            ReplicationConfig replication) {
        super(7);
        this.antiEntropy = antiEntropy;
        this.committed = first;
        SlotTable table = first.table();
        int n = table.width();
        int majority = n / 2 + 1;
        this.buckets = List.of(
                new Bucket(
                        "default",
                        1,
                        n,
                        majority,
                        majority,
                        blindWrites,
                        Mode.STRICT,
                        Mode.SLOPPY,
                        Bucket.Repair.ASYNC,
                        RunLengths.DICTIONARY),
                new Bucket(
                        CAREFUL,
                        2,
                        n,
                        majority,
                        majority,
                        blindWrites,
                        Mode.STRICT,
                        Mode.SLOPPY,
                        Bucket.Repair.BLOCKING,
                        Bytes.EMPTY));
        this.replication = replication;
        first.nodes().keySet().forEach(id -> add(new Node(id)));
    }

    /** Restarts all nodes with other times for collection and expiry. */
    public void restartWith(LifecycleConfig times) {
        lifecycle = times;
        nodes().forEach(Node::start);
    }

    /** The ring that was committed last, even if no node has it yet. */
    public RingState committedRing() {
        return committed;
    }

    /** Commits a change of the ring without informing the nodes. */
    public void commit(UnaryOperator<RingEdit> change) {
        committed = change.apply(committed.edit()).build();
    }

    /** Commits a ring with a further node, and starts that. No other node has that ring yet. */
    Node admit(Member member) {
        commit(edit -> edit.node(new NodeEntry(member, "disk", "", "", "", NodeStatus.JOINING)));
        return add(new Node(member.id()));
    }

    /** All running nodes adopt the ring that was committed last. */
    public void allAdoptTheRing() {
        for (Node node : nodes()) {
            if (node.isUp()) {
                node.learnRing();
            }
        }
        deliver();
    }

    /**
     * From now on the transport refuses larger requests, and answers of exchanges, as if the peer could not receive
     * them.
     */
    public void carryMessagesOf(long mostBytes) {
        largestMessage = mostBytes;
    }

    @Override
    protected boolean refuses(SimMessage message) {
        if (message.reply() instanceof PeerReply.RangeSynced synced) {
            return bytesOf(synced.records().stream().map(KeyedObject::object)) > largestMessage;
        }
        if (message.isRequest() && message.request() instanceof PeerRequest.StoreRecords page) {
            return bytesOf(page.records().stream().map(KeyedObject::object)) > largestMessage;
        }
        if (message.reply() instanceof PeerReply.ForwardedGet get) {
            VersionedObject object = get.result().match(answer -> answer.object(), failure -> null);
            return bytesOf(Stream.ofNullable(object)) > LARGEST_ANSWER;
        }
        return message.isRequest()
                && message.request() instanceof PeerRequest.Replicate replicate
                && bytesOf(Stream.of(replicate.object())) > largestMessage;
    }

    private static long bytesOf(Stream<VersionedObject> objects) {
        return objects.mapToLong(object -> object.encoded().length()).sum();
    }

    /** From now on no changes of the ring can be committed, or all again. */
    public void stopRegister(boolean stop) {
        registerDown = stop;
    }

    /** Owners of a key of the default bucket, in preference order. */
    public List<NodeId> owners(String key) {
        return node(1).core()
                .shard()
                .placement("default", Bytes.utf8(key))
                .match(placement -> placement.owners(), failure -> List.of());
    }

    public CompletableFuture<Result<ClientAnswer>> get(NodeId coordinator, String key, int r) {
        return node(coordinator)
                .core()
                .router()
                .get(
                        new ClientGet(
                                "",
                                Bytes.utf8(key),
                                Consistency.DEFAULT,
                                r == 0 ? OptionalInt.empty() : OptionalInt.of(r),
                                OptionalInt.empty(),
                                null),
                        null)
                .toCompletableFuture();
    }

    public CompletableFuture<Result<ClientAnswer>> write(NodeId coordinator, ClientWrite write) {
        return node(coordinator).core().router().write(write, null).toCompletableFuture();
    }

    /** A delete with the bucket's defaults and without a context. */
    public static ClientWrite delete(String key) {
        ClientWrite put = put(key, "", Bytes.EMPTY);
        return new ClientWrite(
                put.bucket(),
                put.key(),
                null,
                put.contextToken(),
                put.consistency(),
                put.w(),
                put.pw(),
                false,
                false,
                put.requestId(),
                1,
                null);
    }

    /** A put with the bucket's defaults. */
    public static ClientWrite put(String key, String value, Bytes context) {
        return new ClientWrite(
                "",
                Bytes.utf8(key),
                Bytes.utf8(value),
                context,
                Consistency.DEFAULT,
                OptionalInt.empty(),
                OptionalInt.empty(),
                false,
                false,
                Bytes.EMPTY,
                1,
                null);
    }

    /** A day of gossip takes the simulation many seconds. */
    public void restartWithHandoffWindow(Duration window) {
        handoff = new HintConfig(
                handoff.settle(),
                handoff.jitter(),
                handoff.keysPerSecond(),
                handoff.bytesPerSecond(),
                handoff.senders(),
                window);
        restartWith(lifecycle);
    }
}
