package dev.quorate.simulation.workload;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientScan;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.version.Sibling;
import dev.quorate.simulation.check.SnapshotTimes;
import dev.quorate.simulation.workload.MergingHistory.NotedRead;
import dev.quorate.simulation.workload.MergingHistory.NotedWrite;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimRandom;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A key in a bucket of siblings, whose writes and deletes have the context of a read. A {@link MergingHistory} judges it: each write removes the values that
 * its read showed. Unlike the history of {@link QueriedSiblings}, that knows expiries and can go on after a restore.
 */
final class RestorableSiblings implements RestorableKey {
    private final Stage stage;
    private final SimRandom random;
    private final Bucket bucket;
    private final String name;
    private final MergingHistory history;
    private final double deletes;
    private final double expiries;
    private int writes;

    RestorableSiblings(Stage stage, SimRandom random, Bucket bucket, String name) {
        this(stage, random, bucket, name, new MergingHistory(BucketType.SIBLINGS));
    }

    private RestorableSiblings(Stage stage, SimRandom random, Bucket bucket, String name, MergingHistory history) {
        this.stage = stage;
        this.random = random;
        this.bucket = bucket;
        this.name = name;
        this.history = history;
        this.deletes = random.pick(List.of(0.0, 0.5, 1.0));
        this.expiries = bucket.longestLifeSeconds() != 0 ? 1 : random.pick(List.of(0.0, 0.0, 0.5));
    }

    @Override
    public RestorableKey restored(Stage later, SimRandom itsRandom, ClientChannel itsChannel, SnapshotTimes times) {
        MergingHistory kept =
                history.restored(stage.fleet().first(), later.fleet().first(), times);
        RestorableSiblings next = new RestorableSiblings(later, itsRandom, bucket, name, kept);
        next.writes = writes;
        return next;
    }

    @Override
    public Bytes name() {
        return Bytes.utf8(name);
    }

    @Override
    public void act(SimCluster cluster) {
        long begunNanos = stage.world().now();
        stage.calls().get(cluster, bucket.name(), name, null, answer -> {
            judge(cluster, begunNanos, false, answer.siblings(), answer.partial());
            if (random.chance(0.7)) {
                write(cluster, answer);
            }
        });
    }

    private void write(SimCluster cluster, ClientAnswer read) {
        List<String> seen = texts(read.siblings());
        String value = !seen.isEmpty() && random.chance(deletes) ? null : "v" + ++writes;
        Duration life = value != null && random.chance(expiries)
                ? Duration.ofSeconds(random.between(1, ExpiringClients.LONGEST_LIFE_SECONDS))
                : null;
        // Without a context, a write also replaces what was written since the read.
        Predicate<String> removes = read.contextToken().isEmpty() ? any -> true : seen::contains;
        NotedWrite noted = new NotedWrite(
                cluster, value, removes, stage.world().now(), life == null ? MergingHistory.NEVER : life.toNanos());
        history.begun(noted);
        stage.calls()
                .write(
                        cluster,
                        ApiCalls.request(bucket.name(), name, value, read.contextToken(), false, life),
                        answer -> {
                            noted.acknowledgedNanos = stage.world().now();
                            noted.settledNanos = stage.world().now();
                            noted.strict = answer.report().strict();
                            noted.overwrote = !read.contextToken().isEmpty();
                        });
    }

    @Override
    public void mustRead(SimCluster cluster) {
        long begunNanos = stage.world().now();
        stage.calls()
                .getAtRest(
                        cluster,
                        bucket.name(),
                        name,
                        answer -> judge(cluster, begunNanos, true, answer.siblings(), answer.partial()));
    }

    @Override
    public void covered(PageCall call, ClientScan.@Nullable ScannedKey shown) {
        judge(
                call.cluster(),
                call.begunNanos(),
                call.atRest(),
                shown == null ? List.of() : shown.siblings(),
                shown != null && shown.partial());
    }

    private void judge(SimCluster cluster, long begunNanos, boolean atRest, List<Sibling> shown, boolean partial) {
        NotedRead read = new NotedRead(cluster, begunNanos, stage.world().now(), atRest, stage.keepsWrites());
        (partial ? history.judgePresence(read, true) : history.judge(read, texts(shown)))
                .ifPresent(text -> stage.findings().violated("I5", bucket.name() + "/" + name, text));
    }

    private static List<String> texts(List<Sibling> siblings) {
        return siblings.stream().map(sibling -> sibling.value().utf8()).toList();
    }
}
