package dev.quorate.simulation.world;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.snapshot.PartState;
import dev.quorate.core.snapshot.SnapshotVerdict;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.Table;
import java.util.List;

/** One node's part of a snapshot. Its disk never changes, so it can be restored several times. */
public record SimPart(PartState state, SimDisk disk) {
    /** Copies all that the log holds now. Call it at any time after the process has completed {@code prepareSnapshot}. */
    public static SimPart of(SimProcess process) {
        List<Storage.Entry> meta = process.storage().content(Table.META).entrySet().stream()
                .map(entry -> new Storage.Entry(entry.getKey(), entry.getValue()))
                .toList();
        return new SimPart(process.core().stateOfPart(meta), process.storage().flushedCopy());
    }

    public NodeId node() {
        return state.report().node();
    }

    /** The verdict of this part's node on all of them. */
    public SnapshotVerdict judge(SimCluster cluster, List<SimPart> all) {
        return SnapshotVerdict.of(
                state.ring(),
                cluster.settings().buckets(),
                all.stream().map(part -> part.state.report()).toList());
    }
}
