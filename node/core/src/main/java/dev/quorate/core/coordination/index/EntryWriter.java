package dev.quorate.core.coordination.index;

import dev.quorate.core.consensus.Registers;
import dev.quorate.core.coordination.request.Forwarder;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Result;
import dev.quorate.core.peer.OwnNode;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.Index;
import dev.quorate.core.runtime.Capacity;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.runtime.TaskWindow;
import dev.quorate.core.version.IndexEntry;
import dev.quorate.core.version.VersionedObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Brings entries and their tombstones to an owner, and repeats that after temporary failures. Confined to the event loop. */
final class EntryWriter {
    /** Of the entries of one key. */
    private static final int MAX_OPEN_OF_A_KEY = 128;

    /** A build stores the entries of many keys at a time. */
    private static final int MAX_OPEN_OF_A_BUILT_KEY = 4;

    /** With more deletes under way, none is repeated. A query removes those entries when it meets them. */
    private static final int MAX_OPEN_DELETES = 65_536;

    /** It outlasts the hold of a snapshot. */
    private static final Duration DELETE_PATIENCE = Duration.ofSeconds(10);

    /** The memory of an entry under way, beside its key. */
    private static final int OVERHEAD_BYTES = 256;

    private static final long MIN_PAUSE_NANOS = 2_000_000;
    private static final long MAX_PAUSE_NANOS = 200_000_000;

    private final LocalReplica local;
    private final NodeContext node;
    private final Forwarder forwarder;
    private final Capacity capacity;
    private final OwnNode own;
    private final Metrics.Counter stored;
    private final Metrics.Counter notStored;
    private final Metrics.Counter deleted;
    private final Metrics.Counter notDeleted;
    private final Metrics.Counter repeated;
    private int openDeletes;

    EntryWriter(LocalReplica local, Forwarder forwarder, Capacity capacity, OwnNode own) {
        this.local = local;
        this.node = local.node();
        this.forwarder = forwarder;
        this.capacity = capacity;
        this.own = own;
        Metrics metrics = node.metrics();
        this.stored = metrics.counter("index_entries_stored_total", "Entries of indexes stored");
        this.notStored = metrics.counter("index_stores_failed_total", "Entries of indexes that reached no majority");
        this.deleted = metrics.counter("index_entries_deleted_total", "Entries of indexes deleted");
        this.notDeleted = metrics.counter("index_deletes_failed_total", "Entries of indexes left stale: no majority");
        this.repeated = metrics.counter("index_entries_repeated_total", "Stores and deletes of entries sent again");
        metrics.gauge("index_deletes", "Deletes of entries under way", () -> openDeletes);
    }

    int openDeletes() {
        return openDeletes;
    }

    /**
     * @param entry the record for each of these keys
     * @param patience for each entry, or a value with thousands could never be written
     * @param done receives null when each is on a majority. After a failure, the entries that have not begun are left out
     */
    void store(
            Collection<Key> keys,
            VersionedObject entry,
            long asOf,
            boolean forBuild,
            Duration patience,
            Consumer<@Nullable Failure> done) {
        long bytes = hold(keys);
        List<Failure> failures = new ArrayList<>(0);
        TaskWindow.forEach(
                keys,
                forBuild ? MAX_OPEN_OF_A_BUILT_KEY : MAX_OPEN_OF_A_KEY,
                (key, ended) -> {
                    if (!failures.isEmpty()) {
                        ended.run();
                        return;
                    }
                    new OpenEntry(key, entry, asOf, forBuild, patience, failure -> {
                                (failure == null ? stored : notStored).increment();
                                if (failure != null) {
                                    failures.add(failure);
                                }
                                ended.run();
                            })
                            .send();
                },
                () -> {
                    capacity.hold(-bytes);
                    done.accept(failures.isEmpty() ? null : failures.get(0));
                });
    }

    /** @param ballot of a chosen state that lacks these entries */
    void delete(Collection<Key> keys, long ballot, long asOf) {
        long bytes = hold(keys);

        VersionedObject tombstone = IndexEntry.deleted(ballot);
        openDeletes += keys.size();
        TaskWindow.forEach(
                keys,
                MAX_OPEN_OF_A_KEY,
                (key, ended) -> new OpenEntry(key, tombstone, asOf, false, DELETE_PATIENCE, failure -> {
                            openDeletes--;
                            (failure == null ? deleted : notDeleted).increment();
                            ended.run();
                        })
                        .send(),
                () -> capacity.hold(-bytes));
    }

