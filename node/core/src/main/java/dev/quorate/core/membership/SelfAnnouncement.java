package dev.quorate.core.membership;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.peer.Announcement;
import dev.quorate.core.peer.Announcement.Accusation;
import dev.quorate.core.peer.Heartbeat;
import dev.quorate.core.peer.Work;
import dev.quorate.core.runtime.BootSource;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.runtime.Watched;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The announcements of this node about itself. No other node makes them: what others know of this node is only compared
 * with them.
 *
 * <p>If another node knows a later heartbeat than this node has reached, this node or its directory was restored from
 * an older copy, or it runs twice. Then the dots of its writes may be used again as well, so it takes a greater boot
 * number than the others know. Heartbeats can detect this because they grow every second, whether the node writes or
 * not.
 */
final class SelfAnnouncement {
    /** Limit for the start numbers that others may claim for this node, since start numbers must last for ever. */
    static final long MAX_START_JUMP = 1_000_000;

    /**
     * Minimum time between two new boots. Two processes with one identity keep raising each other's boot number, and
     * each new one costs a sync.
     */
    static final Duration RENEWAL_PAUSE = Duration.ofSeconds(10);

    /** A changed load is announced at most once in so many heartbeats. */
    private static final int LOAD_EVERY = 5;

    private static final int LOAD_STEP = 10;

    /** In the first minutes of a directory's first start, a later heartbeat is that of the lost disk whose place it takes. */
    private static final long END_OF_NEW_DISK = Heartbeat.of(1, 300);

    private final NodeContext node;
    private final ClusterView view;
    private final int self;
    private final BootSource boots;
    private long ring;
    private @Nullable Work work;
    private final Membership.Host host;
    private final MembershipListener listener;
    private final Metrics.Counter rolledBack;
    private final Metrics.Counter implausible;
    private boolean renewing;
    private boolean everRenewed;
    private long renewedAtNanos;
    private int beatsSinceLoad;

    SelfAnnouncement(
            NodeContext node,
            MemberTable members,
            ClusterView view,
            BootSource boots,
            Membership.Host host,
            MembershipListener listener) {
        this.node = node;
        this.view = view;
        this.self = members.self();
        this.boots = boots;
        this.ring = node.ring().state().version().packed();
        this.host = host;
        this.listener = listener;
        this.rolledBack =
                node.metrics().counter("boot_rollbacks_total", "New boot numbers because peers knew a later state");
        this.implausible = node.metrics().counter("gossip_implausible_total", Gossip.IMPLAUSIBLE_HELP);
        announceNewStart();
    }

    long heartbeat() {
        return view.heartbeat(self);
    }

    Announcement announcement() {
        return view.announcement(self);
    }

    private void announceNewStart() {
        long first = Heartbeat.of(Heartbeat.startNo(boots.current()), 1);
        Announcement said = view.announcement(self);
        view.say(self, first, announcement(first, said.status(), said.load(), said.accusations()));
    }

    private Announcement announcement(
            long since, Announcement.Status status, int roughLoad, List<Accusation> accusations) {
        return new Announcement(since, boots.current(), status, ring, roughLoad, accusations, work);
    }

    /** Runs once a round. */
    void beat() {
        if (Heartbeat.startNo(boots.current()) > Heartbeat.startNo(heartbeat())) {
            // The boot number was renewed for another reason: announce it as a new start.
            announceNewStart();
            return;
        }
        Announcement said = announcement();
        int rough = Math.min(100, host.load()) / LOAD_STEP * LOAD_STEP;
        beatsSinceLoad++;
        if (rough != said.load() && beatsSinceLoad >= LOAD_EVERY) {
            beatsSinceLoad = 0;
            say(said.status(), rough, said.accusations());
        } else {
            view.say(self, heartbeat() + 1, said);
        }
    }

    private void say(Announcement.Status status, int roughLoad, List<Accusation> accusations) {
        long since = heartbeat() + 1;
        view.say(self, since, announcement(since, status, roughLoad, accusations));
    }

    /** This node has adopted another ring. */
    void usesRing(long version) {
        ring = version;
        say(announcement().status(), announcement().load(), announcement().accusations());
    }

    void does(Work measured) {
        if (!measured.equals(work)) {
            work = measured;
            say(announcement().status(), announcement().load(), announcement().accusations());
        }
    }

    /** Announces that this node stops, so that others send it no more requests. */
    void shutDown() {
        say(Announcement.Status.SHUTDOWN, announcement().load(), List.of());
    }

    /** Returns false if this node accuses the maximum of members already. */
    boolean accuse(NodeId accused, long heartbeat) {
        List<Accusation> accusations = without(accused);
        if (accusations.size() >= Announcement.MAX_ACCUSATIONS) {
            return false;
        }
        accusations.add(new Accusation(accused, heartbeat));
        accusations.sort((a, b) -> a.accused().compareTo(b.accused()));
        say(announcement().status(), announcement().load(), accusations);
        return true;
    }

    /** Returns whether there was an accusation to withdraw. */
    boolean withdraw(NodeId accused) {
        if (!accuses(accused)) {
            return false;
        }
        say(announcement().status(), announcement().load(), without(accused));
        return true;
    }

    boolean accuses(NodeId member) {
        for (Accusation accusation : announcement().accusations()) {
            if (accusation.accused().equals(member)) {
                return true;
            }
        }
        return false;
    }

    private List<Accusation> without(NodeId accused) {
        List<Accusation> accusations = new ArrayList<>(announcement().accusations());
        accusations.removeIf(accusation -> accusation.accused().equals(accused));
        return accusations;
    }

    /**
     * Another node knows this node's heartbeat {@code known}, and its announcement of {@code since}. Two processes with
     * one start number may differ in the latter only: the second one's heartbeat soon exceeds that of the first, and
     * the last announcement of the first, for instance that it stops, would remain for ever.
     */
    void knownElsewhere(long known, long since) {
        if (known > heartbeat() || since > announcement().since()) {
            renewBoot(known);
        }
    }

    /**
     * Another node returns an announcement of this node. One process never makes two different announcements with one
     * heartbeat.
     */
    void quotedElsewhere(long known, Announcement said) {
        boolean otherProcess = said.since() == announcement().since() && !said.equals(announcement());
        if (otherProcess) {
            renewBoot(known);
        } else {
            knownElsewhere(known, said.since());
        }
    }

    private void renewBoot(long known) {
        if (renewing) {
            return;
        }
        if (Heartbeat.startNo(known) - Heartbeat.startNo(heartbeat()) > MAX_START_JUMP) {
            implausible.increment();
            return;
        }
        long nowNanos = node.clock().nanos();
        if (everRenewed && nowNanos - renewedAtNanos < RENEWAL_PAUSE.toNanos()) {
            return;
        }
        everRenewed = true;
        renewedAtNanos = nowNanos;
        renewing = true;
        rolledBack.increment();
        listener.rolledBack(heartbeat(), known);
        if (heartbeat() >= END_OF_NEW_DISK) {
            listener.foundOldCopy(heartbeat(), known);
            host.foundOldCopy();
        }
        Watched.whenComplete(boots.renewAbove(Heartbeat.startNo(known)), node.loop(), (boot, failure) -> {
            renewing = false;
            // Without a new boot number writes are refused. The next gossip tries again, after the pause.
            if (failure == null) {
                announceNewStart();
            }
        });
    }
}
