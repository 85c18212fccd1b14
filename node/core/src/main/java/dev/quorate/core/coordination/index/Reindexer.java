package dev.quorate.core.coordination.index;

import dev.quorate.core.coordination.request.Forwarder;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.operation.GetCommand.GetAnswer;
import dev.quorate.core.operation.Result;
import dev.quorate.core.peer.OwnNode;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.runtime.Metrics;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;

/** Sends {@link PeerRequest.Reindex} to the coordinating owner of a key. Confined to the event loop. */
final class Reindexer {
    /** A later query meets the other stale entries again. */
    private static final int MAX_OPEN_REPAIRS = 64;

    private final LocalReplica local;
    private final Forwarder forwarder;
    private final OwnNode own;
    private final Set<Key> openRepairs = new LinkedHashSet<>();
    private final Metrics.Counter met;
    private final Metrics.Counter left;

    Reindexer(LocalReplica local, Forwarder forwarder, OwnNode own) {
        this.local = local;
        this.forwarder = forwarder;
        this.own = own;
        Metrics metrics = local.node().metrics();
        this.met = metrics.counter("index_stale_entries_total", "Stale entries that queries of indexes have met");
        this.left = metrics.counter("index_repairs_skipped_total", "Stale entries left for a later query: too many");
    }

    /** The entry may belong to a write that is about to be chosen, so only an accept of its key may delete it (indexes.md IX5). */
    void repair(Key key, Key staleEntry) {
        met.increment();
        if (openRepairs.size() >= MAX_OPEN_REPAIRS) {
            left.increment();
        } else if (openRepairs.add(staleEntry)) {
            send(
                    key,
                    staleEntry.bucketId(),
                    staleEntry.bytes(),
                    local.config().defaultTimeout(),
                    result -> openRepairs.remove(staleEntry));
        }
    }

    /** For a build. {@code done} receives the value whose entries are stored. */
    void storeAll(Key key, int indexId, Duration timeout, Consumer<Result<GetAnswer>> done) {
        send(key, indexId, Bytes.EMPTY, timeout, done);
    }

    private void send(Key key, int indexId, Bytes staleEntry, Duration timeout, Consumer<Result<GetAnswer>> done) {
        forwarder.askInOrder(
                epoch -> new PeerRequest.Reindex(key, epoch, indexId, staleEntry),
                false,
                own,
                timeout,
                reply -> reply instanceof PeerReply.ForwardedGet get ? get.result() : null,
                done);
    }
}
