package dev.quorate.core.coordination;

import dev.quorate.core.consensus.Registers;
import dev.quorate.core.coordination.feed.ChangeCoordinator;
import dev.quorate.core.coordination.index.FieldReader;
import dev.quorate.core.coordination.index.IndexWrites;
import dev.quorate.core.coordination.index.Indexes;
import dev.quorate.core.coordination.linearizable.RegisterCoordinator;
import dev.quorate.core.coordination.query.QueryCoordinator;
import dev.quorate.core.coordination.quorum.AnswerSize;
import dev.quorate.core.coordination.quorum.Fallbacks;
import dev.quorate.core.coordination.quorum.LocalDatacenter;
import dev.quorate.core.coordination.quorum.QuorumSizes;
import dev.quorate.core.coordination.read.ReadCoordinator;
import dev.quorate.core.coordination.request.ClientGate;
import dev.quorate.core.coordination.request.DatedAnswers;
import dev.quorate.core.coordination.request.Forwarder;
import dev.quorate.core.coordination.request.QuietOwners;
import dev.quorate.core.coordination.scan.ScanCoordinator;
import dev.quorate.core.coordination.transaction.TransactionCoordinator;
import dev.quorate.core.coordination.write.DotMint;
import dev.quorate.core.coordination.write.RequestLedger;
import dev.quorate.core.coordination.write.Touch;
import dev.quorate.core.coordination.write.WriteCoordinator;
import dev.quorate.core.fitness.FitnessMonitor;
import dev.quorate.core.fitness.OwnerRanking;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.Mode;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.operation.AttemptWindow;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientGet;
import dev.quorate.core.operation.ClientIndexQuery;
import dev.quorate.core.operation.ClientQuery;
import dev.quorate.core.operation.ClientScan;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.GetCommand;
import dev.quorate.core.operation.GetCommand.GetAnswer;
import dev.quorate.core.operation.Result;
import dev.quorate.core.operation.TransactionStep;
import dev.quorate.core.operation.WriteCommand;
import dev.quorate.core.operation.WriteCommand.WriteAnswer;
import dev.quorate.core.peer.OwnNode;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.ClockGate;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.replica.Ownership;
import dev.quorate.core.replica.QueryPages;
import dev.quorate.core.replica.ReplicaSide;
import dev.quorate.core.replica.SpanPages;
import dev.quorate.core.replica.ValueCompression;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.ring.PreferenceList;
import dev.quorate.core.runtime.BackgroundThrottle;
import dev.quorate.core.runtime.Capacity;
import dev.quorate.core.runtime.HybridClock;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.version.ContextToken;
import dev.quorate.core.version.CursorToken;
import dev.quorate.core.version.ScanToken;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Handles the operations of clients and the requests of peers. If this node owns the key, it
 * coordinates; otherwise it forwards the operation to an owner, once. If no owner is reachable and the operation is
 * sloppy, this node coordinates it as a fallback. Confined to the event loop.
 */
public final class Coordinator {
    /** @param own the keys and entries of an index may belong to other shards of this node */
    public record CoordinatorPorts(ValueCompression compression, FieldReader fields, OwnNode own) {}

    /** Enough for the rest of a usual window. The longer one of a burst puts times ahead by less than a restart does (rules.md A15). */
    private static final long LONGEST_WINDOW_WAIT_MILLIS = 1_000;

    private final LocalReplica local;
    private final NodeContext node;
    private final Ownership ownership;
    private final ClientGate gate;
    private final ClockGate clockGate;
    private final DatedAnswers dated;
    private final RequestLedger ledger;
    private final ReplicaSide replicaSide;
    private final Capacity capacity;
    private final QuorumSizes quorums;
    private final ReadCoordinator reads;
    private final WriteCoordinator writes;
    private final RegisterCoordinator registers;
    private final ScanCoordinator scans;
    private final QueryCoordinator queries;
    private final IndexWrites indexWrites;
    private final Indexes indexes;
    private final QueryPages queryPages;
    private final SpanPages spanPages;
    private final Forwarder forwarder;
    private final FitnessMonitor monitor;
    private final OwnerRanking ranking;
    private final QuietOwners quietOwners;
    private final ValueCompression compression;
    private final String forwardedIdPrefix;
    private final Metrics.Counter asFallback;
    private final Metrics.Counter staleRing;
    private long forwardedIds;

