package dev.quorate.core.scaling;

import dev.quorate.core.peer.Work;
import dev.quorate.core.ring.Member;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.SlotTable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;
import java.util.function.ToLongFunction;

/**
 * The nodes that a load needs. If each rack holds one replica of everything, a new node relieves only its own rack, so each is sized by its own sums.
 * Otherwise the sums of the whole cluster count. Pure.
 */
final class Needs {
    private record RackName(String datacenter, String rack) {}

    private record RackDemand(Demand demand, int nodes) {
        int need(ToLongFunction<Work> rate) {
            return Math.max(1, demand.nodesForLoad(rate));
        }
    }

    private final Demand whole;
    // Empty unless each holds all data.
    private final Map<RackName, RackDemand> racks = new LinkedHashMap<>();

    Needs(RingState ring, List<ScalingMember> members, Demand whole) {
        this.whole = whole;
        Map<RackName, List<ScalingMember>> byRack = new LinkedHashMap<>();
        for (ScalingMember member : members) {
            Member place = member.entry().placement();
            byRack.computeIfAbsent(new RackName(place.datacenter(), place.rack()), name -> new ArrayList<>())
                    .add(member);
        }
        if (byRack.size() > 1 && byRack.values().stream().allMatch(rack -> keepsOneReplica(ring.table(), rack))) {
            byRack.forEach((name, rack) -> racks.put(name, new RackDemand(new Demand(ring, rack, 1), staying(rack))));
        }
    }

    private static boolean keepsOneReplica(SlotTable table, List<ScalingMember> rack) {
        return staying(rack) > 0
                && rack.stream().mapToInt(member -> table.slotsOf(member.id())).sum() == table.slots();
    }

    private static int staying(List<ScalingMember> rack) {
        return (int) rack.stream().filter(ScalingMember::stays).count();
    }

    boolean areByRack() {
        return !racks.isEmpty();
    }

    /** While a rack lacks nodes, the spare ones of another count as needed, since they cannot help it. */
    int forLoad(ToLongFunction<Work> rate) {
        if (!areByRack()) {
            return whole.nodesForLoad(rate);
        }
        boolean oneLacks = racks.values().stream().anyMatch(rack -> rack.need(rate) > rack.nodes);
        return racks.values().stream()
                .mapToInt(rack -> Math.max(rack.need(rate), oneLacks ? rack.nodes : 0))
                .sum();
    }

    int total(ToIntFunction<Demand> nodes) {
        return areByRack()
                ? racks.values().stream()
                        .map(RackDemand::demand)
                        .mapToInt(nodes)
                        .sum()
                : nodes.applyAsInt(whole);
    }

    /** 0 unless {@link #areByRack}. */
    int ofRack(String datacenter, String name, ToLongFunction<Work> rate) {
        RackDemand rack = racks.get(new RackName(datacenter, name));
        return rack == null ? 0 : rack.need(rate);
    }
}
