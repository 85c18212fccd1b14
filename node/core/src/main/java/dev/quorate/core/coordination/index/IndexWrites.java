package dev.quorate.core.coordination.index;

import dev.quorate.core.consensus.IndexUpkeep;
import dev.quorate.core.consensus.RegisterOperation;
import dev.quorate.core.coordination.read.ReadCoordinator;
import dev.quorate.core.coordination.request.Forwarder;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.peer.OwnNode;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.replica.ReplicaSide;
import dev.quorate.core.replica.ValueCompression;
import dev.quorate.core.runtime.Capacity;
import dev.quorate.core.version.IndexEntry;
import dev.quorate.core.version.RegisterState;
import dev.quorate.core.version.Sibling;
import java.time.Duration;
import java.util.SortedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Keeps the indexes of a shard's keys right while they are written, and stores the entries that the shard owns. Confined to the event loop. */
public final class IndexWrites implements IndexUpkeep {
    final FieldReader reader;
    final EntryKeys entries;
    final EntryWriter writer;
    PartitionObserver observer = PartitionObserver.NONE;

    private final LocalReplica local;
    private final EntryReplication replication;

    /** @param own an entry may belong to another shard of this node */
    public IndexWrites(
            LocalReplica local,
            ReplicaSide side,
            ReadCoordinator reads,
            Forwarder forwarder,
            Capacity capacity,
            FieldReader reader,
            ValueCompression compression,
            OwnNode own) {
        this.local = local;
        this.reader = reader;
        this.entries = new EntryKeys(local.keyspace(), local.node().ring(), reader, compression);
        this.writer = new EntryWriter(local, forwarder, capacity, own);
        this.replication = new EntryReplication(local, side, reads);
    }

    @Override
    public @Nullable Failure objectionToValue(Key key, Sibling.Content kind, Bytes value) {
        SortedMap<Integer, Failure> objections = entries.of(key, kind, value).objections();
        return objections.isEmpty() ? null : objections.get(objections.firstKey());
    }

    @Override
    public @Nullable Failure objectionToReindex(RegisterOperation.Reindex request, RegisterState state) {
        if (local.keyspace().indexesOf(request.key().bucketId()).withId(request.indexId()) == null) {
            return Failure.of(Failure.Kind.INDEX_NOT_FOUND)
                    .with("node", local.node().self());
        }
        return request.staleEntry() == null
                ? entries.of(request.key(), state).objections().get(request.indexId())
                : null;
    }

    @Override
    public BatchEntries forBatch(Key key) {
        return new EntryChanges(
                entries, writer, key, local.config().defaultTimeout().dividedBy(2));
    }

    /** Answers a request whose row this node has. */
    public void store(PeerRequest.StoreEntry request, KeyHash hash, Duration timeout, Consumer<PeerReply> answer) {
        if (!request.forBuild()
                && IndexEntry.isEntry(request.object())
                && !request.object().isDeleted()) {
            observer.used(request.key(), request.object().siblings().get(0).value(), /* isQuery= */ false);
        }
        replication.store(request, hash, timeout, answer);
    }
}