    public Coordinator(
            LocalReplica local,
            ReplicaSide replicaSide,
            FitnessMonitor monitor,
            DotMint mint,
            Capacity capacity,
            BackgroundThrottle throttle,
            CoordinatorPorts ports,
            Bytes clusterKey) {
        OwnNode own = ports.own();
        this.local = local;
        this.node = local.node();
        this.ownership = local.ownership();
        this.clockGate = local.clockGate();
        this.dated = new DatedAnswers(node);
        this.replicaSide = replicaSide;
        this.capacity = capacity;
        this.compression = ports.compression();
        AnswerSize sizes = new AnswerSize(local.config(), compression);
        Fallbacks fallbacks = new Fallbacks(node.ring());
        LocalDatacenter datacenter = new LocalDatacenter(node.self(), node.ring());
        this.ledger = new RequestLedger(local.keyspace(), local.versions(), node.clock(), node.metrics());
        this.quorums = new QuorumSizes(local, datacenter);
        this.monitor = monitor;
        this.ranking = new OwnerRanking(node, monitor);
        this.quietOwners = new QuietOwners(node, ranking);
        this.gate = new ClientGate(local, new ContextToken(clusterKey), compression, sizes, datacenter);
        this.reads = new ReadCoordinator(local, capacity, replicaSide, sizes, fallbacks, quorums, ranking);
        this.writes = new WriteCoordinator(local, replicaSide, mint, sizes, fallbacks, quorums, reads, ledger);
        this.forwarder = new Forwarder(local, datacenter, ranking);
        this.indexWrites =
                new IndexWrites(local, replicaSide, reads, forwarder, capacity, ports.fields(), compression, own);
        this.registers = new RegisterCoordinator(
                local,
                new Registers(
                        local,
                        replicaSide.rescue(),
                        capacity,
                        compression,
                        indexWrites,
                        ranking,
                        reads::reachableInOrder),
                forwarder,
                ranking,
                ledger);
        monitor.onTick(registers::review);
        this.scans =
                new ScanCoordinator(local, gate, registers, datacenter, capacity, throttle, new ScanToken(clusterKey));
        this.queries = new QueryCoordinator(local, gate, capacity, quorums, reads, registers, forwarder, ranking);
        this.indexes = new Indexes(local, gate, capacity, indexWrites, registers, queries, scans.ofAllOwners(own), own);
        this.queryPages = new QueryPages(local, capacity, replicaSide.rescue());
        this.spanPages = new SpanPages(local, capacity, replicaSide.rescue());
        this.asFallback =
                node.metrics().counter("coordinated_for_owners_total", "Operations coordinated for unreachable owners");
        this.staleRing = node.metrics().counter("stale_ring_total", "Requests refused: outdated ring");
        this.forwardedIdPrefix = node.self() + "." + Long.toHexString(mint.boot()) + ".";
    }

    public void get(ClientGet get, Duration timeout, Consumer<Result<ClientAnswer>> done) {
        GetCommand command;
        KeyHash hash;
        try {
            Key key = gate.key(gate.bucket(get.bucket()), get.key());
            hash = local.keyspace().hash(key);
            command = gate.check(get, hash, key);
        } catch (ClientGate.RefusedException refused) {
            done.accept(Result.failed(refused.failure()));
            return;
        }
        Key key = command.key();
        if (refusesForeign(hash, done) || refusesUntimed(clockGate.refuses(command), done)) {
            return;
        }
        boolean linearizable = registers.serves(key);
        Consumer<Result<GetAnswer>> answer =
                dated.ofRead(linearizable, result -> done.accept(toClient(key, hash, result)));
        List<NodeId> owners = ownership.owners(key, hash);
        if (linearizable) {
            registers.get(command, hash, timeout, answer);
        } else if (owners.contains(node.self())) {
            read(command, hash, timeout, answer);
        } else if (command.mode() == Mode.STRICT) {
            forwarder.get(command, hash, owners, timeout, answer);
        } else {
            long begunNanos = node.clock().nanos();
            forwarder.get(command, hash, owners, timeout, result -> {
                if (noOwnerCan(result) && ownership.mayBeFallback(hash)) {
                    asFallback.increment();
                    read(command, hash, timeout.minusNanos(node.clock().nanos() - begunNanos), answer);
                } else {
                    answer.accept(result);
                }
            });
        }
    }

