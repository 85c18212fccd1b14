package dev.quorate.simulation.world;

import dev.quorate.core.NodeConfig;
import dev.quorate.core.antientropy.AntiEntropyConfig;
import dev.quorate.core.hints.HintConfig;
import dev.quorate.core.membership.MembershipConfig;
import dev.quorate.core.membership.Timekeeper;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.LifecycleConfig;
import dev.quorate.core.replica.ReplicationConfig;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketCatalog;
import dev.quorate.core.ring.Member;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.ScalingSettings;
import dev.quorate.core.ring.SlotTable;
import dev.quorate.core.transfer.TransferConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of all nodes of one cluster, the same at every start. The seed determines what the plan leaves open.
 */
public final class NodeSettings {

    private static final double HASTY = 0.05;
    private static final double SMALL_ANSWERS = 0.1;

    /** Passes only when all clocks jump ahead. */
    public static final Duration HINT_WINDOW = Duration.ofDays(30);

    /** Begins quickly, so that passes meet the next fault, and is slow enough to last. */
    private static final HintConfig HANDOFF =
            new HintConfig(Duration.ofMillis(200), Duration.ofMillis(500), 1000, 1 << 20, 2, HINT_WINDOW);

    private final ClusterSpec spec;
    private final Setup setup;
    private final Deployment deployment;
    private final int mostLoops;
    private final Bytes hashSeed;
    private final Bytes clusterKey;
    private final RingState genesis;
    private final List<Bucket> buckets;
    private final ReplicationConfig replication;
    private final MembershipConfig membership;
    private final AntiEntropyConfig antiEntropy;
    private final HintConfig handoff;
    private final TransferConfig transfer;
    private final Duration ringPatience;
    private final LifecycleConfig lifecycle;

    /**
     * @param ofFirstCluster decides the times of collection, which are no settings and so are equal in linked clusters
     * @param moreBuckets follow the default bucket, with ids from 2
     */
    NodeSettings(SimWorld world, ClusterSpec spec, Setup ofFirstCluster, List<Bucket> moreBuckets) {
        this(world, spec, ofFirstCluster, moreBuckets, null);
    }

    /** @param restore null for a cluster that is founded; otherwise it gives the hash seed, the first ring and the buckets */
    NodeSettings(
            SimWorld world,
            ClusterSpec spec,
            Setup ofFirstCluster,
            List<Bucket> moreBuckets,
            @Nullable Restore restore) {
        this.spec = spec;
        this.setup = spec.setup();
        this.deployment = spec.deployment();
        // Linked clusters share both secrets.
        this.hashSeed = restore == null
                ? bytes(world.random("hash seed", 0), 16)
                : restore.original().settings().hashSeed;
        this.clusterKey = restore != null && restore.keepsClusterKey()
                ? restore.original().settings().clusterKey
                : bytes(world.random("cluster key", 0), 32);
        Bucket first = new Bucket(
                Bucket.DEFAULT_NAME,
                1,
                setup.n(),
                setup.r(),
                setup.w(),
                setup.blindWrites(),
                setup.readMode(),
                setup.writeMode(),
                setup.repair(),
                MirroredValues.DICTIONARY);
        this.buckets = restore != null
                ? restore.original().settings().buckets
                : Stream.concat(
                                Stream.of(first.within(spec.firstReplicas().defaultBucket())),
                                moreBuckets.stream()
                                        .map(bucket -> bucket.within(
                                                spec.firstReplicas().ring())))
                        .toList();
        this.genesis = restore == null ? genesisRing(spec.tuning().replaceAfter()) : restore.ring();
        this.mostLoops = Math.min(spec.mostLoops(), genesis.table().slots());
        this.replication = new ReplicationConfig(
                Duration.ofSeconds(2),
                Duration.ofSeconds(30),
                Duration.ofNanos(setup.hedgeNanos()),
                0.5,
                setup.compareProbability(),
                1000,
                Duration.ofMillis(100),
                setup.hintBytes(),
                10 * 1024,
                setup.maxSiblings(),
                answerBytes(setup.random("answers", 0)));
        this.membership =
                restartsInTurn() || setup.random("membership", 0).chance(HASTY) ? hasty() : MembershipConfig.DEFAULTS;
        this.antiEntropy = exchanges(deployment.collects()
                || spec.changes().stream().anyMatch(change -> change.kind() != RingChange.Command.UPGRADE));
        this.handoff = HANDOFF;
        this.transfer = Objects.requireNonNullElseGet(spec.tuning().transfer(), this::handOvers);
        this.ringPatience = Duration.ofMillis(setup.random("ring patience", 0).between(0, 3_000));
        this.lifecycle = (deployment.collects()
                        ? quickCollection(ofFirstCluster.random("collection", 0))
                        : LifecycleConfig.DEFAULTS)
                .withSpanBits(1 + ofFirstCluster.random("spans", 0).nextInt(2));
    }