    private long hold(Collection<Key> keys) {
        long bytes = 0;
        for (Key key : keys) {
            bytes += OVERHEAD_BYTES + key.bytes().length();
        }
        capacity.hold(bytes);
        return bytes;
    }

    private final class OpenEntry {
        private final Key key;
        private final VersionedObject entry;
        private final long asOf;
        private final boolean forBuild;
        private final long deadlineNanos;
        private final Consumer<@Nullable Failure> done;
        private long pauseNanos = MIN_PAUSE_NANOS;

        OpenEntry(
                Key key,
                VersionedObject entry,
                long asOf,
                boolean forBuild,
                Duration patience,
                Consumer<@Nullable Failure> done) {
            this.key = key;
            this.entry = entry;
            this.asOf = asOf;
            this.forBuild = forBuild;
            this.deadlineNanos = node.clock().nanos() + patience.toNanos();
            this.done = done;
        }

        void send() {
            if (!local.keyspace().isIndexEntry(key)) {
                // The index was dropped or rebuilt. In the second case, the voters refuse the accept that follows.
                done.accept(null);
                return;
            }
            Failure lack = lackOfOwners();
            if (lack != null) {
                failed(lack);
                return;
            }
            forwarder.askInOrder(
                    epoch -> new PeerRequest.StoreEntry(key, entry, epoch, asOf, forBuild),
                    true,
                    own,
                    Duration.ofNanos(Math.min(
                            node.timeUntil(deadlineNanos).toNanos(),
                            local.config().defaultTimeout().toNanos())),
                    reply -> reply instanceof PeerReply.Replicated ? Result.of(reply) : null,
                    result -> {
                        if (result instanceof Result.Failed<PeerReply> failed) {
                            failed(notStored(failed.failure()));
                        } else {
                            done.accept(null);
                        }
                    });
        }

        private @Nullable Failure lackOfOwners() {
            List<NodeId> owners = owners();
            int alive = 0;
            for (NodeId owner : owners) {
                alive += node.reachable(owner) ? 1 : 0;
            }
            return alive > owners.size() / 2
                    ? null
                    : Failure.of(Failure.Kind.NOT_ENOUGH_REPLICAS_ALIVE)
                            .with("required", owners.size() / 2 + 1)
                            .with("alive", alive)
                            .with("replicas", owners)
                            .with("cause", "the value needs an entry in " + index() + ", which these nodes hold");
        }

        /** The write that waits for the entry has not been proposed, whatever has become of the entry. */
        private Failure notStored(Failure ofOwner) {
            boolean full = ofOwner.kind() == Failure.Kind.STORAGE_FULL;
            return Failure.of(full ? Failure.Kind.STORAGE_FULL : Failure.Kind.OVERLOADED)
                    // Another owner of the key would wait for the same nodes, until the outcome is unknown.
                    .with(Registers.WAITING, "index")
                    .with(
                            "node",
                            ofOwner.details().getOrDefault("node", node.self().toString()))
                    .with(
                            "cause",
                            "the value needs an entry in " + index() + ", and too many of its owners " + owners()
                                    + (full ? " have a full disk" : " are slow, recovering or taking a snapshot"));
        }

        private List<NodeId> owners() {
            return local.ownership().owners(key, local.keyspace().hash(key));
        }

        private String index() {
            Bucket bucket = local.keyspace().indexedBy(key.bucketId());
            Index index = bucket == null ? null : bucket.indexes().withId(key.bucketId());
            return index == null ? "an index" : "the index " + index.name();
        }

        /** A write hears at once of an obstacle that will last. Nobody waits for a delete. */
        private void failed(Failure failure) {
            boolean repeats =
                    entry.isDeleted() ? openDeletes <= MAX_OPEN_DELETES : failure.kind() == Failure.Kind.OVERLOADED;
            Duration pause =
                    Duration.ofNanos((long) (pauseNanos * (1 + node.random().nextDouble()) / 2));
            if (!repeats || node.timeUntil(deadlineNanos).compareTo(pause) <= 0) {
                done.accept(failure);
                return;
            }
            pauseNanos = Math.min(MAX_PAUSE_NANOS, 2 * pauseNanos);
            repeated.increment();
            node.loop().after(pause, this::send);
        }
    }
}
