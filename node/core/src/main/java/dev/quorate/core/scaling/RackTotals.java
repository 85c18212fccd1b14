package dev.quorate.core.scaling;

import dev.quorate.core.peer.Work;
import dev.quorate.core.ring.Member;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToIntFunction;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Divides a number of nodes among the racks. Each datacenter and rack holds an even share of the replicas however few nodes it has, so nodes are added
 * to the smallest and taken from the largest. Racks with {@link Needs} of their own are compared by those first.
 */
final class RackTotals {
    private static final double FULLEST_DISK = 0.85;

    private static final class Rack {
        private final String datacenter;
        private final String name;
        private final List<ScalingMember> members = new ArrayList<>();
        private int wanted;

        Rack(String datacenter, String name) {
            this.datacenter = datacenter;
            this.name = name;
        }
    }

    private final int replicas;
    private final Needs needs;
    // By datacenter, then by name.
    private final List<Rack> racks = new ArrayList<>();

    RackTotals(List<ScalingMember> staying, int replicas, Needs needs) {
        this.needs = needs;
        this.replicas = replicas;
        List<ScalingMember> sorted = new ArrayList<>(staying);
        sorted.sort(Comparator.comparing(
                member -> member.entry().placement(),
                Comparator.comparing(Member::datacenter).thenComparing(Member::rack)));
        Rack last = null;
        for (ScalingMember member : sorted) {
            Member place = member.entry().placement();
            if (last == null || !last.datacenter.equals(place.datacenter()) || !last.name.equals(place.rack())) {
                last = new Rack(place.datacenter(), place.rack());
                racks.add(last);
            }
            last.members.add(member);
            last.wanted++;
        }
    }

    int wanted() {
        return racks.stream().mapToInt(rack -> rack.wanted).sum();
    }

    List<ScalingDecision.RackTotal> totals() {
        return racks.stream()
                .map(rack ->
                        new ScalingDecision.RackTotal(rack.datacenter, rack.name, rack.members.size(), rack.wanted))
                .toList();
    }

    /** Adds a node to the rack of that member. */
    void growBeside(ScalingMember member) {
        racks.stream().filter(rack -> rack.members.contains(member)).forEach(rack -> rack.wanted++);
    }

    void growTo(int nodes) {
        for (int missing = nodes - wanted(); missing > 0; missing--) {
            racks.stream().min(bySurplus(Work::low)).orElseThrow().wanted++;
        }
    }

    /** Goes as far as it may, and returns what stopped it; null if nothing did. */
    @Nullable
    Hold shrinkTo(int nodes) {
        for (int spare = wanted() - nodes; spare > 0; spare--) {
            Rack largest = racks.stream()
                    .max(Comparator.comparing((Rack rack) -> needs.areByRack() && rack.wanted > 1)
                            .thenComparing(bySurplus(ScalingDecision::peak)))
                    .orElseThrow();
            Hold hold = objectionToRemoval(largest);
            if (hold != null) {
                return hold;
            }
            largest.wanted--;
        }
        return null;
    }

    private Comparator<Rack> bySurplus(ToLongFunction<Work> rate) {
        return needs.areByRack()
                ? Comparator.<Rack>comparingInt(rack -> rack.wanted - needs.ofRack(rack.datacenter, rack.name, rate))
                        .thenComparing(bySize())
                : bySize();
    }

    private Comparator<Rack> bySize() {
        return Comparator.<Rack>comparingInt(rack -> inDatacenterOf(rack, other -> other.wanted))
                .thenComparingInt(rack -> rack.wanted);
    }

    private int inDatacenterOf(Rack rack, ToIntFunction<Rack> count) {
        return racks.stream()
                .filter(other -> other.datacenter.equals(rack.datacenter))
                .mapToInt(count)
                .sum();
    }

    private @Nullable Hold objectionToRemoval(Rack rack) {
        long datacenters =
                racks.stream().map(other -> other.datacenter).distinct().count();
        long ofDatacenter = Math.max(1, replicas / datacenters);
        // With more racks than replicas, a rack may become empty.
        long share = ofDatacenter / inDatacenterOf(rack, other -> Math.min(1, other.wanted));
        if (rack.wanted <= share || inDatacenterOf(rack, other -> other.wanted) <= ofDatacenter) {
            return new Hold(
                    Hold.HoldReason.PLACEMENT,
                    false,
                    "rack " + rack.name + " of datacenter " + rack.datacenter + " needs its " + Words.nodes(rack.wanted)
                            + " for its share of the " + replicas + " replicas");
        }
        // A rack with a share of its own keeps its data; else all nodes take it.
        List<ScalingMember> takers = share > 0
                ? rack.members
                : racks.stream().flatMap(other -> other.members.stream()).toList();
        double grown = (double) takers.size() / ((share > 0 ? rack.wanted : wanted()) - 1);
        for (ScalingMember member : takers) {
            Work work = member.work();
            if (work != null && work.diskMiB() > 0 && work.usedMiB() * grown > FULLEST_DISK * work.diskMiB()) {
                return new Hold(
                        Hold.HoldReason.DISK,
                        false,
                        member.id() + " would then use " + Math.round(work.usedMiB() * grown) + " of its "
                                + work.diskMiB() + " MiB of disk");
            }
        }
        return null;
    }
}
