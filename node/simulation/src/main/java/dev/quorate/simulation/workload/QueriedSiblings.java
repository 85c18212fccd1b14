package dev.quorate.simulation.workload;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.operation.ClientScan.ScannedKey;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.version.Sibling;
import dev.quorate.simulation.check.History;
import dev.quorate.simulation.check.HistoryChecker;
import dev.quorate.simulation.check.Violation;
import dev.quorate.simulation.world.Fault;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimRandom;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A key of a group in a bucket of siblings, in one cluster. Each write uses the context of a get or of a page, and {@link HistoryChecker} judges the
 * answers of both as it does for real processes.
 */
final class QueriedSiblings implements QueriedKey {
    // The bucket's N may grow. Its quorums are always majorities, and these numbers stand for any two that meet.
    private static final int REPLICAS = 3;
    private static final int MAJORITY = 2;

    private final Stage stage;
    private final SimRandom random;
    private final Bucket bucket;
    private final String name;
    private final History history = new History(History.Evidence.BLACK_BOX, REPLICAS);

    /** A delete explains the absence of a value, so half of the keys have no deletes. */
    private final double deletes;

    QueriedSiblings(Stage stage, SimRandom random, Bucket bucket, String name) {
        this.stage = stage;
        this.random = random;
        this.bucket = bucket;
        this.name = name;
        this.deletes = random.pick(List.of(0.0, 0.5));
    }

    @Override
    public Bytes name() {
        return Bytes.utf8(name);
    }

    @Override
    public void act(SimCluster cluster) {
        long begunNanos = stage.world().now();
        stage.calls().get(cluster, bucket.name(), name, null, answer -> {
            History.Seen seen = read(begunNanos, answer.siblings(), answer.partial());
            if (random.chance(0.8)) {
                write(cluster, answer.contextToken(), seen);
            }
        });
    }

    @Override
    public void covered(PageCall call, @Nullable ScannedKey shown) {
        History.Seen seen = shown == null
                ? read(call.begunNanos(), List.of(), false)
                : read(call.begunNanos(), shown.siblings(), shown.partial());
        if (shown != null && !call.atRest() && random.chance(0.15)) {
            write(call.cluster(), shown.contextToken(), seen);
        }
    }

    private History.Seen read(long begunNanos, List<Sibling> siblings, boolean partial) {
        List<String> values =
                siblings.stream().map(sibling -> sibling.value().utf8()).toList();
        int owners = stage.keepsWrites() ? MAJORITY : 0;
        long nowNanos = stage.world().now();
        History.Answer answer = partial
                ? history.partialRead(name, "client", begunNanos, nowNanos, values)
                : history.read(name, "client", owners, begunNanos, nowNanos, false, values);
        return answer.seen();
    }

    private void write(SimCluster cluster, Bytes context, History.Seen seen) {
        boolean isDelete = random.chance(deletes);
        History.Write write = history.invoke(
                new History.Intent(name, "client", isDelete, seen, MAJORITY, false),
                stage.world().now());
        String value = isDelete ? null : write.value();
        stage.calls().write(cluster, ApiCalls.request(bucket.name(), name, value, context, false, null), answer -> {
            write.acknowledged(stage.world().now(), List.of());
            write.acknowledgedByOwners(answer.report().strict() ? MAJORITY : 0);
        });
    }

    @Override
    public void finish() {
        SimCluster cluster = stage.fleet().first();
        // An owner may lose its copy between its answer to a read and the repair of the next owner.
        boolean losesCopies = cluster.hasRemovedNodes()
                || cluster.settings().spec().grows()
                || cluster.settings().spec().has(Fault.Kind.DAMAGED_RECORD)
                || cluster.settings().spec().has(Fault.Kind.DAMAGED_BLOCK);
        if (bucket.readRepair() == Bucket.Repair.BLOCKING && !losesCopies) {
            history.promiseMonotonicReads();
        }
        for (Violation violation : HistoryChecker.check(history)) {
            stage.findings().violated(violation.invariant(), bucket.name() + "/" + name, violation.text());
        }
    }
}
