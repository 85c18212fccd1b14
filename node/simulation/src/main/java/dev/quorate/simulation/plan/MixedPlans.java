package dev.quorate.simulation.plan;

import dev.quorate.core.model.Mode;
import dev.quorate.simulation.plan.GrowthPlans.GrowthShape;
import dev.quorate.simulation.workload.ExpiryWorkload;
import dev.quorate.simulation.world.ClusterSpec;
import dev.quorate.simulation.world.Deployment;
import dev.quorate.simulation.world.Fault;
import dev.quorate.simulation.world.LinkSpec;
import dev.quorate.simulation.world.SimRandom;
import dev.quorate.simulation.world.Tuning;
import java.time.Duration;
import java.util.List;

/** Makes the plans of {@code kvctl sim mixed}, in which features meet that the other generators try one at a time. */
public final class MixedPlans {
    private static final int QUERIED_TYPES = 2;

    /** What meets in a plan. The seeds take turns. */
    public enum Mixture {
        /** A minority of wrong clocks, with expiry, collection, all bucket types, feeds, and often a link. */
        WRONG_CLOCKS,
        /** All clocks are wrong for a while, and consumers follow feeds. */
        ALL_CLOCKS_WRONG,
        GROWTH_WITH_LINK,
        GROWTH_WITH_DAMAGE,
        /** All bucket types and feeds, while a node starts from an older copy of its disk. */
        OLDER_COPY,
        /** All bucket types and feeds, during a rolling upgrade. */
        UPGRADE
    }

    private static final Duration CHAOS = Duration.ofSeconds(6);
    private static final Tuning TUNING = PlanBuilder.tuning(1 << 20, 1000, Duration.ofSeconds(3));
    private static final List<GrowthShape> REDUNDANT_SHAPES =
            List.of(GrowthShape.THREE_TO_FIVE, GrowthShape.THREE_TO_TWO_DATACENTERS, GrowthShape.BUCKET_THREE_TO_FIVE);

    private final long seed;
    private final int mostLoops;
    private final SimRandom random;
    private final PlanBuilder builder;
    private final Mode writes;

    private MixedPlans(long seed, int mostLoops) {
        this.seed = seed;
        this.mostLoops = mostLoops;
        this.random = SimRandom.fork(seed, "mixed", 0);
        this.builder = new PlanBuilder(seed, random, CHAOS, mostLoops);
        this.writes = random.chance(0.6) ? Mode.STRICT : Mode.SLOPPY;
    }

    /** In every other turn of the mixtures, processes have up to three event loops. */
    public static Plan plan(long seed) {
        return plan(seed, seed / Mixture.values().length % 2 == 0 ? 3 : 1);
    }

    public static Plan plan(long seed, int mostLoops) {
        return plan(seed, Mixture.values()[Math.floorMod(seed, Mixture.values().length)], mostLoops);
    }

    public static Plan plan(long seed, Mixture mixture, int mostLoops) {
        return QueryPlans.addTo(new MixedPlans(seed, mostLoops).of(mixture), QUERIED_TYPES);
    }

    private Plan of(Mixture mixture) {
        return switch (mixture) {
            case WRONG_CLOCKS -> wrongClocks();
            case ALL_CLOCKS_WRONG -> allClocksWrong();
            case GROWTH_WITH_LINK -> GrowthPlans.linked(seed, random.pick(List.of(GrowthShape.values())), mostLoops);
            case GROWTH_WITH_DAMAGE -> GrowthPlans.damaged(seed, random.pick(REDUNDANT_SHAPES), mostLoops);
            case OLDER_COPY -> withTypesAndFeeds(OldCopyPlans.plan(seed, random.chance(0.5), mostLoops));
            case UPGRADE -> upgrade();
        };
    }

    private Plan wrongClocks() {
        addCluster(List.of(3, 3, 4, 5));
        LinkSpec links = LinkSpec.NONE;
        if (random.chance(0.4)) {
            addCluster(List.of(1, 3));
            builder.addFaults(random.between(0, 1), List.of(Fault.Kind.LINE_CUT));
            links = builder.links(LinkSpec.Shape.MESH, true, false);
        }
        Plan plan = withTypesAndFeeds(
                builder.build(links, List.of(builder.roamingClients(10), new ExpiryWorkload(builder.moments(40)))));
        for (ClusterSpec cluster : plan.clusters()) {
            plan = plan.withCluster(WrongClocks.add(cluster, Fault.Kind.WRONG_CLOCK, random));
        }
        return plan;
    }

    private Plan allClocksWrong() {
        addCluster(List.of(1, 2, 3, 3, 4));
        Plan plan = builder.build(LinkSpec.NONE, List.of(builder.roamingClients(20)));
        return FeedPlans.withConsumers(
                plan.withCluster(WrongClocks.add(plan.first(), Fault.Kind.ALL_CLOCKS_WRONG, random)));
    }

    private Plan upgrade() {
        addCluster(List.of(3, 3, 4, 5));
        Plan plan = builder.build(
                LinkSpec.NONE, List.of(builder.roamingClients(10), new ExpiryWorkload(builder.moments(20))));
        return new DeploymentGenerator(withTypesAndFeeds(plan)).upgrading();
    }

    private void addCluster(List<Integer> sizes) {
        builder.addCluster(random.pick(sizes), 3, writes, Deployment.WITH_EXPIRY, TUNING);
        builder.addFaults(random.between(0, 3), PlanBuilder.OUTAGES);
        builder.addChanges(random.between(0, 1), PlanBuilder.MOVES);
    }

    private Plan withTypesAndFeeds(Plan plan) {
        return FeedPlans.withConsumers(RegisterPlans.addTo(TypePlans.withMergingClients(plan, random)));
    }
}
