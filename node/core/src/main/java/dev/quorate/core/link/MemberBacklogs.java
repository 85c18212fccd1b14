package dev.quorate.core.link;

import dev.quorate.core.model.Check;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.NodeEntry;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Waits until the other members have sent their backlogs to a linked cluster. A comparison before that would find their keys, and send them a second
 * time. Each member limits how long it makes others wait. Confined to the event loop.
 */
final class MemberBacklogs {
    private final NodeContext node;
    private final LinkConfig config;
    private final PeerRequest question;
    private final Set<NodeId> behind = new TreeSet<>();
    private int unsettled;

    MemberBacklogs(LinkContext context, int cluster) {
        this.node = context.node();
        this.config = context.config();
        this.question = new PeerRequest.AskLinkBacklog(cluster);
    }

    boolean anyIsBehind() {
        return !behind.isEmpty();
    }

    void await(Runnable then) {
        Check.state(unsettled == 0, "two comparisons of one link wait");
        List<NodeEntry> members = node.ring().state().active();
        unsettled = members.size();
        // After an outage the members connect one by one. One that cannot is not waited for.
        long connectByNanos = node.clock().nanos() + config.callTimeout().toNanos();
        for (NodeEntry member : members) {
            ask(member.id(), connectByNanos, () -> {
                behind.remove(member.id());
                if (--unsettled == 0) {
                    then.run();
                }
            });
        }
    }

    private void ask(NodeId member, long connectByNanos, Runnable settled) {
        if (member.equals(node.self()) || !node.reachable(member)) {
            settled.run();
            return;
        }
        Consumer<PeerReply> answered = reply -> {
            boolean connects = reply.refusal() == PeerReply.Refusal.NOT_READY
                    && node.clock().nanos() - connectByNanos < 0;
            if (connects || reply.refusal() == PeerReply.Refusal.OVERLOADED) {
                behind.add(member);
                node.timers().after(config.retry(), () -> ask(member, connectByNanos, settled));
            } else {
                settled.run();
            }
        };
        node.peers().call(member, question, config.settle(), answered, failure -> settled.run());
    }
}
