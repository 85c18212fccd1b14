package dev.quorate.simulation.workload;

import dev.quorate.core.ring.Bucket;
import dev.quorate.simulation.check.SnapshotTimes;
import dev.quorate.simulation.world.ClusterSpec;
import java.util.List;
import java.util.Optional;

/**
 * One kind of clients in a plan, as data. A workload names its buckets, lists its steps so that a failing plan can be
 * reduced, and starts the clients that carry the steps out and judge the answers.
 *
 * @param <S> one step; any subset of the steps must be able to run
 */
public interface Workload<S> {
    /** The clients of a workload in one run. The run calls these methods in this order. */
    interface Clients {
        /** The time of the faults is over, but they have not been healed. This may let time pass. */
        default void beforeHealing() {}

        /** The clusters are healed and their rings have stopped changing. This may let time pass. */
        default void afterHealing() {}

        /** All background work is done. Sends the reads of {@link ApiCalls#getAtRest}, for which the run then waits. */
        default void readAtRest() {}

        /** Makes checks that write or let time pass. The workloads take turns, in the order of the plan. */
        default void probe() {}

        /** Starts their successors in a cluster that is restored from a snapshot, if their histories go on there. */
        default Optional<Clients> continuedIn(Stage restored, SnapshotTimes times) {
            return Optional.empty();
        }
    }

    List<S> steps();

    Workload<S> withSteps(List<S> fewer);

    /** The buckets that the cluster needs from its beginning, with consecutive ids from {@code firstId}. */
    default List<Bucket> buckets(ClusterSpec cluster, int firstId) {
        return List.of();
    }

    /** Schedules the steps, whose times count from now. */
    Clients start(Stage stage);
}
