package dev.quorate.simulation.workload;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.operation.ClientScan.ScannedKey;
import dev.quorate.core.operation.Result;
import dev.quorate.core.ring.Bucket;
import dev.quorate.simulation.check.RegisterCall;
import dev.quorate.simulation.check.RegisterCall.Verb;
import dev.quorate.simulation.check.RegisterHistory;
import dev.quorate.simulation.check.SnapshotTimes;
import dev.quorate.simulation.world.Deployment;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimRandom;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A linearizable key of a group in one cluster. Its puts, deletes, gets and the pages that cover it must have a sequential order. */
final class QueriedRegister implements RestorableKey {
    // Each write without an outcome makes the search for an order slower.
    private static final int MOST_WRITES = 20;
    private static final int MOST_OPEN_WRITES = 4;

    private final Stage stage;
    private final SimRandom random;
    private final ClientChannel channel;
    private final Bucket bucket;
    private final String name;
    private final RegisterHistory history;
    // A restored key has inherited some writes of both kinds.
    private final int mostWrites;
    private final long mostOpenWrites;

    QueriedRegister(Stage stage, SimRandom random, ClientChannel channel, Bucket bucket, String name) {
        this(stage, random, channel, bucket, name, new RegisterHistory());
    }

    private QueriedRegister(
            Stage stage, SimRandom random, ClientChannel channel, Bucket bucket, String name, RegisterHistory history) {
        this.history = history;
        this.mostWrites = history.writes() + MOST_WRITES;
        this.mostOpenWrites = history.openWrites() + MOST_OPEN_WRITES;
        this.stage = stage;
        this.random = random;
        this.channel = channel;
        this.bucket = bucket;
        this.name = name;
    }

    @Override
    public Bytes name() {
        return Bytes.utf8(name);
    }

    @Override
    public void act(SimCluster cluster) {
        boolean usedUp = history.writes() >= mostWrites || history.openWrites() >= mostOpenWrites;
        Verb verb = usedUp ? Verb.GET : random.pick(List.of(Verb.GET, Verb.PUT, Verb.PUT, Verb.INCREMENT, Verb.DELETE));
        RegisterCall call = history.begin(verb, stage.world().now());
        if (verb == Verb.PUT && cluster.deployment().expires() && random.chance(0.3)) {
            call.living(Duration.ofMillis(random.between(500, 2_500)));
        }
        var request = call.nextAttempt(bucket.name(), name, ApiCalls.TIMEOUT);
        stage.calls().countOperation();
        channel.call(
                cluster,
                1 + random.nextInt(cluster.machineCount()),
                ApiCalls.TIMEOUT.toNanos(),
                process -> request.apply(process.router()),
                call.isWrite(),
                reply -> {
                    if (reply instanceof ClientChannel.Reply.Answered answered) {
                        call.ended(answered.result(), stage.world().now());
                        if (answered.result() instanceof Result.Answered && random.chance(0.5)) {
                            act(cluster);
                        }
                    }
                });
    }

    @Override
    public RestorableKey restored(Stage later, SimRandom itsRandom, ClientChannel itsChannel, SnapshotTimes times) {
        return new QueriedRegister(later, itsRandom, itsChannel, bucket, name, history.restored(times));
    }

    @Override
    public void mustRead(SimCluster cluster) {
        RegisterCall read = history.begin(Verb.GET, stage.world().now());
        stage.calls()
                .getAtRest(
                        cluster,
                        bucket.name(),
                        name,
                        answer -> read.ended(Result.of(answer), stage.world().now()));
    }

    @Override
    public void covered(PageCall call, @Nullable ScannedKey shown) {
        history.begin(Verb.GET, call.begunNanos()).scanned(shown, stage.world().now());
    }

    @Override
    public void finish() {
        history.problem(bucket.firstVersion(), Duration.ofMillis(2 * Deployment.SKEW_MILLIS))
                .ifPresent(text -> stage.findings().violated(RegisterHistory.LINEARIZABLE, name, text));
    }
}
