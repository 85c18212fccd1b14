package dev.quorate.cli.connect;

import dev.quorate.cli.connect.ClusterConnection.Effect;
import dev.quorate.proto.kv.v1.GetTopologyResponse;
import dev.quorate.proto.kv.v1.Limits;
import dev.quorate.proto.kv.v1.Topology;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A cluster's topology and limits, and its time. Commands judge expiries by that time, because the clock of their own machine may be wrong.
 *
 * @param clockError how far this machine's clock is ahead; zero within the precision of the measurement, and if the node does not know the time
 */
public record TimedTopology(Topology topology, Limits limits, Duration clockError, boolean callerIsAdmin) {
    /** Nodes allow their own clocks as much. */
    private static final Duration TOLERANCE = Duration.ofSeconds(1);

    public static TimedTopology of(ClusterConnection cluster) {
        Instant asked = Instant.now();
        GetTopologyResponse answer = cluster.call(Effect.READS, Stubs::getTopology);
        Instant answered = Instant.now();
        Instant told = Instant.ofEpochSecond(
                answer.getTime().getSeconds(), answer.getTime().getNanos());
        boolean wrong =
                answer.hasTime() && (told.isBefore(asked.minus(TOLERANCE)) || told.isAfter(answered.plus(TOLERANCE)));
        // Most of a first call goes into connecting, so the node has read its clock near the end.
        return new TimedTopology(
                Levels.required(answer.getTopology()),
                answer.getLimits(),
                wrong ? Duration.between(told, answered) : Duration.ZERO,
                answer.getAdmin());
    }

    public Clock clock() {
        return Clock.offset(Clock.systemUTC(), clockError.negated());
    }

    public Instant now() {
        return clock().instant();
    }

    /** Null if there is none of this name, or the user has no right in it. */
    public Topology.@Nullable Bucket bucket(String name) {
        return topology.getBucketsList().stream()
                .filter(bucket -> bucket.getName().equals(name))
                .findFirst()
                .orElse(null);
    }
}
