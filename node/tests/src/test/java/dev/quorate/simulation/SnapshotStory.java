package dev.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Router;
import dev.quorate.core.link.LinkConfig;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.Mode;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientChanges;
import dev.quorate.core.operation.ClientGet;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Mutation;
import dev.quorate.core.operation.Result;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.snapshot.SnapshotVerdict.SnapshotFinding;
import dev.quorate.simulation.world.ClusterSpec;
import dev.quorate.simulation.world.Deployment;
import dev.quorate.simulation.world.Fleet;
import dev.quorate.simulation.world.Restore;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimPart;
import dev.quorate.simulation.world.SimProcess;
import dev.quorate.simulation.world.Subject;
import dev.quorate.simulation.world.Tuning;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** Three founders and a fourth node that may join, without random faults. A test takes their parts at moments of its choice, and restores them. */
final class SnapshotStory {
    static final String VALUES = Bucket.DEFAULT_NAME;
    static final String REGISTERS = "registers";
    static final int NEWCOMER = 4;

    private static final long MILLI = 1_000_000;
    private static final Bytes KEY = Bytes.utf8("k");

    final SimCluster cluster;
    final OperatedCluster operator;

    private final Fleet fleet;

    private SnapshotStory(Fleet fleet) {
        this.fleet = fleet;
        this.cluster = fleet.first();
        this.operator = new OperatedCluster(fleet, cluster);
    }

    /** @param collects whether tombstones go within seconds, which changes the ring */
    static SnapshotStory begin(boolean collects) {
        SnapshotStory story = new SnapshotStory(Fleet.of(spec(1, collects), new Subject()));
        story.cluster.startAll();
        story.pass(5);
        story.operator.create(new Bucket(
                        REGISTERS,
                        2,
                        3,
                        2,
                        2,
                        Bucket.BlindWrites.OVERWRITE_SEEN,
                        Mode.STRICT,
                        Mode.STRICT,
                        Bucket.Repair.ASYNC,
                        Bytes.EMPTY)
                .withType(BucketType.LINEARIZABLE, 0));
        story.pass(2);
        return story;
    }

    private static ClusterSpec spec(long seed, boolean collects) {
        return ClusterSpec.of(OperatedCluster.setup(seed, 4, 3, 2, MILLI / 2, 0))
                .withDeployment(new Deployment(
                        List.of(),
                        Feature.LATEST_LEVEL,
                        0,
                        0,
                        collects ? Deployment.Lifecycle.COLLECTING : Deployment.Lifecycle.NONE))
                .withTuning(new Tuning(LinkConfig.DEFAULTS, Duration.ofHours(1), Duration.ofSeconds(1)));
    }

    void pass(int seconds) {
        operator.pass(seconds);
    }

    /** Runs single events, and stops right after the one that makes it true. */
    void runUntil(BooleanSupplier holds) {
        operator.runUntil(holds);
    }

    /** Cuts the node off from all others, or connects it again. */
    void cut(int node, boolean cut) {
        for (int other = 1; other <= NEWCOMER; other++) {
            if (other != node) {
                cluster.network().cut(node, other, cut);
                cluster.network().cut(other, node, cut);
            }
        }
    }

    Key key(String bucket) {
        return new Key(cluster.ring().latest().buckets().named(bucket).id(), KEY);
    }

    // ---- Snapshots

    /** From then on, these nodes' parts can be copied at any moment. */
    void prepare(int... nodes) {
        for (int node : nodes) {
            assertThat(cluster.process(node).core().obstacleToSnapshot()).isNull();
            await(node, process -> process.core().prepareSnapshot());
        }
    }

    SimPart copy(int node) {
        return SimPart.of(cluster.process(node));
    }

    SimPart part(int node) {
        prepare(node);
        return copy(node);
    }

    SnapshotFinding finding(List<SimPart> parts) {
        return parts.get(0).judge(cluster, parts).finding();
    }

    /** The restored cluster, whose processes have been started but have not run yet. */
    SnapshotStory restore(List<SimPart> parts, boolean keepsClusterKey) {
        assertThat(finding(parts)).isEqualTo(SnapshotFinding.SOUND);
        SnapshotStory restored =
                new SnapshotStory(fleet.restored(spec(2, false), new Restore(cluster, parts, keepsClusterKey)));
        restored.cluster.startAll();
        return restored;
    }

    /** The restored cluster when its replicas are equal. */
    SnapshotStory restoreAndSettle(List<SimPart> parts) {
        SnapshotStory restored = restore(parts, false);
        restored.pass(10);
        return restored;
    }

    // ---- Clients

    /** @param value null deletes */
    void put(int node, String bucket, String value) {
        OperatedCluster.answer(call(node, router -> router.write(request(bucket, value), OperatedCluster.PATIENCE)));
    }

    Result<ClientAnswer> increment(int node, long amount) {
        return call(
                node,
                router -> router.write(
                        request(REGISTERS, "").with(new Mutation.Increment(amount)), OperatedCluster.PATIENCE));
    }

    private static ClientWrite request(String bucket, String value) {
        OptionalInt none = OptionalInt.empty();
        return new ClientWrite(
                bucket,
                KEY,
                value == null ? null : Bytes.utf8(value),
                Bytes.EMPTY,
                Consistency.DEFAULT,
                none,
                none,
                false,
                false,
                Bytes.EMPTY,
                1,
                null);
    }

    List<String> get(int node, String bucket) {
        ClientGet get = new ClientGet(bucket, KEY, Consistency.DEFAULT, OptionalInt.empty(), OptionalInt.empty(), null);
        return OperatedCluster.answer(call(node, router -> router.get(get, OperatedCluster.PATIENCE)))
                .siblings()
                .stream()
                .map(sibling -> sibling.value().utf8())
                .toList();
    }

    /** @param cursor empty to begin */
    Result<ClientChanges.ChangesAnswer> changes(Bytes cursor) {
        ClientChanges request =
                new ClientChanges(VALUES, Bytes.EMPTY, KeyHash.LOWEST, KeyHash.HIGHEST, cursor, Duration.ZERO);
        return call(1, router -> router.changes(request, OperatedCluster.PATIENCE));
    }

    private <A> Result<A> call(int node, Function<Router, CompletionStage<Result<A>>> request) {
        return await(node, process -> request.apply(process.core().router()));
    }

    private <T> T await(int node, Function<SimProcess, CompletionStage<T>> request) {
        List<T> results = new ArrayList<>();
        SimProcess process = cluster.process(node);
        process.loop().run(() -> request.apply(process).thenAccept(results::add));
        runUntil(() -> !results.isEmpty());
        return results.get(0);
    }
}
