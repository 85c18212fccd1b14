package dev.quorate.simulation.check;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.storage.ReplicaTable;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import dev.quorate.core.version.Ballots;
import dev.quorate.core.version.RecordCodec;
import dev.quorate.core.version.Sibling;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.core.version.VersionedObject;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimProcess;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * Observes every record that the nodes of some clusters store or remove.
 *
 * <ul>
 *   <li>I18: once any node has let an ended object go for good, no node holds or stores a living value that it superseded
 *   <li>I19: no node stores anew what it may forget
 * </ul>
 */
final class LifecycleWitness {
    private final List<SimCluster> clusters;
    private final BiConsumer<Bytes, VersionedObject> erasures;
    private final Findings findings;
    private final RecordCodec codec = new RecordCodec();
    // By key hash.
    private final Map<Bytes, List<VersionedObject>> erased = new TreeMap<>();
    // Only used for look-ups: its order is never visible.
    private final Map<ReplicaTable, Long> removals = new HashMap<>();

    /** @param erasures is called with the key hash before a node lets an object go for good */
    LifecycleWitness(List<SimCluster> clusters, Findings findings, BiConsumer<Bytes, VersionedObject> erasures) {
        this.erasures = erasures;
        this.clusters = clusters;
        this.findings = findings;
    }

    void committing(SimCluster cluster, SimProcess process, WriteBatch batch) {
        for (WriteBatch.TableMutation change : batch.changes()) {
            if (change.table() != Table.DATA) {
                continue;
            }
            LocalReplica replica = process.core()
                    .shards()
                    .get(process.loop().current().index())
                    .replica();
            // A record that is handed to another node is in the removal log by now. One batch may remove many.
            long count = replica.records().removals().count()
                    - replica.records().removals().spans();
            long matched = removals.getOrDefault(replica.records(), 0L);
            boolean handedOver = count > matched;
            removals.put(replica.records(), Math.min(count, matched + 1));
            StoredRecord before = cluster.record(process.machine(), change.key());
            Bytes bytes = change.value();
            if (bytes != null) {
                StoredRecord after = codec.decode(bytes);
                check(cluster, process.machine(), change.key(), after);
                if (before == null && replica.lifetimes().isForgettable(after.key(), after.object())) {
                    findings.violated(
                            "I19",
                            after.key().toString(),
                            cluster + " n" + process.machine() + " stores what it may forget");
                }
            } else if (before != null && !handedOver && !replica.keyspace().isDropped(before.key())) {
                erased(change.key(), before.object());
            }
        }
    }

    private void erased(Bytes hash, VersionedObject object) {
        erasures.accept(hash, object);
        erased.computeIfAbsent(hash, first -> new ArrayList<>()).add(object);
        for (SimCluster cluster : clusters) {
            for (int machine = 1; machine <= cluster.machineCount(); machine++) {
                StoredRecord record = cluster.record(machine, hash);
                if (record != null) {
                    check(cluster, machine, hash, record);
                }
            }
        }
    }

    private void check(SimCluster cluster, int machine, Bytes hash, StoredRecord record) {
        if (clusters.size() > 1 && Ballots.areIn(record.object())) {
            // Each cluster has its own linearizable keys, whose ballots say nothing about those of another.
            return;
        }
        for (Sibling value : record.object().values()) {
            boolean superseded = erased.getOrDefault(hash, List.of()).stream()
                    .anyMatch(gone ->
                            gone.context().covers(value.dot()) && !gone.dots().contains(value.dot()));
            if (superseded && value.expirySeconds() > cluster.latestSeconds(machine) && cluster.hasMember(machine)) {
                findings.violated(
                        "I18",
                        record.key().toString(),
                        cluster + " n" + machine + " has " + value + ", and what superseded it is gone");
            }
        }
    }
}
