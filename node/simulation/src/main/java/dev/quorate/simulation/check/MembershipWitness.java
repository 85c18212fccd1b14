package dev.quorate.simulation.check;

import dev.quorate.core.membership.MemberView.Verdict;
import dev.quorate.core.membership.MembershipListener;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.ring.NodeEntry;
import dev.quorate.core.ring.RingState;
import dev.quorate.simulation.world.AgreedRing;
import dev.quorate.simulation.world.SimProcess;
import dev.quorate.simulation.world.Situation;
import dev.quorate.simulation.world.Situations;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * I13: a member is DOWN only if two others accuse it, each after probes of its own. Each version has only one ring, and
 * no removed node comes back.
 */
final class MembershipWitness {
    private final Situations situations;
    private final AgreedRing ring;
    private final Findings findings;
    private final Map<NodeId, TreeSet<Integer>> accusedBy = new TreeMap<>();

    MembershipWitness(Situations situations, AgreedRing ring, Findings findings) {
        this.situations = situations;
        this.ring = ring;
        this.findings = findings;
    }

    /** Call it before the agreed ring learns of the adopted one. */
    void adopted(NodeId by, RingState adopted) {
        RingState other = ring.known(adopted.version());
        if (other != null && !other.equals(adopted)) {
            findings.violated(
                    "I13",
                    "",
                    by + " adopted another ring " + adopted.version() + " than another node before: " + adopted);
        }
        if (adopted.version().compareTo(ring.latest().version()) <= 0) {
            return;
        }
        for (NodeEntry entry : adopted.nodes().values()) {
            NodeEntry former = ring.latest().node(entry.id());
            if (former != null && !former.status().isActive() && entry.status().isActive()) {
                findings.violated("I13", "", entry.id() + " was removed and is back");
            }
        }
    }

    /**
     * Observes the accusations and verdicts of a node. Every machine is a host of its own.
     *
     * @param exposed runs when the node finds that its disk is an older copy
     */
    MembershipListener listener(SimProcess process, Runnable exposed) {
        return new MembershipListener() {
            @Override
            public void accuses(NodeId accused, long heartbeat) {
                situations.happened(Situation.MEMBER_ACCUSED);
                accusedBy.computeIfAbsent(accused, none -> new TreeSet<>()).add(process.machine());
            }

            @Override
            public void judged(NodeId member, Verdict before, Verdict now, List<NodeId> accusers) {
                if (before == Verdict.DOWN) {
                    situations.happened(Situation.DOWN_REFUTED);
                }
                if (now != Verdict.DOWN) {
                    return;
                }
                situations.happened(Situation.MEMBER_DOWN);
                int needed = Math.min(2, ring.latest().active().size() - 1);
                // Every accuser must have probed the member itself without an answer.
                TreeSet<Integer> sources = new TreeSet<>(accusedBy.getOrDefault(member, new TreeSet<>()));
                sources.retainAll(accusers.stream().map(NodeId::number).toList());
                if (sources.size() < needed) {
                    findings.violated(
                            "I13",
                            "",
                            process.name() + " declared " + member + " DOWN because of the accusers " + accusers
                                    + ", of which " + sources + " had probed it themselves");
                }
            }

            @Override
            public void rolledBack(long own, long known) {
                situations.happened(Situation.ROLL_BACK_NOTICED);
            }

            @Override
            public void foundOldCopy(long own, long known) {
                exposed.run();
            }

            @Override
            public void foundShorterLog(NodeId peer, long ownLsn, long knownLsn) {
                exposed.run();
            }
        };
    }
}
