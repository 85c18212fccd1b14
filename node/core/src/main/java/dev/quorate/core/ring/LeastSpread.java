package dev.quorate.core.ring;

import java.util.List;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;

/**
 * The number of racks and datacenters that each slot has to keep (rules.md Y14). Up to three replicas, the limits of {@link FaultDomains} imply it. With four
 * replicas in three racks, they also allow a row with two owners in each of two racks.
 */
final class LeastSpread {
    static final int NEEDED_FROM_REPLICAS = 4;

    private final FaultDomains domains;
    private final int[] racks;
    private final int[] datacenters;

    /** Each slot keeps what it has in the table, as far as the domains have that many. */
    LeastSpread(SlotTable table, FaultDomains domains) {
        this.domains = domains;
        this.racks = counts(table, owner -> List.of(owner.datacenter(), owner.rack()), domains.racks());
        this.datacenters = counts(table, Member::datacenter, domains.datacenters());
    }

    private static int[] counts(SlotTable table, Function<Member, Object> label, int most) {
        int[] counts = new int[table.slots()];
        for (int slot = 0; slot < counts.length; slot++) {
            long had = table.owners(slot).stream()
                    .map(table::member)
                    .map(label)
                    .distinct()
                    .count();
            counts[slot] = (int) Math.min(most, had);
        }
        return counts;
    }

    /** Whether the row can still keep its spread with the node at this position. */
    boolean allows(int slot, int[] row, int position, int node) {
        int[] changed = row.clone();
        changed[position] = node;
        return reachable(changed, domains::rackOf) >= racks[slot]
                && reachable(changed, domains::datacenterOf) >= datacenters[slot];
    }

    /** The domains of the row's owners, and one more for each vacancy. */
    private static int reachable(int[] row, IntUnaryOperator domainOf) {
        int count = row.length;
        for (int place = 0; place < row.length; place++) {
            for (int earlier = 0; earlier < place && row[place] != SlotAssignment.VACANT; earlier++) {
                if (row[earlier] != SlotAssignment.VACANT
                        && domainOf.applyAsInt(row[earlier]) == domainOf.applyAsInt(row[place])) {
                    count--;
                    break;
                }
            }
        }
        return count;
    }
}
