package dev.quorate.core.scaling;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.peer.Work;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.ScalingSettings;
import java.util.ArrayList;
import java.util.List;

/**
 * How many nodes a cluster should have, as a pure function of the ring, the announcements and the time. It has no memory: the waiting times are in what
 * nodes announce. So all nodes give the same answer, and a controller needs no state.
 */
public final class ScalingDecision {
    /** @param wanted the number of nodes that the rack should have now */
    public record RackTotal(String datacenter, String rack, int nodes, int wanted) {}

    /** Fewer nodes than this part of the cluster are not worth a change. */
    private static final int STEP_PART = 5;

    /** At most this part of the cluster leaves at once, in case the clients were only cut off. */
    private static final int LEAVING_PART = 4;

    private final RingState ring;
    private final ScalingSettings settings;
    private final long nowSeconds;
    private final List<ScalingMember> staying;
    private final Demand demand;
    private final Needs needs;
    private final List<Hold> holds;
    private final RackTotals racks;
    // At most one, since a cluster replaces one member at a time.
    private final List<ScalingMember> awaitingSuccessor;
    private final int unhindered;

    /** For a cluster in which no member is overdue. */
    public ScalingDecision(RingState ring, List<ScalingMember> members, long unixSeconds) {
        this(ring, members, List.of(), unixSeconds);
    }

    /**
     * @param members all that may own slots
     * @param lost overdue members whose places the others cannot take. Each still counts as a node, and one more is wanted in its rack (rules.md S6)
     */
    public ScalingDecision(RingState ring, List<ScalingMember> members, List<NodeId> lost, long unixSeconds) {
        this.ring = ring;
        this.settings = ring.scaling();
        this.nowSeconds = unixSeconds;
        this.staying = members.stream().filter(ScalingMember::stays).toList();
        this.demand = new Demand(ring, members, ring.table().width());
        this.needs = new Needs(ring, members, demand);
        this.holds = new ArrayList<>(Holds.of(ring, members, lost));
        this.awaitingSuccessor = members.stream()
                .filter(member -> member.stays() && lost.contains(member.id()))
                .limit(settings.isOn() && nodes() <= settings.most() ? 1 : 0)
                .toList();
        this.racks = new RackTotals(staying, ring.table().width(), needs);
        this.unhindered = settings.isOn() && !staying.isEmpty()
                ? Math.max(size(), awaitingSuccessor.isEmpty() ? 0 : nodes() + 1)
                : nodes();
        if (unhindered > nodes() && holds.stream().noneMatch(Hold::holdsJoins)) {
            awaitingSuccessor.forEach(racks::growBeside);
            racks.growTo(unhindered);
        } else if (unhindered < nodes() && holds.isEmpty()) {
            Hold stop = racks.shrinkTo(unhindered);
            if (stop != null) {
                holds.add(stop);
            }
        }
    }

    private int size() {
        int lastingly = needs.forLoad(Work::low);
        if (lastingly > nodes() && nodes() < settings.most()) {
            // All needed nodes join in one plan, since several join faster than one.
            int step = Math.floorDiv(nodes() + STEP_PART - 1, STEP_PART);
            return bounded(Math.max(lastingly, nodes() + step));
        }
        if (bounded(0) > nodes() || !isSteady()) {
            return Math.max(nodes(), bounded(0));
        }
        int enough = enough();
        boolean worthAChange = STEP_PART * (nodes() - enough) >= nodes();
        boolean shrinks = enough < nodes() && (worthAChange || nodes() > settings.most());
        return shrinks ? Math.max(enough, nodes() - Math.max(1, nodes() / LEAVING_PART)) : nodes();
    }

    static long peak(Work work) {
        return Math.max(work.peak(), work.demand());
    }

    /** The setting has a default of three, which must not make a smaller cluster without autoscaling look too small. */
    int least() {
        return Math.max(
                settings.isOn() ? settings.least() : Math.min(settings.least(), nodes()),
                ring.table().width());
    }

    private int bounded(int wanted) {
        int least = Math.max(least(), reserved());
        return Math.min(settings.isOn() ? settings.most() : Integer.MAX_VALUE, Math.max(least, wanted));
    }

    /** Whether no node has started, joined or left within the setting leave-after. */
    boolean isSteady() {
        return !WorkHistory.isChanging(ring)
                && staying.stream()
                        .allMatch(member -> member.isDown()
                                || member.work() != null && member.work().hasPeak());
    }

    /** The nodes that were enough throughout that time. */
    int enough() {
        return bounded(needs.total(part -> Math.max(1, part.nodesForLoad(ScalingDecision::peak))));
    }

    int reserved() {
        return settings.reservedAt(nowSeconds);
    }

    /** The size without the holds. */
    int unhindered() {
        return unhindered;
    }

    /** The overdue members for which a further node is wanted. */
    List<NodeId> awaitingSuccessor() {
        return awaitingSuccessor.stream().map(ScalingMember::id).toList();
    }

    RingState ring() {
        return ring;
    }

    Needs needs() {
        return needs;
    }

    Demand work() {
        return demand;
    }

    /** The members that neither wait to join nor are leaving. */
    public int nodes() {
        return staying.size();
    }

    /** For the present traffic and data, within the limits of the settings. */
    public int needed() {
        return bounded(needs.forLoad(Work::demand));
    }

    public int neededForTraffic() {
        return needs.total(part -> part.nodesForTraffic(Work::demand));
    }

    public int neededForDisks() {
        return needs.total(Demand::nodesForDisks);
    }

    /** The size that the cluster should have now, after the waiting times and the holds. */
    public int wanted() {
        return racks.wanted();
    }

    public List<RackTotal> racks() {
        return racks.totals();
    }

    /** Units of work a second. */
    public long demand() {
        return demand.sum(Work::demand);
    }

    /** Units of work a second that the nodes which are up can do; 0 if unknown. */
    public long capacity() {
        return demand.capacity();
    }

    public List<Hold> holds() {
        return List.copyOf(holds);
    }

    /** Whether a hold keeps a change from being made. */
    public boolean isHeld() {
        return unhindered != nodes() && wanted() == nodes();
    }

    /** The decision and its reasons for operators, a paragraph each. */
    public List<String> explanation() {
        return new Explanation(this).paragraphs();
    }
}
