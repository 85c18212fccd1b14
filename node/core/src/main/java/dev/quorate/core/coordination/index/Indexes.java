package dev.quorate.core.coordination.index;

import dev.quorate.core.coordination.linearizable.RegisterCoordinator;
import dev.quorate.core.coordination.query.QueryCoordinator;
import dev.quorate.core.coordination.request.ClientGate;
import dev.quorate.core.coordination.request.Forwarder;
import dev.quorate.core.coordination.scan.AllOwnersScan;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.operation.ClientIndexQuery;
import dev.quorate.core.operation.ClientIndexQuery.IndexAnswer;
import dev.quorate.core.operation.GetCommand.GetAnswer;
import dev.quorate.core.operation.Result;
import dev.quorate.core.peer.BuildProgress;
import dev.quorate.core.peer.OwnNode;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.Index;
import dev.quorate.core.runtime.BackgroundThrottle;
import dev.quorate.core.runtime.Capacity;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.runtime.TaskWindow;
import dev.quorate.core.topology.Topology;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The queries and builds of indexes on one shard. Confined to the event loop. */
public final class Indexes {
    /** Until a query of an index has read a value. It lets the first page read 33 keys at once. */
    private static final long ASSUMED_VALUE_BYTES = 32 << 10;

    private static final int VALUES_IN_MEAN = 4;
    private static final int MAX_OPEN_EXPIRY_READS = 256;
    private static final Duration BUILDER_TIMEOUT = Duration.ofMillis(500);

    // Used by all pages and builds.
    final LocalReplica local;
    final ClientGate gate;
    final Capacity capacity;
    final IndexWrites writes;
    final QueryCoordinator queries;
    final AllOwnersScan scan;
    final Reindexer reindexer;
    final OwnNode own;
    final Metrics.Counter retries;

    private final NodeContext node;
    private final RegisterCoordinator registers;
    private final Metrics.Counter pages;
    private final Metrics.Counter gets;
    private final Metrics.Counter expiryReads;
    // By the id of an index, a moving mean.
    private final SortedMap<Integer, Long> valueBytes = new TreeMap<>();
    // Only on the first loop.
    private @Nullable IndexBuilder builder;

    /** @param own keys and entries may belong to other shards of this node */
    public Indexes(
            LocalReplica local,
            ClientGate gate,
            Capacity capacity,
            IndexWrites writes,
            Forwarder forwarder,
            RegisterCoordinator registers,
            QueryCoordinator queries,
            AllOwnersScan scan,
            OwnNode own) {
        this.local = local;
        this.node = local.node();
        this.gate = gate;
        this.capacity = capacity;
        this.writes = writes;
        this.registers = registers;
        this.queries = queries;
        this.scan = scan;
        this.own = own;
        this.reindexer = new Reindexer(local, forwarder, own);
        Metrics metrics = node.metrics();
        this.pages = metrics.counter("index_pages_total", "Pages of queries of indexes coordinated");
        this.gets = metrics.counter("index_gets_total", "Keys read for queries of indexes");
        this.retries = metrics.counter("index_page_retries_total", "Empty pages of indexes begun again");
        this.expiryReads = metrics.counter("index_expiry_reads_total", "Expired values read to delete their entries");
        node.ring().onChange((before, now) -> valueBytes.keySet().removeIf(now.buckets()::isDropped));
    }

    /** Makes this shard the one that builds indexes for its node. Call it before {@link #start}. */
    public void buildFor(Topology topology, BackgroundThrottle throttle) {
        builder = new IndexBuilder(this, topology, throttle);
    }

    public void start() {
        if (builder != null) {
            builder.start();
        }
    }

    /** {@code done} is called exactly once, at the latest when {@code timeout} has passed. */
    public void query(ClientIndexQuery query, Duration timeout, Consumer<Result<IndexAnswer>> done) {
        CheckedIndexQuery checked;
        try {
            checked = CheckedIndexQuery.of(query, gate, writes, local.keyspace());
        } catch (ClientGate.RefusedException refused) {
            done.accept(Result.failed(refused.failure()));
            return;
        }
        pages.increment();
        Consumer<Result<IndexAnswer>> observed = result -> {
            Bytes listed = result instanceof Result.Answered<IndexAnswer> page
                            && !page.answer().keys().isEmpty()
                    ? page.answer().keys().get(0).key()
                    : Bytes.EMPTY;
            writes.observer.used(checked.group(), listed, /* isQuery= */ true);
            done.accept(result);
        };
        new IndexPage(this, query, checked, timeout, observed).list();
    }

    public void observeWith(PartitionObserver observer) {
        writes.observer = observer;
    }

    void read(Key key, Duration timeout, Consumer<Result<GetAnswer>> done) {
        gets.increment();
        registers.getForIndex(key, own, timeout, done);
    }

    long usualValueBytes(Index index) {
        return valueBytes.getOrDefault(index.id(), ASSUMED_VALUE_BYTES);
    }

    /** @param bytes positive */
    void noteValueBytes(Index index, long bytes) {
        valueBytes.merge(index.id(), bytes, (mean, last) -> mean + (last - mean) / VALUES_IN_MEAN);
    }

    /** Such a read deletes the value, and so its entries (indexes.md IX7). A key whose read fails stays, and the next collection meets it again. */
    public void readExpired(List<Key> keys, Runnable done) {
        expiryReads.add(keys.size());
        TaskWindow.forEach(
                keys,
                MAX_OPEN_EXPIRY_READS,
                (key, ended) -> registers.getForScan(key, own, local.config().defaultTimeout(), result -> ended.run()),
                done);
    }

    /** The deletes of entries, which go on after the answers to their writes. */
    public int openDeletes() {
        return writes.writer.openDeletes();
    }

    /** To {@link PeerRequest.AskBuilds}. */
    public PeerReply ownBuilds() {
        return new PeerReply.BuildsReported(builder == null ? List.of() : builder.progress());
    }

    /** Gives the progress of each index that is not ready: what its builder says, or else what the ring has. */
    public void askForBuilds(Consumer<List<BuildProgress>> then) {
        SortedMap<Integer, BuildProgress> builds = new TreeMap<>();
        for (Bucket bucket : local.keyspace().buckets()) {
            bucket.indexes().all().stream()
                    .filter(index -> !index.isReady())
                    .forEach(index -> builds.put(index.id(), BuildProgress.of(index, "")));
        }
        List<NodeId> voters = builds.isEmpty()
                ? List.of()
                : node.ring().state().voters().stream().filter(node::reachable).toList();
        node.askAll(voters, own, PeerRequest.AskBuilds.INSTANCE, BUILDER_TIMEOUT, replies -> {
            for (PeerReply reply : replies.values()) {
                if (reply instanceof PeerReply.BuildsReported reported) {
                    reported.builds().forEach(build -> builds.replace(build.indexId(), build));
                }
            }
            then.accept(List.copyOf(builds.values()));
        });
    }
}
