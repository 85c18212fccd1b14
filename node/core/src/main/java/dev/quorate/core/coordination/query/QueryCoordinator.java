package dev.quorate.core.coordination.query;

import dev.quorate.core.coordination.linearizable.RegisterCoordinator;
import dev.quorate.core.coordination.quorum.QuorumSizes;
import dev.quorate.core.coordination.quorum.TokenBucket;
import dev.quorate.core.coordination.read.PageMerge;
import dev.quorate.core.coordination.read.ReadCoordinator;
import dev.quorate.core.coordination.request.ClientGate;
import dev.quorate.core.coordination.request.Forwarder;
import dev.quorate.core.fitness.OwnerRanking;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.Mode;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.ClientQuery;
import dev.quorate.core.operation.ClientQuery.QueryAnswer;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.GetCommand;
import dev.quorate.core.operation.GetCommand.GetAnswer;
import dev.quorate.core.operation.Result;
import dev.quorate.core.peer.OwnNode;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.runtime.Capacity;
import dev.quorate.core.storage.Storage;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Answers one page of a query. Its whole state is the last key that the client has passed, so any node continues a query, also after slots have moved.
 * A node that does not own the group asks the owners itself, since forwarding would carry each value over the network once more. Confined to the event
 * loop.
 */
public final class QueryCoordinator {
    // Used by all attempts and their steps.
    final LocalReplica local;
    final ClientGate gate;
    final Capacity capacity;
    final QuorumSizes quorums;
    final ReadCoordinator reads;
    final OwnerRanking ranking;
    final TokenBucket hedges;
    final QueryMetrics metrics;

    private final RegisterCoordinator registers;
    private final Forwarder forwarder;

    public QueryCoordinator(
            LocalReplica local,
            ClientGate gate,
            Capacity capacity,
            QuorumSizes quorums,
            ReadCoordinator reads,
            RegisterCoordinator registers,
            Forwarder forwarder,
            OwnerRanking ranking) {
        this.local = local;
        this.gate = gate;
        this.capacity = capacity;
        this.quorums = quorums;
        this.reads = reads;
        this.registers = registers;
        this.forwarder = forwarder;
        this.ranking = ranking;
        this.hedges = ReadCoordinator.hedgeBudget(local.config());
        this.metrics = QueryMetrics.in(local.node().metrics());
    }

    /**
     * {@code done} is called exactly once, at the latest when {@code timeout} has passed.
     *
     * @param own the group may belong to another shard of this node
     */
    public void query(ClientQuery query, OwnNode own, Duration timeout, Consumer<Result<QueryAnswer>> done) {
        CheckedQuery checked;
        try {
            checked = CheckedQuery.of(query, gate, local.keyspace());
        } catch (ClientGate.RefusedException refused) {
            done.accept(Result.failed(refused.failure()));
            return;
        }
        metrics.pages().increment();
        new QueryAttempt(this, query, checked, own, timeout, done).begin();
    }

    /** One step through a group of a bucket that clients cannot name. The bucket must exist. */
    public void list(
            Key group,
            Storage.KeyRange sortKeys,
            boolean reverse,
            int entries,
            OwnNode own,
            long deadlineNanos,
            Consumer<Result<GroupListing>> done) {
        int r = Objects.requireNonNull(local.keyspace().bucketOf(group)).r();
        CheckedQuery query = new CheckedQuery(
                new GetCommand(group, r, 0, Mode.STRICT), local.keyspace().hash(group), sortKeys, reverse, false);
        Consumer<Result<QueryStep.Covered>> stepped = result ->
                done.accept(result.match(step -> Result.of(listing(group, step)), Result::<GroupListing>failed));
        new QueryStep(this, query, entries, own, deadlineNanos, stepped).begin();
    }

    private static GroupListing listing(Key group, QueryStep.Covered step) {
        Bytes last = step.coveredTo();
        return new GroupListing(
                step.merge().records().stream().map(PageMerge.Merged::record).toList(),
                last.isEmpty()
                        ? null
                        : Bytes.owning(Arrays.copyOfRange(
                                last.unsafeArray(), group.bytes().length(), last.length())));
    }

    /** Reads a key that the owners' pages do not settle, with the quorum of its query. */
    void get(GetCommand ofQuery, Key key, OwnNode own, Duration timeout, Consumer<Result<GetAnswer>> done) {
        metrics.gets().increment();
        if (registers.serves(key)) {
            registers.getForScan(key, own, timeout, done);
            return;
        }
        GetCommand command = ofQuery.of(key);
        KeyHash hash = local.keyspace().hash(key);
        List<NodeId> owners = local.ownership().owners(key, hash);
        if (!owners.contains(local.node().self())) {
            forwarder.get(command, hash, owners, timeout, done);
            return;
        }
        long deadlineNanos = local.node().clock().nanos() + timeout.toNanos();
        forwarder.getAtOwnShard(command, own, timeout, result -> {
            // A node that has begun to drain coordinates no new gets, but finishes its pages.
            if (result instanceof Result.Failed<GetAnswer> failed
                    && failed.failure().kind() == Failure.Kind.NODE_STARTING) {
                forwarder.get(command, hash, owners, local.node().timeUntil(deadlineNanos), done);
            } else {
                done.accept(result);
            }
        });
    }
}
