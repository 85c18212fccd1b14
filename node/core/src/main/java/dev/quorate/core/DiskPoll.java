package dev.quorate.core;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.peer.OwnNode;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.peer.Work;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.ring.Move;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.topology.DiskReports;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Asks the members about their disks before one is given up, and answers that question for this node. Confined to the first event loop. */
final class DiskPoll {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final NodeContext node;
    private final Shards shards;
    private final OwnNode own;
    private final Predicate<NodeId> isDown;
    private final Function<NodeId, Work.NodeCondition> announced;

    DiskPoll(
            NodeContext node,
            Shards shards,
            OwnNode own,
            Predicate<NodeId> isDown,
            Function<NodeId, Work.NodeCondition> announced) {
        this.node = node;
        this.shards = shards;
        this.own = own;
        this.isDown = isDown;
        this.announced = announced;
    }

    /** The reports before any member has answered. Below level 9 none is asked, since no command could confirm a loss and so end the wait. */
    DiskReports unanswered() {
        RingState ring = node.ring().state();
        return ring.allows(Feature.VACANCIES)
                ? new DiskReports(ring, Collections.emptySortedMap())
                : DiskReports.NOT_ASKED;
    }

    /** {@code then} is called once, within two seconds. */
    void ask(Consumer<DiskReports> then) {
        RingState ring = node.ring().state();
        List<NodeId> asked = ring.withDisks().stream().filter(isDown.negate()).toList();
        if (asked.isEmpty() || !ring.allows(Feature.VACANCIES)) {
            then.accept(unanswered());
            return;
        }
        node.askAll(asked, own, PeerRequest.AskDisk.INSTANCE, TIMEOUT, replies -> {
            SortedMap<NodeId, PeerReply.DiskReport> answers = new TreeMap<>();
            replies.forEach((member, reply) -> {
                if (reply instanceof PeerReply.DiskReport report) {
                    // A member with an earlier ring does not know all slots that it has to restore.
                    answers.put(member, withRestored(report, member, ring));
                } else if (reply instanceof PeerReply.Pong) {
                    PeerReply.DiskReport assumed =
                            assumedFrom(announced.apply(member), ring.table().log2Slots());
                    answers.put(member, withRestored(assumed, member, ring));
                }
            });
            then.accept(new DiskReports(ring, answers));
        });
    }

    /** Release 1.2.0 answers only that it runs. Its gossip says whether it may lack writes, but not in which slots. */
    static PeerReply.DiskReport assumedFrom(Work.NodeCondition condition, int log2Slots) {
        boolean hasAll = condition == Work.NodeCondition.SOUND || condition == Work.NodeCondition.FILLING;
        return new PeerReply.DiskReport(
                log2Slots,
                hasAll ? List.of() : IntStream.range(0, 1 << log2Slots).boxed().toList(),
                false);
    }

    private static PeerReply.DiskReport withRestored(PeerReply.DiskReport report, NodeId member, RingState ring) {
        SortedSet<Integer> slots = new TreeSet<>(report.refilling());
        ring.moves().stream()
                .filter(move ->
                        move.kind() == Move.MoveKind.RECOVER && move.to().equals(member))
                .forEach(move -> slots.add(move.slot()));
        return new PeerReply.DiskReport(report.log2Slots(), List.copyOf(slots), report.hangs());
    }

    void answer(Consumer<PeerReply> answer) {
        shards.ask(DiskPoll::reportOf, parts -> answer.accept(joined(parts)));
    }

    private static PeerReply.DiskReport reportOf(Shard shard) {
        return new PeerReply.DiskReport(
                shard.replica().node().table().log2Slots(),
                shard.replica().recovering().refilling(),
                shard.monitor().diskHangs());
    }

    private static PeerReply joined(List<PeerReply.DiskReport> parts) {
        int log2Slots = parts.get(0).log2Slots();
        if (parts.stream().anyMatch(part -> part.log2Slots() != log2Slots)) {
            return PeerReply.Refused.NOT_READY;
        }
        return new PeerReply.DiskReport(
                log2Slots,
                parts.stream().flatMap(part -> part.refilling().stream()).toList(),
                parts.stream().anyMatch(PeerReply.DiskReport::hangs));
    }
}
