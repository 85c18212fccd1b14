package dev.quorate.simulation;

import dev.quorate.core.NodeConfig;
import dev.quorate.core.antientropy.AntiEntropyConfig;
import dev.quorate.core.link.LinkConfig;
import dev.quorate.core.membership.MembershipConfig;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Mode;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.LifecycleConfig;
import dev.quorate.core.replica.ReplicationConfig;
import dev.quorate.core.replica.ValueCompression;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.ClusterLink;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.ring.KeyHasher;
import dev.quorate.core.ring.Member;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.SlotAllocator;
import dev.quorate.core.transfer.TransferConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The configuration of one of several linked clusters. Each draws its own nodes, slots, N and W; times are a fifth of the real ones, or less.
 *
 * @param number of the cluster, from 0
 */
record LinkedSettings(
        int number, RingState genesis, List<Bucket> buckets, LinkConfig links, LifecycleConfig lifecycle) {
    /** Alike in all clusters. */
    static final String SHARED = "shared";
    /** Has another dictionary in each cluster, and so stays where it was written. */
    static final String REGIONAL = "regional";

    static final Duration COMPARE_INTERVAL = Duration.ofSeconds(2);
    static final Bytes SECRET = Bytes.owning(new byte[16]);
    static final KeyHasher HASHER = new KeyHasher(SECRET);

    private static final List<ClusterLink> LINKS = IntStream.range(0, 3)
            .mapToObj(
                    cluster -> new ClusterLink("c" + cluster, "id-" + cluster, cluster, List.of("c" + cluster + ":1")))
            .toList();
    private static final AntiEntropyConfig ANTI_ENTROPY = new AntiEntropyConfig(
            true,
            Duration.ofSeconds(2),
            Duration.ofMillis(100),
            Duration.ofMillis(100),
            Duration.ofMillis(500),
            2,
            50_000,
            32L << 20,
            Duration.ofDays(1));
    private static final TransferConfig TRANSFER = new TransferConfig(
            2,
            2,
            Duration.ofMillis(200),
            Duration.ofSeconds(1),
            Duration.ofMillis(250),
            Duration.ofSeconds(2),
            Duration.ofMillis(100),
            8,
            Duration.ofMillis(5),
            1000,
            50L << 20);

    static LinkedSettings draw(int number, SimRandom random, Mode writeMode) {
        int nodes = random.pick(List.of(1, 2, 3, 3, 3, 4, 4));
        int n = Math.min(nodes, random.pick(List.of(2, 3, 3)));
        List<Member> members = IntStream.rangeClosed(1, nodes)
                .mapToObj(node -> new Member(new NodeId(node), 1, "dc", "rack", "host" + node))
                .toList();
        RingState ring = RingState.of(SlotAllocator.initial(members, n, 1 + random.nextInt(3)));
        return new LinkedSettings(
                number,
                ring,
                List.of(bucket(SHARED, 1, n, writeMode, 0), bucket(REGIONAL, 2, n, writeMode, number)),
                new LinkConfig(
                        random.pick(List.of(20_000, 1 << 20)),
                        random.pick(List.of(2, 8, 1000)),
                        Duration.ofMillis(200),
                        COMPARE_INTERVAL),
                LifecycleConfig.DEFAULTS);
    }

    /** The same cluster for a {@link LifecycleWorkload}, whose buckets need the latest level. */
    LinkedSettings collecting(SimRandom random) {
        Bucket shared = buckets.get(0);
        List<Bucket> all = new ArrayList<>(buckets);
        for (String name : List.of(LifecycleWorkload.SESSIONS, LifecycleWorkload.ONCE)) {
            all.add(LifecycleWorkload.bucket(name, all.size() + 1, shared.n(), shared.writeMode()));
        }
        return new LinkedSettings(
                number,
                RingState.of(genesis.table(), List.of(), Feature.LATEST_LEVEL),
                all,
                links,
                LifecycleWorkload.times(random, LifecycleConfig.DEFAULTS.floorInterval()));
    }

    static Bucket bucket(String name, int id, int n, Mode writeMode, int dictionary) {
        return new Bucket(
                name,
                id,
                n,
                n / 2 + 1,
                n / 2 + 1,
                Bucket.BlindWrites.SIBLING,
                Mode.STRICT,
                writeMode,
                Bucket.Repair.ASYNC,
                Bytes.owning(new byte[] {(byte) (dictionary + 1)}));
    }

    static ClusterLink linkTo(int cluster) {
        return LINKS.get(cluster);
    }

    int nodes() {
        return genesis.nodes().size();
    }

    int w() {
        return buckets.get(0).w();
    }

    NodeConfig of(NodeId node) {
        return new NodeConfig(
                node,
                number,
                genesis,
                SECRET,
                SECRET,
                buckets,
                ReplicationConfig.DEFAULTS,
                MembershipConfig.DEFAULTS,
                ANTI_ENTROPY,
                NodeSettings.HANDOFF,
                TRANSFER,
                links,
                Duration.ofMillis(200),
                lifecycle);
    }

    /** Mixes each value with its dictionary, so that another dictionary makes another value of it. */
    ValueCompression compression() {
        return new ValueCompression() {
            @Override
            public Bytes compress(int bucketId, Bytes value) {
                byte[] mixed = value.toByteArray();
                mixed[0] ^= buckets.get(bucketId - 1).dictionary().at(0);
                return Bytes.owning(mixed);
            }

            @Override
            public Bytes decompress(int bucketId, Bytes compressed) {
                return compress(bucketId, compressed);
            }
        };
    }
}
