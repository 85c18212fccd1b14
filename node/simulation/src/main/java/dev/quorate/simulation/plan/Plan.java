package dev.quorate.simulation.plan;

import dev.quorate.core.ring.Bucket;
import dev.quorate.simulation.workload.ClientOp;
import dev.quorate.simulation.workload.KeyValueWorkload;
import dev.quorate.simulation.workload.Workload;
import dev.quorate.simulation.world.ClusterSpec;
import dev.quorate.simulation.world.Fault;
import dev.quorate.simulation.world.Grouping;
import dev.quorate.simulation.world.LinkSpec;
import dev.quorate.simulation.world.RingChange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Everything that happens in a run, as data, so that a failing run can be reduced by removing parts.
 *
 * @param clusters in the order of their numbers; they have the same keys and the same time for faults
 * @param grouping of all buckets that the workloads need
 */
public record Plan(List<ClusterSpec> clusters, LinkSpec links, List<Workload<?>> workloads, Grouping grouping) {
    /** The seed decides whether the buckets of the workloads have a separator. */
    public Plan(List<ClusterSpec> clusters, LinkSpec links, List<Workload<?>> workloads) {
        this(clusters, links, workloads, Grouping.of(clusters.get(0).setup().seed()));
    }

    public Plan {
        clusters = List.copyOf(clusters);
        workloads = List.copyOf(workloads);
    }

    /** One cluster, whose clients use only the default bucket. */
    public static Plan of(ClusterSpec cluster, List<ClientOp> operations) {
        return new Plan(List.of(cluster), LinkSpec.NONE, List.of(new KeyValueWorkload(operations)));
    }

    public ClusterSpec first() {
        return clusters.get(0);
    }

    public long seed() {
        return first().setup().seed();
    }

    /** Replaces the cluster of the same number. */
    Plan withCluster(ClusterSpec cluster) {
        List<ClusterSpec> all = new ArrayList<>(clusters);
        all.set(cluster.number() - 1, cluster);
        return new Plan(all, links, workloads, grouping);
    }

    public Plan withWorkload(int index, Workload<?> workload) {
        List<Workload<?>> all = new ArrayList<>(workloads);
        all.set(index, workload);
        return new Plan(clusters, links, all, grouping);
    }

    public Plan plus(Workload<?> workload) {
        List<Workload<?>> all = new ArrayList<>(workloads);
        all.add(workload);
        return new Plan(clusters, links, all, grouping);
    }

    public Plan withGrouping(Grouping other) {
        return new Plan(clusters, links, workloads, other);
    }

    /** The buckets that the workloads need in that cluster. Their ids follow that of the default bucket. */
    public List<Bucket> buckets(ClusterSpec cluster) {
        List<Bucket> buckets = new ArrayList<>();
        workloads.forEach(workload -> buckets.addAll(workload.buckets(cluster, buckets.size() + 2)));
        buckets.replaceAll(grouping()::applyTo);
        return buckets;
    }

    /** The number of parts that can be removed. */
    public int size() {
        return clusters.stream()
                        .mapToInt(cluster ->
                                cluster.faults().size() + cluster.changes().size())
                        .sum()
                + workloads.stream()
                        .mapToInt(workload -> workload.steps().size())
                        .sum();
    }

    /** One line per part, by cluster and workload. */
    public String describe() {
        StringBuilder text = new StringBuilder();
        Consumer<Object> line = part -> text.append("  ").append(part).append('\n');
        for (ClusterSpec cluster : clusters) {
            text.append("cluster c").append(cluster.number()).append('\n');
            Stream.of(cluster.setup(), cluster.deployment(), cluster.tuning()).forEach(line);
            if (cluster.grows()) {
                line.accept(cluster.firstReplicas());
            }
            cluster.faults().stream()
                    .sorted(Comparator.comparingLong(Fault::atNanos))
                    .forEach(line);
            cluster.changes().stream()
                    .sorted(Comparator.comparingLong(RingChange::atNanos))
                    .forEach(line);
        }
        if (clusters.size() > 1) {
            text.append(links).append('\n');
        }
        if (grouping().isOn()) {
            text.append(grouping()).append('\n');
        }
        for (Workload<?> workload : workloads) {
            text.append(workload.getClass().getSimpleName()).append('\n');
            workload.steps().forEach(line);
        }
        return text.toString();
    }
}