    private Result<ClientAnswer> toClient(Key key, KeyHash hash, Result<GetAnswer> result) {
        if (!(result instanceof Result.Answered<GetAnswer> read)) {
            return result.failedAlike();
        }
        return clockGate.refuses(read.answer().object())
                ? Result.failed(clockGate.failure())
                : gate.answer(key, hash, read.answer());
    }

    private void read(GetCommand command, KeyHash hash, Duration timeout, Consumer<Result<GetAnswer>> done) {
        if (registers.serves(command.key())) {
            registers.getHere(command, hash, timeout, done);
            return;
        }
        reads.read(
                command,
                hash,
                timeout,
                command.touchSeconds() == 0 ? done : new Touch(writes, command, hash, timeout, done)::follow);
    }

    /** @param own a scan crosses the ranges of all shards */
    public void scan(ClientScan scan, OwnNode own, Duration timeout, Consumer<Result<ClientScan.ScanAnswer>> done) {
        if (!refusesUntimed(!node.time().isKnown(), done)) {
            scans.scan(scan, own, timeout, dated.ofPage(ClientScan.ScanAnswer::keys, done));
        }
    }

    /** @param own the group may belong to another shard */
    public void query(
            ClientQuery query, OwnNode own, Duration timeout, Consumer<Result<ClientQuery.QueryAnswer>> done) {
        if (!refusesUntimed(!node.time().isKnown(), done)) {
            queries.query(query, own, timeout, dated.ofQuery(done));
        }
    }

    public void queryIndex(
            ClientIndexQuery query, Duration timeout, Consumer<Result<ClientIndexQuery.IndexAnswer>> done) {
        if (!refusesUntimed(!node.time().isKnown(), done)) {
            indexes.query(query, timeout, dated.ofIndexQuery(done));
        }
    }

    public Indexes indexes() {
        return indexes;
    }

    /**
     * Creates the coordinator of transactions. Call it once.
     *
     * @param own the keys of a transaction may belong to other shards
     */
    public TransactionCoordinator forTransactions(OwnNode own) {
        return new TransactionCoordinator(local, gate, capacity, forwarder, registers, own, monitor);
    }

    /** Creates the coordinator of change feeds, which reads keys as this one does. */
    public ChangeCoordinator forChanges(CursorToken tokens) {
        return new ChangeCoordinator(local, gate, quorums, capacity, registers, tokens);
    }

    /** The loop that passed the request on may still know a former bucket of that name, whose keys have other hashes (rules.md C1). */
    private boolean refusesForeign(KeyHash hash, Consumer<Result<ClientAnswer>> done) {
        boolean foreign = !local.range().contains(hash);
        if (foreign) {
            done.accept(Result.failed(Failure.of(Failure.Kind.OVERLOADED)
                    .with("node", node.self())
                    .with("cause", "an event loop is behind with the buckets")));
        }
        return foreign;
    }

    private <A> boolean refusesUntimed(boolean lacksTime, Consumer<Result<A>> done) {
        if (lacksTime) {
            done.accept(Result.failed(clockGate.failure()));
        }
        return lacksTime;
    }

    /** Ends a write whose expiry would be dated by a time that is behind, or was so in an earlier attempt (clocks.md Z6). */
    private <A> boolean refusesEarlyExpiry(WriteCommand command, KeyHash hash, Consumer<Result<A>> done) {
        if (!command.expires()) {
            return false;
        }
        RequestLedger.KnownWrite earlier =
                command.attempt() > 1 ? ledger.find(ledger.idOf(command, hash), local.nowSeconds()) : null;
        boolean datedEarly = earlier != null && node.time().hasLeaptSince(earlier.sinceNanos());
        if (!datedEarly && !node.time().isBehind()) {
            return false;
        }
        done.accept(Result.failed(
                dated.failure(earlier == null ? Failure.Kind.NODE_STARTING : Failure.Kind.OUTCOME_UNKNOWN)));
        return true;
    }

    /** Nothing was done, for a reason that applies to all owners. */
    private static boolean noOwnerCan(Result<?> result) {
        Failure failure = result.match(answered -> null, failed -> failed);
        return failure != null
                && (failure.kind() == Failure.Kind.NOT_ENOUGH_REPLICAS_ALIVE
                        || failure.kind() == Failure.Kind.NODE_STARTING
                        || failure.kind() == Failure.Kind.NODE_DRAINING);
    }

