package dev.quorate.core.link;

import dev.quorate.core.link.LinkStatus.Condition;
import dev.quorate.core.peer.LinkTransport;
import dev.quorate.core.peer.LinkTransport.Contact;
import dev.quorate.core.ring.ClusterLink;

/** All that one shard does to bring its records to one linked cluster. Confined to the event loop. */
final class OutgoingLink {
    final RemoteCluster remote;
    final LinkSender sender;
    final Comparisons comparisons;

    private final LinkContext context;
    /** Nodes with an earlier ring may write without marks, which a comparison before then would miss. */
    private final long ringWithLink;

    private long caughtUpAtNanos;
    private boolean behind;
    private boolean copied;

    OutgoingLink(LinkContext context, LinkTransport transport, ClusterLink link) {
        this.context = context;
        this.remote = new RemoteCluster(context, transport, link);
        this.sender = new LinkSender(context, remote);
        this.comparisons = new Comparisons(context, remote, sender.outbox());
        this.ringWithLink = context.node().ring().state().version().packed();
    }

    void tick(ClusterLink link) {
        long nowNanos = context.node().clock().nanos();
        boolean wasOpen = remote.isOpen();
        if (remote.look(link) && remote.isOpen()) {
            sender.opened();
            comparisons.soon();
        }
        sender.tick();
        boolean lags =
                remote.isOpen() && sender.outbox().lagsBy(context.config().settle());
        boolean allMark = comparisons.hasCompleted() || context.local().whole().oldestRingInUse() >= ringWithLink;
        if (!wasOpen || !lags && allMark) {
            caughtUpAtNanos = nowNanos;
        }
        long waitedNanos = nowNanos - caughtUpAtNanos;
        behind = lags && waitedNanos < context.config().patience().toNanos();
        if (remote.isOpen()
                && !behind
                && (allMark || waitedNanos > context.config().longPause().toNanos())) {
            comparisons.tick();
        }
        copied = copied || comparisons.hasCompleted() && sender.outbox().hasCaughtUp();
    }

    /** Whether so many writes are on their way that a comparison would only send them twice. */
    boolean isBehind() {
        return behind;
    }

    LinkStatus status() {
        Condition condition = copied ? Condition.UP : Condition.COPYING;
        String reason = "";
        if (remote.contact() instanceof Contact.Missing missing) {
            condition = missing.refused() ? Condition.REFUSED : Condition.CONNECTING;
            reason = missing.reason();
        }
        return new LinkStatus(
                remote.link(),
                condition,
                reason,
                remote.roundTrip(),
                remote.skippedBuckets(),
                sender.status(),
                comparisons.status());
    }
}
