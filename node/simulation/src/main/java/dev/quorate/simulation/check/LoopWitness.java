package dev.quorate.simulation.check;

import dev.quorate.core.Shard;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.peer.MoveReport;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.RingCodec;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.RingVersion;
import dev.quorate.core.ring.ShardRange;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import dev.quorate.simulation.world.SimDisk;
import dev.quorate.simulation.world.SimEventLoop;
import dev.quorate.simulation.world.SimProcess;
import java.util.Map;
import java.util.TreeMap;

/** I14: the loops of one process keep to their keys, and agree on ring and boot number. The rules are C1 to C9 of rules.md. */
final class LoopWitness {
    private static final Bytes RING = Bytes.utf8("ring");

    private final SimProcess process;
    private final SimDisk disk;
    private final Findings findings;
    // The version that followed each one, on the first loop.
    private final Map<RingVersion, RingVersion> successors = new TreeMap<>();

    LoopWitness(SimProcess process, SimDisk disk, Findings findings) {
        this.process = process;
        this.disk = disk;
        this.findings = findings;
        process.core().shards().forEach(shard -> shard.replica().node().ring().onChange(this::adopted));
    }

    void committing(WriteBatch batch) {
        ShardRange range = process.shard().replica().range();
        for (WriteBatch.TableMutation change : batch.changes()) {
            if (change.table() == Table.DATA && !range.contains(KeyHash.fromBytes(change.key()))) {
                violated("C1", "writes a record of another loop");
            }
        }
    }

    private void adopted(RingState before, RingState now) {
        if (!successors
                .computeIfAbsent(before.version(), first -> now.version())
                .equals(now.version())) {
            violated("C8", "got ring " + now.version() + " before an earlier one");
        }
        Bytes stored = disk.table(Table.META).get(RING);
        if (stored == null || RingCodec.decode(stored).version().compareTo(now.version()) < 0) {
            violated("C4", "uses ring " + now.version() + ", which a crash would lose");
        }
    }

    void sent(PeerRequest request) {
        long announced = process.core().whole().ringOf(process.identity());
        for (Shard shard : process.core().shards()) {
            if (shard.replica().node().ring().state().version().packed() < announced) {
                violated("C3", "announces a ring that " + shard.replica().range() + " does not use");
            }
        }
        boolean leaves =
                request instanceof PeerRequest.ReportMove reported && reported.report() instanceof MoveReport.Left;
        // A report that is repeated after the leave was withdrawn is refused by the voters.
        boolean withdrawn =
                !process.core().shards().get(0).replica().ownership().isLeaving();
        if (leaves && !withdrawn && !process.storage().content(Table.DATA).isEmpty()) {
            violated("C7", "reports that the node has left, which still has records");
        }
    }

    /** The process answers the ping of a peer's loop, whose other requests go to {@code serving}. */
    void answersPing(SimEventLoop serving) {
        if (serving.paused()) {
            violated("C9", "answers a ping for loop " + serving.index() + ", which hangs");
        }
    }

    /** Call when the cluster has been healed for a while. */
    void atRest() {
        for (Shard shard : process.core().shards()) {
            if (shard.boot() != disk.boot()) {
                violated("C6", "leaves " + shard.replica().range() + " with a former boot number");
            }
        }
    }

    private void violated(String rule, String text) {
        findings.violated(
                "I14", "", rule + ": loop " + process.loop().current().index() + " of " + process.name() + " " + text);
    }
}