    public void write(ClientWrite write, Duration timeout, Consumer<Result<ClientAnswer>> done) {
        WriteCommand command;
        KeyHash hash;
        try {
            Key key = gate.key(gate.bucket(write.bucket()), write.key());
            hash = local.keyspace().hash(key);
            command = gate.check(write, hash, key);
        } catch (ClientGate.RefusedException refused) {
            done.accept(Result.failed(refused.failure()));
            return;
        }
        if (refusesForeign(hash, done)
                || refusesUntimed(clockGate.refusesWrites(), done)
                || refusesEarlyExpiry(command, hash, done)) {
            return;
        }
        Key key = command.key();
        Consumer<Result<WriteAnswer>> answer = dated.ofWrite(
                command,
                result -> done.accept(
                        result instanceof Result.Answered<WriteAnswer> written
                                ? gate.answer(key, hash, written.answer())
                                : result.failedAlike()));
        long waitMillis = millisBefore(command.window(), timeout);
        if (waitMillis <= 0) {
            routeWhenOwnersAnswer(command, hash, timeout, answer);
        } else {
            long deadlineNanos = node.clock().nanos() + timeout.toNanos();
            node.timers()
                    .after(
                            Duration.ofMillis(waitMillis),
                            () -> routeWhenOwnersAnswer(
                                    command.agedBy(waitMillis), hash, node.timeUntil(deadlineNanos), answer));
        }
    }

    /** How long a write waits for its window. Replicas would follow a time from the future, and their writes would then beat later ones (rules.md T5). */
    private long millisBefore(@Nullable AttemptWindow window, Duration timeout) {
        if (window == null || window.afterMillis() == 0) {
            return 0;
        }
        long aheadMillis = window.afterMillis()
                + 1
                - HybridClock.millisOf(local.hybridClock().last());
        return Math.min(aheadMillis, Math.min(LONGEST_WINDOW_WAIT_MILLIS, timeout.toMillis() / 2));
    }

    private void routeWhenOwnersAnswer(
            WriteCommand command, KeyHash hash, Duration timeout, Consumer<Result<WriteAnswer>> answer) {
        QuietOwners.Need unmet = unmetNeed(command, hash);
        if (unmet == null) {
            route(command, hash, timeout, answer);
        } else {
            quietOwners.await(
                    unmet,
                    timeout,
                    left -> route(command.agedBy(timeout.minus(left).toMillis()), hash, left, answer),
                    answer);
        }
    }

    /** What a write has to wait for; null if it may begin, which takes no look at its owners in a healthy cluster. */
    private QuietOwners.@Nullable Need unmetNeed(WriteCommand command, KeyHash hash) {
        if (!node.peers().hasQuietPeer()) {
            return null;
        }
        Key key = command.key();
        List<NodeId> owners = ownership.owners(key, hash);
        QuietOwners.Need need = registers.serves(key)
                ? new QuietOwners.Need(owners, owners.size() / 2 + 1, Mode.STRICT)
                : new QuietOwners.Need(owners, command.w(), command.mode());
        return quietOwners.holdUp(need) ? need : null;
    }

    /** Whether a client should ask another owner of the key, because this node limps. A request that is invalid gets its error here. */
    public boolean sendsAway(String bucketName, Bytes keyBytes) {
        try {
            Key key = gate.key(gate.bucket(bucketName), keyBytes);
            return ranking.sendsAway(ownership.owners(key, local.keyspace().hash(key)));
        } catch (ClientGate.RefusedException refused) {
            return false;
        }
    }

