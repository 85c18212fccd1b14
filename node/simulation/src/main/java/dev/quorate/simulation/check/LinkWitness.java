package dev.quorate.simulation.check;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.storage.Table;
import dev.quorate.core.version.RecordCodec;
import dev.quorate.core.version.VersionedObject;
import dev.quorate.simulation.world.ClusterObserver;
import dev.quorate.simulation.world.ClusterSpec;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimMachine;
import dev.quorate.simulation.world.SimProcess;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** L5: a cluster acknowledges a record from a link only when W disks have it. It also notes which marks a crash may have lost. */
public final class LinkWitness implements ClusterObserver {
    private static final RecordCodec RECORDS = new RecordCodec();

    private final SimCluster cluster;
    private final Findings findings;
    private final Set<Bytes> torn = new TreeSet<>();
    /** By key hash, the machines that have lost their record to a damaged block. */
    private final Map<Bytes, Set<Integer>> erasedAt = new TreeMap<>();

    private int lostDisks;

    public LinkWitness(SimCluster cluster, Findings findings) {
        this.cluster = cluster;
        this.findings = findings;
    }

    @Override
    public void ended(SimProcess process) {
        Map<Bytes, Bytes> durable = cluster.machine(process.machine()).disk().table(Table.DATA);
        process.storage().content(Table.DATA).forEach((hash, record) -> {
            if (!Objects.equals(record, durable.get(hash))) {
                torn.add(hash);
            }
        });
    }

    /** Whether a crash lost a batch of this key, and so perhaps the mark of a write that other nodes have. */
    boolean wasTorn(Key key) {
        return torn.contains(cluster.ring().hash(key).toBytes());
    }

    @Override
    public void diskReplaced(SimMachine machine, int consulted) {
        lostDisks++;
    }

    @Override
    public void erased(SimProcess process, List<Bytes> hashes) {
        hashes.forEach(
                hash -> erasedAt.computeIfAbsent(hash, first -> new TreeSet<>()).add(process.machine()));
    }

    @Override
    public void answeredLink(PeerRequest request, PeerReply reply, RingState ringAtRequest) {
        // In a cluster that collects, the record may be gone by the time of the answer.
        if (request instanceof PeerRequest.Replicate sent
                && reply instanceof PeerReply.Replicated
                && !cluster.deployment().collects()) {
            long copies = durableCopies(sent.key(), sent.object());
            if (copies + erasedCopies(sent.key()) + lostDisks < writeQuorum(ringAtRequest)) {
                findings.violated(
                        Violation.NOT_DURABLE,
                        sent.key().toString(),
                        "acknowledged to a link with " + copies + " copies on disk");
            }
        }
    }

    /** In a cluster whose replicas are raised, the first bucket has its final quorum only once the reads have switched. */
    private int writeQuorum(RingState ring) {
        ClusterSpec spec = cluster.settings().spec();
        Bucket bucket = ring.buckets().named(Bucket.DEFAULT_NAME);
        if (!spec.grows() || bucket != null && bucket.n() == cluster.setup().n()) {
            return cluster.setup().w();
        }
        return spec.firstReplicas().defaultBucket() / 2 + 1;
    }

    /** An owner may confirm its copy, and lose it to a damaged block before the last confirmation arrives. */
    private long erasedCopies(Key key) {
        Bytes hash = cluster.ring().hash(key).toBytes();
        return erasedAt.getOrDefault(hash, new TreeSet<>()).stream()
                .filter(machine ->
                        !cluster.machine(machine).disk().table(Table.DATA).containsKey(hash))
                .count();
    }

    private long durableCopies(Key key, VersionedObject object) {
        Bytes hash = cluster.ring().hash(key).toBytes();
        return IntStream.rangeClosed(1, cluster.machineCount())
                .mapToObj(cluster::machine)
                .flatMap(machine ->
                        Stream.ofNullable(machine.disk().table(Table.DATA).get(hash)))
                .filter(bytes -> object.dots().stream()
                        .allMatch(RECORDS.decode(bytes).object().context()::covers))
                .count();
    }
}
