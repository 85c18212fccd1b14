package dev.quorate.core.replica;

import dev.quorate.core.model.KeyHash;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.storage.ReplicaTable;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.WriteBatch;
import dev.quorate.core.version.Dot;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.core.version.VersionedObject;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Marks the writes that this shard coordinates, for each linked cluster. Package {@code link} sends the marked keys. Confined to the event loop. */
public final class LinkMarks {
    /** The keys that wait for one cluster. */
    public interface MarkedKeys {
        /** Adds the key's mark to the batch that writes its record. */
        void written(WriteBatch batch, KeyHash hash, int bytes);

        /** A write that another node has marked supersedes all siblings of this node's record. */
        void overwrittenElsewhere(KeyHash hash);
    }

    private final NodeContext node;
    private final ReplicaTable records;
    private final LinkRules rules;
    private List<MarkedKeys> links = List.of();

    LinkMarks(NodeContext node, ReplicaTable records, LinkRules rules) {
        this.node = node;
        this.records = records;
        this.rules = rules;
    }

    public void markFor(List<? extends MarkedKeys> present) {
        links = List.copyOf(present);
    }

    /** As {@link ReplicaTable#commit}, for the write of a client. */
    public CompletionStage<Storage.Durable> commitMarked(
            KeyHash hash, @Nullable StoredRecord held, StoredRecord record) {
        if (links.isEmpty()) {
            return records.commit(hash, held, record);
        }
        if (rules.marksWithRecord()) {
            return records.commit(hash, held, record, marks(hash, record));
        }
        CompletionStage<Storage.Durable> durable = records.commit(hash, held, record);
        node.commitWithoutWaiting(marks(hash, record));
        return durable;
    }

    /** This node merges the object of another one into {@code held}. */
    void merged(PeerRequest.Replicate request, KeyHash hash, @Nullable StoredRecord held) {
        if (links.isEmpty() || held == null) {
            return;
        }
        if (rules.marksMerges()) {
            node.commitWithoutWaiting(marks(hash, held));
        }
        if (request.cause() == PeerRequest.Cause.CLIENT && supersedesAll(request.object(), held.object())) {
            links.forEach(link -> link.overwrittenElsewhere(hash));
        }
    }

    private static boolean supersedesAll(VersionedObject later, VersionedObject earlier) {
        List<Dot> remaining = later.dots();
        return earlier.dots().stream().allMatch(dot -> later.context().covers(dot) && !remaining.contains(dot));
    }

    private WriteBatch marks(KeyHash hash, StoredRecord record) {
        WriteBatch batch = new WriteBatch();
        links.forEach(link -> link.written(batch, hash, record.size()));
        return batch;
    }
}