    private void route(WriteCommand command, KeyHash hash, Duration timeout, Consumer<Result<WriteAnswer>> answer) {
        Key key = command.key();
        if (registers.serves(key)) {
            registers.write(command, hash, timeout, answer);
            return;
        }
        List<NodeId> owners = ownership.owners(key, hash);
        long begunNanos = node.clock().nanos();
        if (!owners.contains(node.self())) {
            if (writes.hasStoredWithoutOwners(command, hash)) {
                // The owners would deny the call, and then replace what has followed it (rules.md O14).
                writes.write(command, hash, timeout, answer);
                return;
            }
            WriteCommand forwarded = identified(command);
            if (command.mode() == Mode.STRICT) {
                forwarder.write(forwarded, hash, owners, timeout, answer);
                return;
            }
            forwarder.write(forwarded, hash, owners, timeout, result -> {
                boolean decidedByAbsence = command.ifAbsent() && anOwnerStarts(result);
                if (noOwnerCan(result) && !decidedByAbsence && ownership.mayBeFallback(hash)) {
                    asFallback.increment();
                    writes.write(
                            agedSince(begunNanos, forwarded),
                            hash,
                            timeout.minusNanos(node.clock().nanos() - begunNanos),
                            answer);
                } else {
                    answer.accept(result);
                }
            });
            return;
        }
        if (forwarder.hasForwardedFirstAttempt(command)) {
            // If no other owner can be asked, this one handles the retry as any owner would that has not seen the first
            // attempt.
            forwarder.write(command, hash, owners, timeout, result -> {
                if (noOwnerCan(result) && mayCoordinate(command, hash, owners)) {
                    writes.write(
                            agedSince(begunNanos, command),
                            hash,
                            timeout.minusNanos(node.clock().nanos() - begunNanos),
                            answer);
                } else {
                    answer.accept(result);
                }
            });
            return;
        }
        if (!mayCoordinate(command, hash, owners)) {
            forwarder.write(identified(command), hash, owners, timeout, answer);
            return;
        }
        writes.write(command, hash, timeout, result -> {
            if (hasLostKey(result, key, hash)) {
                route(
                        agedSince(begunNanos, command),
                        hash,
                        timeout.minusNanos(node.clock().nanos() - begunNanos),
                        answer);
                return;
            }
            if (owners.size() == 1 || !onlyThisOwnerCannot(result, owners, key)) {
                answer.accept(result);
                return;
            }
            Duration left = timeout.minusNanos(node.clock().nanos() - begunNanos);
            // If no other owner can either, the reason found on this node is more useful than that the others are
            // unreachable.
            forwarder.write(
                    identified(agedSince(begunNanos, command)),
                    hash,
                    owners,
                    left,
                    there -> answer.accept(noOwnerCan(there) ? result : there));
        });
    }

    private WriteCommand agedSince(long nanos, WriteCommand command) {
        return command.agedBy((node.clock().nanos() - nanos) / 1_000_000);
    }

    /** Whether nothing was written because the key's slot has moved away during the write. */
    private boolean hasLostKey(Result<WriteAnswer> result, Key key, KeyHash hash) {
        return result instanceof Result.Failed<WriteAnswer> failed
                && failed.failure().kind() == Failure.Kind.OVERLOADED
                && !ownership.owners(key, hash).contains(node.self());
    }

    /** False if this owner may lack the record that decides the condition, or if its acknowledgement would not count yet. */
    private boolean mayCoordinate(WriteCommand command, KeyHash hash, List<NodeId> owners) {
        return !cannotSayAbsent(command, hash)
                && !(local.recovering().isUnfenced(ownership.slot(hash)) && owners.size() > 1);
    }

    /** Whether this node may lack a record that another owner has, so that it cannot decide that the key is absent. */
    private boolean cannotSayAbsent(WriteCommand command, KeyHash hash) {
        return command.ifAbsent()
                && local.recovering().mayLack(hash)
                && ownership.owners(command.key(), hash).size() > 1;
    }

    /**
     * Whether an owner is starting and cannot tell yet whether the key is absent. It will soon; a node that does not
     * own the key never can.
     */
    private static boolean anOwnerStarts(Result<?> result) {
        return result.match(answered -> false, failed -> failed.kind() == Failure.Kind.NODE_STARTING);
    }

    /**
     * Nothing was done, for a reason that applies only to this node: it must not write over a record that it cannot
     * read, its disk is full, or its log is backed up while it limps.
     */
    private boolean onlyThisOwnerCannot(Result<?> result, List<NodeId> owners, Key key) {
        Failure failure = result.match(answered -> null, failed -> failed);
        return failure != null
                && (failure.kind() == Failure.Kind.RECORD_CORRUPT
                        || failure.kind() == Failure.Kind.STORAGE_FULL
                        || failure.kind() == Failure.Kind.OVERLOADED && ranking.relief(owners, key) != null);
    }

    /**
     * Every forwarded write has a request id, so that the owner applies it once even if the request arrives repeatedly.
     */
    private WriteCommand identified(WriteCommand command) {
        // With a new id, the owners would deny that they have stored an earlier attempt.
        if (!command.requestId().isEmpty()
                || command.attempt() > 1 && node.ring().state().allows(Feature.OFFERS)) {
            return command;
        }
        return command.withRequestId(Bytes.utf8(forwardedIdPrefix + ++forwardedIds));
    }

