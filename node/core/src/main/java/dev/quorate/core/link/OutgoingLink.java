package dev.quorate.core.link;

import dev.quorate.core.link.LinkStatus.Condition;
import dev.quorate.core.peer.LinkTransport;
import dev.quorate.core.peer.LinkTransport.Contact;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.ring.ClusterLink;

/** All that one shard does to bring its records to one linked cluster. Confined to the event loop. */
final class OutgoingLink {
    final RemoteCluster remote;
    final LinkSender sender;
    final Comparisons comparisons;

    private final LinkContext context;
    /** Nodes with an earlier ring may write without marks, which a comparison before then would miss. */
    private final long ringWithLink;

    /** For how long the link was open and comparisons had to wait, since they last need not. */
    private long waitedNanos;

    private boolean behind;
    private boolean copied;

    OutgoingLink(LinkContext context, LinkTransport transport, ClusterLink link) {
        this.context = context;
        this.remote = new RemoteCluster(context, transport, link);
        this.sender = new LinkSender(context, remote, this::markWasDropped);
        this.comparisons = new Comparisons(context, remote, sender.outbox());
        this.ringWithLink = context.node().ring().state().version().packed();
    }

    private void markWasDropped() {
        comparisons.soon();
    }

    void tick(ClusterLink link) {

        if (remote.look(link) && remote.isOpen()) {
            sender.opened();
            comparisons.soon();
        }
        sender.tick();
        behind = false;
        if (!remote.isOpen()) {
            return;
        }
        LinkConfig config = context.config();
        boolean lags = sender.outbox().lagsBy(config.settle());
        boolean allMark = comparisons.hasCompleted() || context.local().whole().oldestRingInUse() >= ringWithLink;
        waitedNanos = lags || !allMark ? waitedNanos + config.tick().toNanos() : 0;
        behind = lags && waitedNanos < config.patience().toNanos();
        if (!behind && (allMark || waitedNanos > config.longPause().toNanos())) {
            comparisons.tick();
        }
        copied = copied || !lags && !comparisons.isPending();
    }

    /** Whether so many writes of this cluster are on their way that a comparison would only send them twice. */
    boolean isBehind() {
        return behind || comparisons.waitsForMembers();
    }

    PeerReply backlog() {
        if (behind) {
            return PeerReply.Refused.OVERLOADED;
        }
        return !remote.isOpen() && sender.outbox().size() > 0 ? PeerReply.Refused.NOT_READY : PeerReply.Pong.INSTANCE;
    }

    LinkStatus status() {
        Condition condition = copied ? Condition.UP : Condition.COPYING;
        String reason = comparisons.problem();
        if (remote.contact() instanceof Contact.Missing missing) {
            condition = missing.refused() ? Condition.REFUSED : Condition.CONNECTING;
            reason = missing.reason();
        }
        return new LinkStatus(
                remote.link(),
                condition,
                reason,
                remote.roundTrip(),
                remote.clockOffset(),
                remote.skippedBuckets(),
                remote.users(),
                sender.status(),
                comparisons.status());
    }
}
