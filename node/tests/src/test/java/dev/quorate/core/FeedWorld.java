package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.antientropy.AntiEntropyConfig;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.LifecycleConfig;
import dev.quorate.core.operation.ClientChanges;
import dev.quorate.core.operation.ClientChanges.ChangesAnswer;
import dev.quorate.core.operation.ClientScan;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Result;
import dev.quorate.core.peer.Compared.KeyDigest;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.replica.ReplicationConfig;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketCatalog;
import dev.quorate.core.ring.ChangeFeed;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.ring.Member;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.SlotAllocator;
import dev.quorate.core.runtime.Cancellation;
import dev.quorate.core.storage.Lookup;
import dev.quorate.core.version.Actor;
import dev.quorate.core.version.CausalContext;
import dev.quorate.core.version.Dot;
import dev.quorate.core.version.Sibling;
import dev.quorate.core.version.VersionedObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Four members, a node that may join, and a consumer that copies the default bucket from its feed. Empty disks recover, but nothing else repairs. */
final class FeedWorld {
    static final String KEY = "k";
    static final int MARGIN_SECONDS = 120;
    static final int RETENTION_SECONDS = 1000;
    static final int LOG_BYTES = 256 << 10;

    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration NEVER = Duration.ofDays(100);
    private static final Duration SOON = Duration.ofMillis(100);
    private static final Actor REMOTE_WRITER = new Actor(2, 1, 1);

    final ManualCluster cluster;
    // The owners of the key; the member that owns none of it, and that the consumer asks; the node that may join.
    final ManualCluster.Node a;
    final ManualCluster.Node b;
    final ManualCluster.Node c;
    final ManualCluster.Node d;
    final ManualCluster.Node e;

    final Map<String, String> copy = new TreeMap<>();
    Bytes cursor = Bytes.EMPTY;
    String prefix = "";
    KeyHash firstHash = KeyHash.LOWEST;
    int events;
    private final long foundedHybridTime;

    FeedWorld() {
        this(4);
    }

    /** With so many members instead of four. */
    FeedWorld(int size) {
        this(size, Feature.LATEST_LEVEL);
    }

    FeedWorld(int size, int level) {
        List<Member> members = CoreNode.members(size + 1);
        cluster = new ManualCluster(
                RingState.of(
                        SlotAllocator.initial(members.subList(0, size), 3, size <= 8 ? 3 : 5),
                        members.subList(size, size + 1),
                        level),
                Bucket.BlindWrites.OVERWRITE_SEEN,
                new AntiEntropyConfig(true, NEVER, SOON, SOON, TIMEOUT, 4, 50_000, 32L << 20, NEVER),
                ReplicationConfig.DEFAULTS);
        Duration margin = Duration.ofSeconds(MARGIN_SECONDS);
        cluster.restartWith(
                new LifecycleConfig(margin, NEVER, Duration.ofSeconds(1), Duration.ofSeconds(8), NEVER, margin)
                        .withMaxChangeLogBytes(LOG_BYTES));
        List<NodeId> owners = cluster.owners(KEY);
        a = cluster.node(owners.get(0));
        b = cluster.node(owners.get(1));
        c = cluster.node(owners.get(2));
        d = cluster.node(ClientCalls.outsider(cluster, KEY));
        e = cluster.node(size + 1);
        foundedHybridTime = replica(a).hybridClock().last();
        setRetention(RETENTION_SECONDS);
        pass(3);
        page();
    }

    static LocalReplica replica(CoreNode node) {
        return node.core().shard().replica();
    }

    void setRetention(int seconds) {
        commitRetention(seconds);
        cluster.allAdoptTheRing();
    }

    /** No node learns of it. */
    void commitRetention(int seconds) {
        RingState ring = cluster.committedRing();
        BucketCatalog catalog = ring.buckets().or(replica(d).keyspace().buckets());
        Bucket bucket = catalog.named(Bucket.DEFAULT_NAME);
        ChangeFeed feed =
                bucket.feed().withRetention(seconds, ring.version(), replica(d).nowSeconds());
        cluster.commit(edit -> edit.buckets(catalog.with(bucket.withFeed(feed))));
    }

    int slot() {
        return replica(d).ownership().slot(hash(KEY));
    }

    KeyHash hash(String key) {
        return replica(d).keyspace().hash(new Key(1, Bytes.utf8(key)));
    }

    void pass(int seconds) {
        cluster.pass(Duration.ofSeconds(seconds));
    }

    /** Moves all wall clocks ahead, which is quicker than to let the time pass. */
    void skip(int seconds) {
        cluster.nodes().forEach(node -> node.clockAhead = node.clockAhead.plusSeconds(seconds));
        pass(2);
    }

    void put(String key, String value) {
        ClientCalls.wrote(cluster, a.id, ManualCluster.put(key, value, Bytes.EMPTY));
    }

    void delete() {
        ClientCalls.wrote(cluster, a.id, ManualCluster.delete(KEY));
    }

    /** Only these nodes get a write of the key that was made long ago. Its value is its number, and it replaces those with lower ones. */
    void store(int number, CoreNode... nodes) {
        storeUntil(number, Sibling.NO_EXPIRY, nodes);
    }

    void storeFor(int seconds, CoreNode... nodes) {
        storeUntil(1, replica(d).nowSeconds() + seconds, nodes);
    }