    /** {@code answer} gets at most one last answer, and none if the outcome is unknown. */
    public void onPeerRequest(NodeId from, PeerRequest.Keyed request, Duration timeout, Consumer<PeerReply> answer) {
        KeyHash hash = hashIfKnown(request.key());
        if (hash != null
                && request.rowEpoch() != PeerRequest.Keyed.ANY_ROW
                && request.rowEpoch() < ownership.rowEpoch(hash)) {
            staleRing.increment();
            answer.accept(new PeerReply.Refused(PeerReply.Refusal.STALE_RING));
        } else if (hash == null || needsLaterRing(request, hash)) {
            long deadlineNanos = node.clock().nanos() + timeout.toNanos();
            local.whole().fetchRing(from, () -> {
                KeyHash known = hashIfKnown(request.key());
                if (known == null
                        || needsLaterRing(request, known)
                        || node.clock().nanos() > deadlineNanos) {
                    answer.accept(PeerReply.Refused.NOT_READY);
                } else {
                    onPeerRequest(from, request, node.timeUntil(deadlineNanos), answer);
                }
            });
        } else {
            carryOut(request, hash, timeout, answer);
        }
    }

    /** Null if only a later ring has the key's bucket. */
    private @Nullable KeyHash hashIfKnown(Key key) {
        return local.keyspace().knowsBucketOf(key) ? local.keyspace().hash(key) : null;
    }

    /**
     * Whether only a later ring can tell if this node may hold the key: it has another row. Or this node has the first ring, as after
     * the loss of its disk, and so knows no floor.
     */
    private boolean needsLaterRing(PeerRequest.Keyed request, KeyHash hash) {
        return request.rowEpoch() > ownership.rowEpoch(hash)
                || request instanceof PeerRequest.Reindex reindex
                        && !local.keyspace().knowsBucketOf(new Key(reindex.indexId(), Bytes.EMPTY))
                || (request instanceof PeerRequest.Replicate sent && sent.asOf() > node.asOf()
                                || request instanceof PeerRequest.Offer offer
                                        && offer.write().asOf() > node.asOf()
                                || request instanceof PeerRequest.StoreEntry entry && entry.asOf() > node.asOf()
                                || request instanceof PeerRequest.Vote vote && vote.asOf() > node.asOf())
                        && node.ring().state().version().isFirst();
    }

    private void carryOut(PeerRequest.Keyed request, KeyHash hash, Duration timeout, Consumer<PeerReply> answer) {
        if (request instanceof PeerRequest.ForwardGet get && clockGate.refuses(get.command())
                || request instanceof PeerRequest.ForwardWrite && clockGate.refusesWrites()
                || request instanceof PeerRequest.TakeStep && clockGate.refusesWrites()
                || request instanceof PeerRequest.Reindex && clockGate.refusesWrites()
                || request instanceof PeerRequest.Vote && clockGate.refuses(request.key())) {
            answer.accept(PeerReply.Refused.NOT_READY);
        } else if (request instanceof PeerRequest.Replicate replicate) {
            replicaSide.replicate(replicate, hash, answer);
        } else if (request instanceof PeerRequest.Offer offer) {
            replicaSide.offer(offer, hash, answer);
        } else if (request instanceof PeerRequest.FindCall question) {
            writes.findCall(question, hash, answer);
        } else if (request instanceof PeerRequest.Read read) {
            replicaSide.read(read, hash, answer);
        } else if (request instanceof PeerRequest.QueryPage page) {
            queryPages.read(page, hash, answer);
        } else if (request instanceof PeerRequest.QuerySpans spans) {
            spanPages.read(spans, hash, answer);
        } else if (request instanceof PeerRequest.Vote vote) {
            registers.vote(vote, hash, answer);
        } else if (request instanceof PeerRequest.TakeStep take) {
            takeStep(take, hash, timeout, answer);
        } else if (request instanceof PeerRequest.StoreEntry entry) {
            indexWrites.store(entry, hash, timeout, answer);
        } else if (request instanceof PeerRequest.Reindex reindex) {
            if (ownsOrRefuses(reindex, hash, answer)) {
                registers.reindexHere(reindex, hash, timeout, answer);
            }
        } else if (request instanceof PeerRequest.Inspect inspect) {
            replicaSide.inspect(inspect.key(), answer);
        } else if (request instanceof PeerRequest.ForwardGet get) {
            if (!ownsOrRefuses(get, hash, answer)) {
                return;
            }
            if (get.forLineage() && registers.serves(get.key())) {
                registers.lineageHere(get.key(), hash, timeout, answer);
            } else {
                boolean linearizable = registers.serves(get.key());
                Consumer<Result<GetAnswer>> done = dated.ofRead(
                        linearizable,
                        result -> answer.accept(new PeerReply.ForwardedGet(result.match(
                                whole -> Result.of(gate.fitting(get.key(), whole)), Result::<GetAnswer>failed))));
                if (get.mayPassOn() && linearizable) {
                    registers.get(get.command(), hash, timeout, done);
                } else {
                    read(get.command(), hash, timeout, done);
                }
            }
        } else if (request instanceof PeerRequest.ForwardWrite write) {
            if (!ownsOrRefuses(write, hash, answer)) {
                return;
            }
            if (cannotSayAbsent(write.command(), hash)) {
                answer.accept(new PeerReply.Refused(PeerReply.Refusal.NOT_READY));
                return;
            }
            Consumer<Result<WriteAnswer>> done =
                    dated.ofWrite(write.command(), result -> answer.accept(new PeerReply.ForwardedWrite(result)));
            if (refusesEarlyExpiry(write.command(), hash, done)) {
                return;
            }
            if (registers.serves(write.key())) {
                registers.writeHere(write.command(), hash, timeout, done);
            } else {
                writes.write(write.command(), hash, timeout, done);
            }
        }
    }

