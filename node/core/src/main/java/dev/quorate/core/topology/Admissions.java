package dev.quorate.core.topology;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.ring.Member;
import dev.quorate.core.ring.Move;
import dev.quorate.core.ring.NodeEntry;
import dev.quorate.core.ring.NodeStatus;
import dev.quorate.core.ring.RingEdit;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.StagedChange;
import dev.quorate.core.topology.Change.Step;
import dev.quorate.core.topology.Rejection.Reason;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** How a node that asks to join gets into the ring: as a new member, as the one it is already, or in the place of a lost disk. Pure functions. */
final class Admissions {
    private Admissions() {}

    /** @param isDown whether the members agree that one of them does not run */
    static Change admit(Newcomer newcomer, Predicate<NodeId> isDown) {
        return ring -> {
            if (newcomer.level() < ring.level()) {
                return new Step.Not(Rejection.of(Reason.RELEASE_TOO_OLD)
                        .with("level", ring.level())
                        .with("supported", newcomer.level()));
            }
            NodeEntry known = ring.withDisk(newcomer.uuid());
            if (known != null) {
                return again(ring, known, newcomer);
            }
            NodeEntry former = ring.allows(Feature.DISKS) ? at(ring, newcomer.peerAddress()) : null;
            if (former == null) {
                return add(ring, newcomer);
            }
            // A second machine that advertises the address of a member by mistake must not throw that member out.
            return isDown.test(former.id())
                    ? replaceDisk(ring, former, newcomer)
                    : new Step.Not(Rejection.of(Reason.ADDRESS_IN_USE)
                            .with("node", former.id())
                            .with("address", former.peerAddress()));
        };
    }

    private static @Nullable NodeEntry at(RingState ring, String peerAddress) {
        return ring.active().stream()
                .filter(member -> member.peerAddress().equalsIgnoreCase(peerAddress))
                .findFirst()
                .orElse(null);
    }

    private static Step add(RingState ring, Newcomer newcomer) {
        NodeId id = new NodeId(ring.nextNodeNumber());
        return new Step.To(ring.edit()
                .node(newcomer.entry(newcomer.placement(id), NodeStatus.JOINING))
                .stage(id, new StagedChange.Join())
                .build());
    }

    private static Step again(RingState ring, NodeEntry known, Newcomer newcomer) {
        if (!known.status().isActive()) {
            return new Step.Not(Changes.gone(known));
        }
        // The operator may have changed its labels and weight by now, but the node itself knows its addresses.
        NodeEntry renewed = newcomer.entry(known.placement(), known.status());
        return renewed.equals(known)
                ? Step.Done.INSTANCE
                : new Step.To(ring.edit().node(renewed).build());
    }

    /** The former process may still run. Nothing that it has acknowledged or received counts under the new ring (rules.md F5). */
    private static Step replaceDisk(RingState ring, NodeEntry former, Newcomer newcomer) {
        Member placement = former.placement();
        RingEdit edit = ring.edit().node(newcomer.entry(placement, former.status()));
        for (int slot = 0; slot < ring.table().slots(); slot++) {
            int position = ring.table().owners(slot).indexOf(former.id());
            if (position >= 0) {
                edit.setOwner(slot, position, former.id());
            }
        }
        for (Move move : ring.currentMoves().values()) {
            if (move.to().equals(former.id())) {
                edit.again(move);
            }
        }
        return new Step.To(edit.build());
    }
}
