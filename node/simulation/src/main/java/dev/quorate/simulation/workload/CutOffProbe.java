package dev.quorate.simulation.workload;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.ring.Bucket;
import dev.quorate.simulation.check.Violation;
import dev.quorate.simulation.world.Fault;
import dev.quorate.simulation.world.Limp;
import dev.quorate.simulation.world.SimCluster;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A client without routing that keeps writing to a node while the node is cut off from all peers. After the first moments, every write must be
 * refused with nothing written, so that its caller can safely go elsewhere (limping.md K5).
 */
final class CutOffProbe {
    private static final long MILLI = 1_000_000;
    private static final long INTERVAL_NANOS = 25 * MILLI;
    private static final int WRITES = 24;
    private static final int MOST_KEYS = 100;
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    /** Above the number of the {@link RoutedClient}. */
    private static final int NUMBER = 71;

    private final Stage stage;
    private final SimCluster cluster;
    private final Bucket bucket;
    private final ClientChannel channel;

    CutOffProbe(Stage stage, Bucket bucket) {
        this.stage = stage;
        this.cluster = stage.fleet().first();
        this.bucket = bucket;
        this.channel = new ClientChannel(stage.fleet(), NUMBER);
    }

    /** Probes each lasting cut that is the only fault of its machine. The times of the faults count from now. */
    void schedule(List<Fault> faults) {
        for (Fault fault : faults) {
            Limp limp = new Limp(fault);
            boolean lasts = limp.isSteady() && fault.durationNanos() > WRITES * INTERVAL_NANOS + TIMEOUT.toNanos();
            if (fault.kind() == Fault.Kind.CUT_FROM_PEERS && lasts && limp.affectsAllPeers() && limp.isAlone(faults)) {
                IntStream.range(0, MOST_KEYS)
                        .mapToObj(number -> stage.key("stub" + number))
                        .filter(name -> cluster.owners(new Key(bucket.id(), Bytes.utf8(name)))
                                .contains(new NodeId(fault.machine())))
                        .findFirst()
                        .ifPresent(name -> schedule(fault, name, noticedWithinNanos(faults)));
            }
        }
    }

    /** Messages on a slow link still arrive after the cut has begun, and until then the node has no sign of it. */
    private static long noticedWithinNanos(List<Fault> faults) {
        long roundTripNanos = faults.stream()
                .filter(fault -> fault.kind() == Fault.Kind.SLOW_LINKS)
                .mapToLong(fault -> 2 * new Limp(fault).strengthNanos())
                .max()
                .orElse(0);
        return ProgressCheck.NOTICED_WITHIN_NANOS + roundTripNanos;
    }

    private void schedule(Fault cut, String key, long noticedWithinNanos) {
        for (int number = 0; number < WRITES; number++) {
            long sinceCutNanos = number * INTERVAL_NANOS;
            channel.after(
                    cut.atNanos() + sinceCutNanos, () -> write(cut.machine(), key, sinceCutNanos, noticedWithinNanos));
        }
    }

    private void write(int node, String key, long sinceCutNanos, long noticedWithinNanos) {
        ClientWrite put = ApiCalls.request(bucket.name(), key, "v", Bytes.EMPTY, false, null);
        channel.call(
                cluster, node, TIMEOUT.toNanos(), process -> process.router().write(put, TIMEOUT), true, reply -> {
                    if (reply instanceof ClientChannel.Reply.Answered answered
                            && answered.result()
                                    .match(
                                            answer -> false,
                                            failure -> failure.kind().nothingWritten())) {
                        stage.calls().met("cut_off_writes_refused");
                    } else if (sinceCutNanos > noticedWithinNanos) {
                        stage.findings()
                                .violated(
                                        Violation.PROGRESS,
                                        key,
                                        "n" + node + " began a write " + sinceCutNanos / MILLI
                                                + " ms after it was cut off: " + reply);
                    }
                });
    }
}