    private void storeUntil(int number, int expirySeconds, CoreNode... nodes) {
        Sibling value = new Sibling(
                new Dot(REMOTE_WRITER, number),
                foundedHybridTime,
                Sibling.Content.VALUE,
                Bytes.utf8(String.valueOf(number)),
                expirySeconds);
        VersionedObject object =
                VersionedObject.of(CausalContext.EMPTY.withInterval(REMOTE_WRITER, 1, number, 0), List.of(value));
        PeerRequest request = PeerRequest.Replicate.of(
                new Key(1, Bytes.utf8(KEY)),
                object,
                PeerRequest.Cause.HINT,
                cluster.committedRing().version().packed());
        for (CoreNode node : nodes) {
            List<PeerReply> replies = new ArrayList<>();
            node.core().router().onPeerRequest(d.id, request, TIMEOUT, replies::add);
            assertThat(replies).containsExactly(PeerReply.Replicated.INSTANCE);
        }
    }

    /** One after the other, these nodes start on an empty disk and recover. */
    void replaceDisks(CoreNode... nodes) {
        for (CoreNode node : nodes) {
            node.kill();
            node.storage.clear();
            node.start();
            pass(3);
            assertThat(replica(node).recovering().count()).isZero();
        }
    }

    /** Lets a collection remove what is due. */
    void collect() {
        pass(3);
        cluster.commit(edit -> edit);
        long version = cluster.committedRing().version().packed();
        cluster.commit(edit -> edit.floor(version));
        cluster.allAdoptTheRing();
        pass(4);
    }

    /** These nodes remove the key's record, as at the end of a collection. */
    void collectAt(CoreNode... nodes) {
        for (CoreNode node : nodes) {
            LocalReplica replica = replica(node);
            replica.records().read(new Key(1, Bytes.utf8(KEY)), hash(KEY), lookup -> {
                long digest = replica.tree()
                        .digest(hash(KEY), ((Lookup.Found) lookup).record().object());
                PeerRequest request = new PeerRequest.Collect(List.of(new KeyDigest(hash(KEY), digest)));
                node.core().router().onPeerRequest(d.id, request, TIMEOUT, reply -> {});
            });
            cluster.deliver();
            assertThat(node.count("tombstones_collected_total")).isOne();
        }
    }

    CompletableFuture<Result<ChangesAnswer>> ask(Duration wait) {
        return ask(wait, TIMEOUT);
    }

    CompletableFuture<Result<ChangesAnswer>> ask(Duration wait, Duration timeout) {
        return ask(wait, timeout, true);
    }

    CompletableFuture<Result<ChangesAnswer>> ask(Duration wait, Duration timeout, boolean delivers) {
        return ask(wait, timeout, delivers, new Cancellation());
    }

    CompletableFuture<Result<ChangesAnswer>> ask(
            Duration wait, Duration timeout, boolean delivers, Cancellation cancellation) {
        ClientChanges request =
                new ClientChanges(Bucket.DEFAULT_NAME, Bytes.utf8(prefix), firstHash, KeyHash.HIGHEST, cursor, wait);
        CompletableFuture<Result<ChangesAnswer>> result =
                d.core().router().changes(request, timeout, cancellation).toCompletableFuture();
        if (delivers) {
            cluster.deliver();
        }
        return result;
    }

    private Result<ChangesAnswer> call() {
        CompletableFuture<Result<ChangesAnswer>> result = ask(Duration.ZERO);
        for (int millis = 0; millis < TIMEOUT.toMillis() && !result.isDone(); millis += 10) {
            cluster.pass(Duration.ofMillis(10));
        }
        assertThat(result).isDone();
        return result.join();
    }

    /** Why the next call fails; null if it does not. The consumer ignores its answer. */
    Failure.Kind refusal() {
        return call().match(page -> null, Failure::kind);
    }

    /** The consumer reads and applies one page. */
    ChangesAnswer page() {
        ChangesAnswer page = call().match(answer -> answer, failure -> {
            throw new AssertionError(failure);
        });
        for (ClientScan.ScannedKey key : page.keys()) {
            events++;
            copy.compute(
                    key.key().utf8(),
                    (name, old) -> key.siblings().isEmpty()
                            ? null
                            : key.siblings().get(0).value().utf8());
        }
        cursor = page.cursor();
        return page;
    }

    /** The consumer takes a new cursor, and then copies what a scan shows. */
    void beginWithScan() {
        cursor = Bytes.EMPTY;
        page();
        ClientScan scan = new ClientScan(
                Bucket.DEFAULT_NAME,
                Bytes.EMPTY,
                ClientScan.Detail.ALL_VALUES,
                KeyHash.LOWEST,
                KeyHash.HIGHEST,
                0,
                Bytes.EMPTY,
                Consistency.DEFAULT,
                OptionalInt.empty());
        var scanned = d.core().router().scan(scan, TIMEOUT).toCompletableFuture();
        pass(2);
        ((Result.Answered<ClientScan.ScanAnswer>) scanned.getNow(null))
                .answer()
                .keys()
                .forEach(key ->
                        copy.put(key.key().utf8(), key.siblings().get(0).value().utf8()));
    }

    /** Reads to the end of the logs, and returns the consumer's value of the key; empty if it has none. */
    String catchUp() {
        assertThat(Stream.generate(this::page)
                        .limit(100)
                        .anyMatch(page -> page.caughtUp() && page.keys().isEmpty()))
                .as("the feed has an end")
                .isTrue();
        return copy.getOrDefault(KEY, "");
    }
}