    /** The defaults of a server, except for the times of collection. The seed chooses only the secrets. */
    NodeSettings(SimWorld world, ClusterSpec spec, RingState genesis, Bucket only, LifecycleConfig lifecycle) {
        this.spec = spec;
        this.setup = spec.setup();
        this.deployment = spec.deployment();
        this.hashSeed = bytes(world.random("hash seed", 0), 16);
        this.clusterKey = bytes(world.random("cluster key", 0), 32);
        this.genesis = genesis;
        this.mostLoops = spec.mostLoops();
        this.buckets = List.of(only);
        this.replication = ReplicationConfig.DEFAULTS;
        this.membership = MembershipConfig.DEFAULTS;
        this.antiEntropy = AntiEntropyConfig.DEFAULTS;
        this.handoff = HintConfig.DEFAULTS;
        this.transfer = TransferConfig.DEFAULTS;
        this.ringPatience = Timekeeper.PATIENCE;
        this.lifecycle = lifecycle;
    }

    /** @param admitted the ring with which the node took the place of a lost disk; null for a founder */
    NodeConfig of(NodeId identity, @Nullable RingState admitted) {
        return new NodeConfig(
                identity,
                spec.number(),
                admitted == null ? genesis : admitted,
                hashSeed,
                clusterKey,
                buckets,
                replication,
                membership,
                antiEntropy,
                handoff,
                transfer,
                spec.tuning().links(),
                ringPatience,
                lifecycle);
    }

    public ClusterSpec spec() {
        return spec;
    }

    /** The buckets that exist from the beginning, by ascending id from 1. */
    public List<Bucket> buckets() {
        return buckets;
    }

    Deployment deployment() {
        return deployment;
    }

    Setup setup() {
        return setup;
    }

    /**
     * Whether the nodes do without agreeing on the time. They do in half of the runs whose clocks all differ much, and in all such runs that collect: an
     * agreed time would go back there when the members change, which delays collection by as much.
     */
    boolean goesByOwnClocks() {
        boolean differ = setup.skewMillis() > Deployment.SKEW_MILLIS || spec.has(Fault.Kind.CLOCK_JUMP);
        return differ
                && !deployment.expires()
                && (deployment.collects() || setup.random("own clocks", 0).chance(0.5));
    }

    /** How long a process waits before it asks for the first upgrade. In half of the runs that lets clients, collection and faults meet the first ring. */
    Duration firstUpgradeDelay(SimRandom random) {
        return setup.random("first upgrade", 0).chance(0.5)
                ? Duration.ZERO
                : Duration.ofNanos(random.between(0, setup.chaosNanos()));
    }

    /** The number of event loops of a process that starts now. */
    int loops(SimRandom random) {
        return mostLoops == 1 ? 1 : 1 + random.nextInt(mostLoops);
    }

    public Bytes hashSeed() {
        return hashSeed;
    }

    public Bytes clusterKey() {
        return clusterKey;
    }

    /** The first ring of the run. */
    RingState genesis() {
        return genesis;
    }

    /** A counter with more shares of this cluster is folded. */
    public int unfoldedShares() {
        return lifecycle.unfoldedShares();
    }

    AntiEntropyConfig antiEntropy() {
        return antiEntropy;
    }

    /**
     * Mostly as in production, where the values of these clients always fit into an answer. In some runs only two or
     * three siblings do.
     */
    private static int answerBytes(SimRandom random) {
        return random.chance(SMALL_ANSWERS) ? 250 + random.nextInt(150) : ReplicationConfig.DEFAULTS.maxAnswerBytes();
    }

    /**
     * With the settings of production, a run is too short for a DOWN verdict. So in some runs failure detection is eight
     * times as fast, and there are verdicts, wrong ones, and refuted ones.
     */
    private static MembershipConfig hasty() {
        return new MembershipConfig(
                Duration.ofMillis(125),
                2,
                Duration.ofSeconds(1),
                Duration.ofMillis(60),
                Duration.ofMillis(125),
                3,
                Duration.ofSeconds(4));
    }

