package dev.quorate.simulation.check;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.ring.Member;
import dev.quorate.core.ring.NodeEntry;
import dev.quorate.core.ring.NodeStatus;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.StagedChange;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimMetrics;
import dev.quorate.simulation.world.SimProcess;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Judges each change of the ring that gives up a disk or takes its machine back, in plans without an operator's replacements.
 *
 * <ul>
 *   <li>Y9: no empty disk takes a member's place while another owner of its slots is recovering them
 *   <li>Y10: no datacenter loses its last disk
 *   <li>Y13: a machine that returns under a new id has the placement of its former member
 *   <li>Y14: no slot ends in fewer racks or datacenters
 * </ul>
 */
final class GivingUpWitness {
    private final SimCluster cluster;
    private final Findings findings;
    private final SimMetrics metrics;
    private RingState before;

    GivingUpWitness(SimCluster cluster, Findings findings, SimMetrics metrics) {
        this.metrics = metrics;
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
        for (NodeEntry node : now.active()) {
            cluster.settings()
                    .spec()
                    .formerOf(node.id().number())
                    .ifPresent(former -> checkReturn(node, new NodeId(former), now));
        }
        before = now;
    }

    private void checkReturn(NodeEntry node, NodeId former, RingState now) {
        if (before.node(node.id()) == null) {
            Member was = entry(now, former).placement();
            if (!node.placement()
                    .equals(new Member(node.id(), was.weight(), was.datacenter(), was.rack(), was.host()))) {
                findings.violated("Y13", "", was + " returns as " + node.placement());
            }
        } else if (before.statusOf(node.id()) == NodeStatus.JOINING
                && node.status() == NodeStatus.NORMAL
                && before.staged().values().stream().allMatch(StagedChange.Join.class::isInstance)) {
            // With other changes, the commit is an operator's.
            metrics.met("returns_under_a_new_id");
            checkSpread(node.id(), now);
        }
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
        checkSpread(member, now);
    }

    private void checkSpread(NodeId member, RingState now) {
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
