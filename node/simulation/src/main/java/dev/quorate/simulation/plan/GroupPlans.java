package dev.quorate.simulation.plan;

import dev.quorate.simulation.world.Grouping;
import dev.quorate.simulation.world.SimLoops;
import dev.quorate.simulation.world.SimRandom;
import java.util.ArrayList;
import java.util.List;

/** Makes the plans of {@code kvctl sim groups}: those of the other simulations in turn, always with a separator and with clients that query. */
public final class GroupPlans {
    private static final int SOURCES = 9;
    private static final int QUERIED_TYPES = 3;

    private GroupPlans() {}

    /** With even seeds, processes have several event loops. Two of five seeds have long sort keys. */
    public static Plan plan(long seed) {
        return plan(seed, seed % 2 == 0 ? SimLoops.MAX : 1);
    }

    public static Plan plan(long seed, int mostLoops) {
        SimRandom random = SimRandom.fork(seed, "group plans", 0);
        Plan plan = switch (Math.floorMod(seed, SOURCES)) {
            case 0, 1 -> RegisterPlans.addTo(TypePlans.plan(seed, mostLoops));
            case 2 -> LifecyclePlans.plan(seed, mostLoops);
            case 3 -> GrowthPlans.plan(seed, mostLoops);
            case 4 -> RegisterPlans.plan(seed, mostLoops);
            case 5 -> FeedPlans.plan(seed, mostLoops);
            case 6 -> LimpingPlans.plan(seed, mostLoops);
            case 7 -> PlanGenerator.withLoops(DamagePlans.plan(seed), mostLoops);
            default -> MixedPlans.plan(seed, random.pick(mixturesAtTheLatestLevel()), mostLoops);
        };
        return QueryPlans.addTo(plan.withGrouping(Grouping.always(seed)), QUERIED_TYPES, Math.floorMod(seed, 5) >= 3);
    }

    private static List<MixedPlans.Mixture> mixturesAtTheLatestLevel() {
        List<MixedPlans.Mixture> mixtures = new ArrayList<>(List.of(MixedPlans.Mixture.values()));
        mixtures.remove(MixedPlans.Mixture.UPGRADE);
        return mixtures;
    }
}
