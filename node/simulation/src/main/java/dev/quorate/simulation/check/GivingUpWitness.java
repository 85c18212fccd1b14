package dev.quorate.simulation.check;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.ring.Member;
import dev.quorate.core.ring.NodeEntry;
import dev.quorate.core.ring.NodeStatus;
import dev.quorate.core.ring.RingState;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimProcess;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Judges each change of the ring that gives up a disk, in plans without an operator's replacements.
 *
 * <ul>
 *   <li>Y9: no empty disk takes a member's place while another owner of its slots is recovering them
 *   <li>Y10: no datacenter loses its last disk
 *   <li>Y14: no slot ends in fewer racks or datacenters
 * </ul>
 */
final class GivingUpWitness {
    private final SimCluster cluster;
    private final Findings findings;
    private RingState before;

    GivingUpWitness(SimCluster cluster, Findings findings) {
        this.cluster = cluster;
        this.findings = findings;
        this.before = cluster.ring().latest();
    }

    void adopted(RingState now) {
        for (NodeId member : before.withDisks()) {
            if (now.statusOf(member) == NodeStatus.REMOVED || now.isVacant(member)) {
                checkPlacement(member, now);
            } else if (now.hasReplaced(member, entry(before, member).uuid())) {
                checkOtherOwners(member);
            }
        }
        before = now;
    }

    private void checkOtherOwners(NodeId member) {
        for (NodeId other : before.withDisks()) {
            SimProcess process = other.equals(member) ? null : cluster.process(other.number());
            if (process != null
                    && IntStream.range(0, before.table().slots())
                            .anyMatch(slot -> before.table().owns(member, slot)
                                    && process.core().shards().stream()
                                            .anyMatch(shard ->
                                                    shard.replica().recovering().contains(slot)))) {
                findings.violated("Y9", "", "the disk of " + member + " is given up while " + other + " recovers");
            }
        }
    }

    private void checkPlacement(NodeId member, RingState now) {
        Member place = entry(before, member).placement();
        if (now.withDisks().stream()
                .noneMatch(other -> entry(now, other).placement().sharesDatacenterWith(place))) {
            findings.violated("Y10", "", member + " was the last node of " + place.datacenter());
        }
        List<Function<Member, String>> labels =
                List.of(Member::datacenter, each -> each.datacenter() + "/" + each.rack());
        IntStream.range(
                        0,
                        before.table().slots() == now.table().slots()
                                ? now.table().slots()
                                : 0)
                .filter(slot ->
                        labels.stream().anyMatch(label -> domains(now, slot, label) < domains(before, slot, label)))
                .findFirst()
                .ifPresent(slot ->
                        findings.violated("Y14", "", "slot " + slot + " loses a rack or a datacenter with " + member));
    }

    private static long domains(RingState ring, int slot, Function<Member, String> label) {
        List<NodeId> owners = new ArrayList<>(ring.table().owners(slot));
        ring.movesOf(slot).forEach(move -> Collections.replaceAll(owners, move.from(), move.to()));
        return owners.stream()
                .map(owner -> label.apply(entry(ring, owner).placement()))
                .distinct()
                .count();
    }

    private static NodeEntry entry(RingState ring, NodeId node) {
        return Objects.requireNonNull(ring.node(node));
    }
}