    private void takeStep(PeerRequest.TakeStep take, KeyHash hash, Duration timeout, Consumer<PeerReply> answer) {
        if (!ownsOrRefuses(take, hash, answer)) {
            return;
        }
        if (!registers.serves(take.key())
                || take.step().isOfKey() == local.keyspace().isTransactionRecord(take.key())) {
            answer.accept(new PeerReply.Refused(PeerReply.Refusal.MALFORMED));
            return;
        }
        Failure objection = dated.objectionTo(take.step());
        if (objection != null) {
            answer.accept(new PeerReply.StepTaken(Result.failed(objection)));
        } else {
            registers.stepHere(take.key(), take.step(), hash, timeout, result -> {
                if (result instanceof Result.Answered
                        && take.step() instanceof TransactionStep.Lock lock
                        && lock.write() != null) {
                    local.locks().granted(take.key(), hash);
                }
                answer.accept(new PeerReply.StepTaken(result));
            });
        }
    }

    private boolean ownsOrRefuses(PeerRequest.Keyed request, KeyHash hash, Consumer<PeerReply> answer) {
        boolean owns = ownership.owners(request.key(), hash).contains(node.self());
        boolean unfenced = owns
                && request instanceof PeerRequest.ForwardWrite
                && local.recovering().isUnfenced(ownership.slot(hash));
        if (!owns || unfenced) {
            answer.accept(new PeerReply.Refused(unfenced ? PeerReply.Refusal.NOT_READY : PeerReply.Refusal.NOT_OWNER));
        }
        return owns && !unfenced;
    }

    public Result<Placement> placement(String bucketName, Bytes keyBytes) {
        try {
            return Result.of(placement(gate.key(gate.bucket(bucketName), keyBytes)));
        } catch (ClientGate.RefusedException refused) {
            return Result.failed(refused.failure());
        }
    }

    public Placement placement(Key key) {
        KeyHash hash = local.keyspace().hash(key);
        List<NodeId> owners = ownership.owners(key, hash);
        int slot = ownership.slot(hash);
        List<NodeId> fallbacks = PreferenceList.fallbacks(node.ring().state(), slot, owners.size(), owners.get(0));
        return new Placement(hash, slot, owners, fallbacks);
    }

    /** Reads the record of every owner, this node included, whatever the quorum, and of the first fallbacks. */
    public CompletionStage<Result<List<Inspection>>> inspect(String bucketName, Bytes keyBytes, Duration timeout) {
        CompletableFuture<Result<List<Inspection>>> all = new CompletableFuture<>();
        try {
            Key key = gate.key(gate.bucket(bucketName), keyBytes);
            new KeyInspector(local, replicaSide, compression, key, placement(key), all).ask(timeout);
        } catch (ClientGate.RefusedException refused) {
            all.complete(Result.failed(refused.failure()));
        }
        return all;
    }

    /** The place of a key. {@code owners} and {@code fallbacks} are in order of preference. */
    public record Placement(KeyHash hash, int slot, List<NodeId> owners, List<NodeId> fallbacks) {}
}
