package dev.quorate.benchmarks.load;

import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Retries operations that busy nodes have refused or not answered in time, after a short pause. For writing all keys before a measurement, which can be
 * faster than the disk; never for measuring, since it may write a key twice. Does not close its target.
 */
public final class PatientTarget implements Target {
    /** The reasons of nodes; two codes of gRPC, which etcd also gives while it elects a leader; and two errors of DynamoDB's API. */
    private static final Set<String> PASSING = Set.of(
            "OVERLOADED",
            "DEADLINE",
            "QUORUM_NOT_MET",
            "NOT_ENOUGH_REPLICAS_ALIVE",
            "OUTCOME_UNKNOWN",
            "NODE_DRAINING",
            "DEADLINE_EXCEEDED",
            "UNAVAILABLE",
            "ThrottlingException",
            "InternalServerError");

    private static final long PAUSE_MILLIS = 100;
    /** Nodes that fail an operation for so long do not recover, so no further one is retried. */
    private static final long PATIENCE_NANOS = TimeUnit.MINUTES.toNanos(2);

    private final Target target;
    private final ScheduledExecutorService pauses = Loads.timer("bench-patience");
    private volatile boolean givenUp;

    public PatientTarget(Target target) {
        this.target = target;
    }

    /** Whether busy nodes fail operations for this reason. */
    public static boolean mayPass(String reason) {
        return PASSING.contains(reason);
    }

    @Override
    public void start(Operation operation, byte[] key, Completion completion) {
        attempt(operation, key, completion, System.nanoTime());
    }

    private void attempt(Operation operation, byte[] key, Completion completion, long beganNanos) {
        target.start(operation, key, failure -> {
            if (failure == null || givenUp || !mayPass(failure)) {
                completion.completed(failure);
            } else if (System.nanoTime() - beganNanos > PATIENCE_NANOS) {
                givenUp = true;
                completion.completed(failure);
            } else {
                Runnable again = () -> attempt(operation, key, completion, beganNanos);
                var unused = pauses.schedule(again, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
            }
        });
    }

    @Override
    public void close() {
        pauses.shutdownNow();
    }
}