    /**
     * Fast, since a run lasts seconds and replicas have to find everything they missed.
     *
     * @param needed whether replicas of dead owners have to be restored
     */
    private AntiEntropyConfig exchanges(boolean needed) {
        SimRandom random = setup.random("anti-entropy", 0);
        boolean enabled = random.chance(0.85) || needed;
        Duration drawn = Duration.ofMillis(random.betweenByMagnitude(250, 4_000));
        Duration planned = spec.tuning().antiEntropyInterval();
        return new AntiEntropyConfig(
                enabled || planned != null,
                planned != null ? planned : drawn,
                Duration.ofMillis(random.betweenByMagnitude(5, 200)),
                Duration.ofMillis(random.betweenByMagnitude(20, 200)),
                Duration.ofMillis(random.betweenByMagnitude(100, 1_000)),
                1 + random.nextInt(4),
                50_000,
                32L << 20,
                Duration.ofMillis(random.betweenByMagnitude(1_000, 100_000)));
    }

    /** Then gossip and each restart must take less time than the delay of the floor, as they do in production. */
    private boolean restartsInTurn() {
        return spec.has(Fault.Kind.ROLLING_RESTART);
    }

    /** Collection takes seconds instead of minutes, and folds counters with few shares. */
    private LifecycleConfig quickCollection(SimRandom random) {
        return new LifecycleConfig(
                        Duration.ofSeconds(2),
                        Duration.ofSeconds(3),
                        Duration.ofMillis(random.between(100, 500)),
                        Duration.ofMillis(restartsInTurn() ? 1000 : random.between(300, 1000)),
                        spec.tuning().floorInterval(),
                        Duration.ofSeconds(2))
                .withUnfoldedShares(random.nextInt(4))
                .withChunkKeys(setup.random("portions", 0).pick(List.of(2, 8, 1024)))
                .withMaxChangeLogBytes(spec.tuning().maxChangeLogBytes());
    }

    /** Sometimes so slow that clients write during the whole transfer. Old data stays only for a moment. */
    private TransferConfig handOvers() {
        SimRandom random = setup.random("transfer", 0);
        return new TransferConfig(
                1 + random.nextInt(3),
                1 + random.nextInt(3),
                Duration.ofMillis(200),
                Duration.ofSeconds(1),
                Duration.ofMillis(250),
                Duration.ofSeconds(2),
                Duration.ofMillis(random.betweenByMagnitude(10, 1_000)),
                2,
                Duration.ofMillis(5),
                (int) random.betweenByMagnitude(20, 10_000),
                50L << 20);
    }

    private static Bytes bytes(SimRandom random, int length) {
        byte[] bytes = new byte[length];
        for (int i = 0; i < length; i++) {
            bytes[i] = (byte) random.nextInt(256);
        }
        return Bytes.owning(bytes);
    }

    /** Rows of a few neighbours each, from a random start: the allocator has its own tests. */
    private SlotTable table() {
        SimRandom random = setup.random("slots", 0);
        List<Member> members = new ArrayList<>();
        for (int number = 1; number <= setup.founders(); number++) {
            members.add(member(number));
        }
        List<List<NodeId>> rows = new ArrayList<>();
        for (int slot = 0; slot < 1 << setup.log2Slots(); slot++) {
            int first = random.nextInt(setup.founders());
            List<NodeId> row = new ArrayList<>();
            for (int i = 0; i < spec.firstReplicas().ring(); i++) {
                row.add(new NodeId(1 + (first + i) % setup.founders()));
            }
            rows.add(row);
        }
        return SlotTable.of(1, setup.log2Slots(), members, rows);
    }

    private Member member(int number) {
        return new Member(
                new NodeId(number), 1, deployment.datacenter(number), deployment.rack(number), "host" + number);
    }

    /** Nodes that may join have been admitted already: the server, not core, is responsible for admission. */
    private RingState genesisRing(Duration replaceAfter) {
        boolean disksAreLost = spec.has(Fault.Kind.WIPED_DISK) || !replaceAfter.isZero();
        List<Member> joining = new ArrayList<>();
        for (int number = setup.founders() + 1; number <= setup.nodes(); number++) {
            if (spec.formerOf(number).isEmpty()) {
                joining.add(member(number));
            }
        }
        return RingState.of(
                        table(),
                        joining,
                        deployment.level(),
                        node -> disksAreLost ? NewDisks.peerAddress(node.number()) : "")
                .amend()
                .buckets(deployment.bootstrapFiles() ? BucketCatalog.NONE : BucketCatalog.NONE.or(buckets))
                .scaling(ScalingSettings.DEFAULTS.withReplaceAfter(replaceAfter))
                .build();
    }
}
