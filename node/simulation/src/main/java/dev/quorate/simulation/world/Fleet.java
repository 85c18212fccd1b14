package dev.quorate.simulation.world;

import dev.quorate.core.ring.Bucket;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** All clusters of one run and the lines between them, on one virtual time and with one set of counters. */
public final class Fleet {
    /** More than two right clocks differ by. */
    private static final long RESTORE_NANOS = 2_000_000_000L;

    private final SimWorld world;
    private final LinkSpec links;
    private final SimMetrics metrics = new SimMetrics();
    private final Situations situations = new Situations();
    private final SimLines lines;
    private final List<SimCluster> clusters = new ArrayList<>();
    private boolean healed;

    /** @param buckets gives the buckets that a cluster has after its default one */
    public Fleet(
            SimWorld world,
            List<ClusterSpec> specs,
            LinkSpec links,
            Function<ClusterSpec, List<Bucket>> buckets,
            Subject subject) {
        this(world, links);
        for (ClusterSpec spec : specs) {
            clusters.add(new SimCluster(
                    world,
                    new NodeSettings(world, spec, specs.get(0).setup(), buckets.apply(spec)),
                    subject,
                    lines,
                    metrics,
                    situations));
        }
    }

    private Fleet(SimWorld world, LinkSpec links) {
        this.world = world;
        this.links = links;
        this.lines = new SimLines(world, links, clusters);
    }

    /**
     * A cluster whose machines have the restored disks. It has a world of its own, whose time goes on from that of this one.
     *
     * @param spec with as many machines as the original, and another seed, so that no boot number repeats
     */
    public Fleet restored(ClusterSpec spec, Restore restore) {
        SimWorld later = new SimWorld(spec.setup().seed());
        later.runUntil(world.now() + RESTORE_NANOS);
        Fleet fleet = new Fleet(later, LinkSpec.NONE);
        NodeSettings settings = new NodeSettings(later, spec, first().setup(), List.of(), restore);
        SimCluster cluster =
                new SimCluster(later, settings, new Subject(), fleet.lines, fleet.metrics, fleet.situations);
        cluster.fillDisks(restore);
        fleet.clusters.add(cluster);
        return fleet;
    }

    /** One cluster with only its default bucket. */
    public static Fleet of(ClusterSpec spec, Subject subject) {
        return new Fleet(
                new SimWorld(spec.setup().seed()), List.of(spec), LinkSpec.NONE, cluster -> List.of(), subject);
    }

    /** One cluster with these settings. */
    static Fleet of(SimWorld world, NodeSettings settings) {
        Fleet fleet = new Fleet(world, LinkSpec.NONE);
        fleet.clusters.add(
                new SimCluster(world, settings, new Subject(), fleet.lines, fleet.metrics, fleet.situations));
        return fleet;
    }

    public SimWorld world() {
        return world;
    }

    public LinkSpec links() {
        return links;
    }

    public SimMetrics metrics() {
        return metrics;
    }

    public Situations situations() {
        return situations;
    }

    public SimLines lines() {
        return lines;
    }

    public List<SimCluster> clusters() {
        return Collections.unmodifiableList(clusters);
    }

    /** @param number from 1 */
    public SimCluster cluster(int number) {
        return clusters.get(number - 1);
    }

    public SimCluster first() {
        return clusters.get(0);
    }

    /** Ends all faults. */
    public void heal() {
        healed = true;
        lines.heal();
        clusters.forEach(SimCluster::heal);
    }

    /** Tries to add each link that a node lacks, and describes one of them; empty if none is missing. */
    public Optional<String> addMissingLinks() {
        Optional<String> missing = Optional.empty();
        for (SimCluster here : clusters) {
            for (SimCluster there : clusters) {
                if (links.shape().links(here.number(), there.number(), healed)
                        && here.serving().stream()
                                .anyMatch(process -> process.ring().link(there.number()) == null)) {
                    here.addLink(there.number());
                    missing = Optional.of(here + " has no link to " + there);
                }
            }
        }
        return missing;
    }
}
