package dev.quorate.simulation.plan;

import dev.quorate.simulation.workload.Workload;
import dev.quorate.simulation.world.ClusterSpec;
import dev.quorate.simulation.world.RingChange;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Reduces a failing plan to the parts that are needed for the failure (delta debugging): removes first faults, then
 * changes of the ring, then the steps of each workload, in ever smaller groups. This works because every direction, disk
 * and client has its own random numbers.
 */
public final class Shrinker {
    /** Limit for the runs of one reduction. */
    private static final int MOST_RUNS = 3_000;

    private final Predicate<Plan> fails;
    private int runs;

    /** @param fails whether a plan still shows the failure */
    public Shrinker(Predicate<Plan> fails) {
        this.fails = fails;
    }

    /** The smallest failing plan found; the given one if no part can be removed. */
    public Plan shrink(Plan failing) {
        Plan smallest = failing;
        int before;
        do {
            before = smallest.size();
            for (ClusterSpec cluster : smallest.clusters()) {
                smallest = shrinkCluster(smallest, cluster);
            }
            for (int index = 0; index < smallest.workloads().size(); index++) {
                smallest = shrinkWorkload(smallest, index, smallest.workloads().get(index));
            }
        } while (smallest.size() < before && runs < MOST_RUNS);
        return smallest;
    }

    private Plan shrinkCluster(Plan plan, ClusterSpec cluster) {
        ClusterSpec calmer =
                cluster.withFaults(smaller(cluster.faults(), faults -> plan.withCluster(cluster.withFaults(faults))));
        Function<List<RingChange>, Plan> planOf = changes -> plan.withCluster(calmer.withChanges(changes));
        return planOf.apply(smaller(calmer.changes(), planOf));
    }

    private <S> Plan shrinkWorkload(Plan plan, int index, Workload<S> workload) {
        Function<List<S>, Plan> planOf = steps -> plan.withWorkload(index, workload.withSteps(List.copyOf(steps)));
        return planOf.apply(smaller(workload.steps(), planOf));
    }

    private <T> List<T> smaller(List<T> parts, Function<List<T>, Plan> planOf) {
        List<T> kept = new ArrayList<>(parts);
        int piece = kept.size();
        while (!kept.isEmpty() && runs < MOST_RUNS) {
            boolean removed = false;
            for (int from = 0; from < kept.size() && runs < MOST_RUNS; ) {
                List<T> without = new ArrayList<>(kept.subList(0, from));
                without.addAll(kept.subList(Math.min(kept.size(), from + piece), kept.size()));
                runs++;
                if (fails.test(planOf.apply(without))) {
                    kept = without;
                    removed = true;
                } else {
                    from += piece;
                }
            }
            if (piece > 1) {
                piece = Math.max(1, piece / 2);
            } else if (!removed) {
                break;
            }
        }
        return kept;
    }
}
