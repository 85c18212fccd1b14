package dev.quorate.simulation.workload;

import dev.quorate.simulation.world.SimMetrics;
import dev.quorate.simulation.world.Situation;
import java.util.List;

/**
 * The checks of the default bucket after the faults: service without lost machines, a write through every node, a last
 * read of every key, and then silence. Each step is done in all clusters before the next one begins.
 */
final class KeyValueProbes implements Workload.Clients {
    private static final long SECOND = 1_000_000_000L;

    /** Time in which repairs under way end or time out. */
    private static final long REPAIRS = 3 * SECOND;

    /** Nothing may happen for this long once no work is left. */
    private static final long SILENCE = 10 * SECOND;

    private final Stage stage;
    private final SimMetrics metrics;
    private final List<ClusterProbes> probes;
    private long repairsBeforeHealing;

    KeyValueProbes(Stage stage, SimClient client) {
        this.stage = stage;
        this.metrics = stage.fleet().metrics();
        this.probes = stage.fleet().clusters().stream()
                .map(cluster -> new ClusterProbes(stage, cluster, client))
                .toList();
    }

    @Override
    public void beforeHealing() {
        probes.forEach(ClusterProbes::serveWithoutTheLost);
        repairsBeforeHealing = repairs();
    }

    @Override
    public void probe() {
        probes.forEach(ClusterProbes::writeEverywhere);
        stage.settling().afterWrites();
        probes.forEach(ClusterProbes::readAll);
        stayEqual();
        probes.forEach(ClusterProbes::overwriteThroughOneOwner);
    }

    /**
     * I7: reading every key from all its replicas has made them equal. I12: each of them alone shows the same values.
     * I16: then no work is left.
     */
    private void stayEqual() {
        stage.world().pass(REPAIRS);
        stage.fleet().situations().add(Situation.REPAIRED_AFTER_HEALING, repairs() - repairsBeforeHealing);
        probes.forEach(ClusterProbes::compareReplicas);
        long recordsBefore = stage.checks().recordsWritten();
        long repairsBefore = repairs();
        probes.forEach(ClusterProbes::readFromEachReplica);
        // Where the plan sets the pace of comparisons, two rounds of them are the time of silence.
        if (stage.fleet().first().settings().spec().tuning().antiEntropyInterval() == null) {
            stage.world().pass(SILENCE);
        }
        stage.settling().exchangeRootsOnly();
        long records = stage.checks().recordsWritten() - recordsBefore;
        long repairs = repairs() - repairsBefore;
        // Values that were written by a wrong time may expire at any moment, and their feeds note that in the records.
        if (records > 0 && stage.fleet().first().keepsTime() || repairs > 0) {
            stage.findings()
                    .violated(
                            "I16",
                            "",
                            records + " records written and " + repairs + " repairs sent by equal replicas at rest");
        }
    }

    private long repairs() {
        return metrics.total("read_repairs_total");
    }
}
