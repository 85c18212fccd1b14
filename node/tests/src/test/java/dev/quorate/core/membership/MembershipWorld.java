package dev.quorate.core.membership;

import dev.quorate.core.NodeEnvironment;
import dev.quorate.core.membership.MemberView.Verdict;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.peer.PeerCalls;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.Member;
import dev.quorate.core.ring.NodeEntry;
import dev.quorate.core.ring.NodeStatus;
import dev.quorate.core.ring.RingEdit;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.SlotAllocator;
import dev.quorate.simulation.world.PartialCore;
import dev.quorate.simulation.world.Receiver;
import dev.quorate.simulation.world.TestNode;
import dev.quorate.simulation.world.Testbed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Members that only run failure detection. */
final class MembershipWorld extends Testbed<MembershipWorld.Node> {
    /** Decides by the numbers of two members which messages are lost. */
    interface Loss {
        boolean loses(int from, int to, PeerRequest request);
    }

    final class Node extends TestNode {
        private PartialCore core;
        private Membership membership;

        Node(NodeId id) {
            super(MembershipWorld.this, id);
        }

        @Override
        protected Receiver run(NodeEnvironment ports) {
            core = new PartialCore(id, ring, ports);
            membership = core.runMembership();
            membership.start();
            return core;
        }

        Membership membership() {
            return membership;
        }

        void learnRing() {
            core.ring().adopt(ring);
        }

        PeerCalls peers() {
            return core.peers();
        }

        void seesBusyLineTo(int other) {
            core.peers().onLineBusy(new NodeId(other));
        }

        boolean reaches(int other) {
            return core.peers().reachable(new NodeId(other));
        }

        MemberView sees(int other) {
            return membership.members().stream()
                    .filter(view -> view.node().number() == other)
                    .findFirst()
                    .orElseThrow();
        }

        Verdict verdict(int other) {
            return sees(other).verdict();
        }
    }

    private RingState ring;

    /** @param hosts the host of each member, from the first on; the others have a host of their own */
    MembershipWorld(long seed, int size, String... hosts) {
        super(seed);
        // Some random time, so that members do not run in step.
        messagesTake(Duration.ofMillis(1), Duration.ofMillis(2));
        List<Member> members = new ArrayList<>();
        for (int i = 1; i <= size; i++) {
            members.add(new Member(new NodeId(i), 1, "dc", "rack", i <= hosts.length ? hosts[i - 1] : "h" + i));
        }
        this.ring = RingState.of(SlotAllocator.initial(members, Math.min(3, size), 3));
        members.forEach(member -> add(new Node(member.id())));
    }

    /** Commits a ring that gives these nodes that status. No node learns of it. */
    void commit(NodeStatus status, IntStream numbers) {
        RingEdit edit = ring.edit();
        numbers.mapToObj(number -> new Member(new NodeId(number), 1, "dc", "rack", "h" + number))
                .forEach(member -> edit.node(new NodeEntry(member, "", "", "", "", status)));
        ring = edit.build();
    }

    /** Admits a node that owns no slots, and starts it. */
    Node join(int number) {
        commit(NodeStatus.JOINING, IntStream.of(number));
        nodes().forEach(Node::learnRing);
        return add(new Node(new NodeId(number)));
    }

    /** The process ends, and another one begins with that start number. */
    Node restart(int number, long startNo) {
        node(number).startAs(startNo);
        return node(number);
    }

    void lose(Loss which) {
        lose(message -> which.loses(message.from().number(), message.to().number(), message.request()));
    }

    /** Loses all messages between the members of one list and those of the other. */
    void cut(List<Integer> one, List<Integer> other) {
        lose((from, to, request) ->
                one.contains(from) && other.contains(to) || other.contains(from) && one.contains(to));
    }
}
