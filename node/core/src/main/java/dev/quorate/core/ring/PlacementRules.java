package dev.quorate.core.ring;

/**
 * What a plan observes beside weights, hosts and racks. One node may show a plan and another commit it, so all members must compute the same. Each rule that
 * changes the result therefore waits for its level (rules.md U1).
 *
 * @param datacentersApart whether no datacenter may hold more than its even share of a row
 * @param evensLoops whether the slots that move are chosen so that the event loops of each node stay even (rules.md C10)
 * @param keepsSpread whether each slot keeps its number of racks and datacenters where it can, even if nodes then miss their targets
 */
public record PlacementRules(boolean datacentersApart, boolean evensLoops, boolean keepsSpread) {
    public static PlacementRules atLevel(int level) {
        return new PlacementRules(
                level >= Feature.DATACENTERS_APART.level(), level >= Feature.EVEN_LOOPS.level(), false);
    }

    public PlacementRules keepingSpread(boolean keeps) {
        return new PlacementRules(datacentersApart, evensLoops, keeps);
    }
}
