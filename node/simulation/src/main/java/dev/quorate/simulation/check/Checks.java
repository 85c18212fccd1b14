package dev.quorate.simulation.check;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.KeyHasher;
import dev.quorate.core.version.ContextToken;
import dev.quorate.core.version.VersionedObject;
import dev.quorate.simulation.world.Fleet;
import dev.quorate.simulation.world.NodeSettings;
import dev.quorate.simulation.world.SimCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The witnesses and the history of one run. Linked clusters share their keys, so they share the history and the
 * witnesses of dots and of collection. Create it before the first process starts.
 */
public final class Checks {
    private final Fleet fleet;
    private final Findings findings;
    private final History history;
    private final DotWitness dots;
    private final CopyWitness copies;
    private final List<ClusterWitness> witnesses = new ArrayList<>();

    public Checks(Fleet fleet) {
        List<SimCluster> clusters = fleet.clusters();
        this.fleet = fleet;
        this.findings = new Findings(fleet.world());
        this.history = new History(
                History.Evidence.WHITE_BOX,
                clusters.stream().map(cluster -> cluster.setup().n()).toList());
        if (clusters.stream().allMatch(cluster -> cluster.setup().repair() == Bucket.Repair.BLOCKING)) {
            history.promiseMonotonicReads();
        }
        NodeSettings shared = fleet.first().settings();
        this.dots = new DotWitness(
                fleet.world(),
                history,
                fleet.situations(),
                new KeyHasher(shared.hashSeed()),
                new ContextToken(shared.clusterKey()),
                findings);
        this.copies = new CopyWitness(findings);
        LifecycleWitness lifecycle = new LifecycleWitness(clusters, findings, this::erased);
        for (SimCluster cluster : clusters) {
            ClusterWitness witness = new ClusterWitness(
                    fleet,
                    cluster,
                    history,
                    dots,
                    copies,
                    lifecycle,
                    clusters.size() == 1 ? findings : findings.in(cluster));
            witnesses.add(witness);
            cluster.observe(witness);
        }
    }

    private void erased(Bytes hash, VersionedObject object) {
        if (fleet.first().deployment().collects()) {
            witnesses.forEach(witness -> witness.records().collected(hash, object));
        }
    }

    Fleet fleet() {
        return fleet;
    }

    public Findings findings() {
        return findings;
    }

    /** For violations that concern one cluster. */
    public Findings findings(SimCluster cluster) {
        return witness(cluster).findings();
    }

    /** False once the cluster's disks may have lost, or hidden from a read, a write that a majority had acknowledged. */
    public boolean disksKeepWrites(SimCluster cluster) {
        return witness(cluster)
                .disks()
                .keepWrites(cluster.hasRemovedNodes() ? 0 : cluster.setup().n() / 2);
    }

    History history() {
        return history;
    }

    public CopyWitness copies() {
        return copies;
    }

    DotWitness dots() {
        return dots;
    }

    ClusterWitness witness(SimCluster cluster) {
        return witnesses.get(cluster.number() - 1);
    }

    /** The number of records written so far, on all machines. */
    public long recordsWritten() {
        return witnesses.stream()
                .mapToLong(witness -> witness.records().recordsWritten())
                .sum();
    }

    /** Makes the last checks, and returns all violations of the run. */
    public List<Violation> finish() {
        witnesses.forEach(ClusterWitness::finish);
        if (fleet.metrics().total("dot_conflict_total") > 0) {
            findings.violated("I8", "", "a merge found two values with one dot");
        }
        return Stream.concat(findings.violations().stream(), HistoryChecker.check(history).stream())
                .toList();
    }
}
