package dev.quorate.core.membership;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.peer.Announcement;
import dev.quorate.core.peer.Announcement.Accusation;
import dev.quorate.core.peer.GossipDigest;
import dev.quorate.core.peer.GossipNews;
import dev.quorate.core.peer.Heartbeat;
import dev.quorate.core.peer.PeerCalls;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.runtime.Metrics;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Push-pull exchanges of views with a few members a round, so that an announcement reaches all members in a few rounds,
 * even while some are down.
 *
 * <p>Members accept what others pass on, but within limits: only about members, never about the receiver, and with
 * heartbeats that grow no faster than possible. Anything else is refused, and the member itself is asked. A false
 * heartbeat within the limits is corrected later: the member learns of it and takes a greater start number.
 */
final class Gossip {
    static final String IMPLAUSIBLE_HELP = "Implausible gossip refused";

    /** Receives the changes that gossip brings. */
    interface Observer {
        void heartbeatGrew(int index);

        void announced(int index, Announcement before);

        void exchanged();
    }

    /**
     * Start numbers and heartbeats by which received gossip may be ahead, besides those possible in the time that has
     * passed.
     */
    private static final long SLACK_STARTS = 100;

    private static final long SLACK_BEATS = 120;

    /** Heartbeats grow once an interval, and with each announcement. */
    private static final long BEATS_PER_INTERVAL = 3;

    private static final double VISITS_THE_DEAD = 0.1;
    private static final int DIRECT_A_ROUND = 2;

    private final NodeContext node;
    private final MembershipConfig config;
    private final MemberTable members;
    private final ClusterView view;
    private final SelfAnnouncement own;
    private final LogPositions logs;
    private final Observer observer;
    private long[] grewAtNanos;
    private boolean[] exchanging;
    private final TreeSet<Integer> askThemselves = new TreeSet<>();
    private final Metrics.Counter exchanges;
    private final Metrics.Counter unanswered;
    private final Metrics.Counter implausible;

    Gossip(
            NodeContext node,
            MembershipConfig config,
            MemberTable members,
            ClusterView view,
            SelfAnnouncement own,
            LogPositions logs,
            Observer observer) {
        this.node = node;
        this.members = members;
        this.config = config;
        this.view = view;
        this.own = own;
        this.logs = logs;
        this.observer = observer;
        this.grewAtNanos = new long[members.size()];
        this.exchanging = new boolean[members.size()];
        Metrics metrics = node.metrics();
        this.exchanges = metrics.counter("gossip_exchanges_total", "Exchanges begun");
        this.unanswered = metrics.counter("gossip_unanswered_total", "Unanswered exchanges");
        this.implausible = metrics.counter("gossip_implausible_total", IMPLAUSIBLE_HELP);
    }

    MemberTable members() {
        return members;
    }

    ClusterView view() {
        return view;
    }

    /** Members have joined or left. */
    void follow() {
        int before = grewAtNanos.length;
        grewAtNanos = Arrays.copyOf(grewAtNanos, members.size());
        Arrays.fill(grewAtNanos, before, grewAtNanos.length, node.clock().nanos());
        exchanging = Arrays.copyOf(exchanging, members.size());
        askThemselves.removeIf(index -> !members.isPresent(index));
    }

    /**
     * @param preferred members to exchange with; the others are tried now and then, so that a recovered member is
     *     noticed
     */
    void round(IntPredicate preferred) {
        int chosen = -1;
        for (int i = 0; i < config.fanout(); i++) {
            int next = pick(preferred, chosen);
            if (next >= 0) {
                exchange(next);
                chosen = next;
            }
        }
        if (node.random().nextDouble() < VISITS_THE_DEAD) {
            int dead = pick(index -> !preferred.test(index), -1);
            if (dead >= 0) {
                exchange(dead);
            }
        }
        for (int i = 0; i < DIRECT_A_ROUND && !askThemselves.isEmpty(); i++) {
            exchange(askThemselves.pollFirst());
        }
    }

    /** Picks a random member, the second time preferably in another rack. */
    private int pick(IntPredicate wanted, int first) {
        int[] present = members.present();
        int fallback = -1;
        // More tries than a small ring has members; in a large one the first tries succeed.
        for (int i = 0; i < 24; i++) {
            int index = present[node.random().nextInt(present.length)];
            boolean possible = index != members.self() && index != first;
            if (!possible || exchanging[index] || !wanted.test(index)) {
                continue;
            }
            if (first < 0 || i >= 8 || !members.sameRack(index, members.self())) {
                return index;
            }
            fallback = index;
        }
        return fallback;
    }

    void exchange(int index) {
        NodeId peer = members.id(index);
        if (exchanging[index] || index == members.self() || !members.isPresent(index)) {
            return;
        }
        exchanging[index] = true;
        exchanges.increment();
        PeerRequest.GossipRound gossip = new PeerRequest.GossipRound(view.digest(members.presentAndSelf()));
        node.peers().call(peer, gossip, config.interval(), new PeerCalls.Waiter() {
            @Override
            public void answered(PeerReply reply) {
                exchanging[index] = false;
                if (reply instanceof PeerReply.GossipReply received) {
                    observer.exchanged();
                    logs.answered(peer, received);
                    adopt(index, received.news());
                    List<Integer> wanted = new ArrayList<>(received.wanted().size());
                    for (NodeId node : received.wanted()) {
                        int member = members.indexOf(node);
                        if (member >= 0) {
                            wanted.add(member);
                        }
                    }
                    tell(index, wanted);
                }
            }

            @Override
            public void failed(PeerCalls.CallFailure failure) {
                exchanging[index] = false;
                unanswered.increment();
            }
        });
    }

    /**
     * Asks all reachable members, since any may have been the last to hear of this node's log. A member answers an empty digest with all that it knows,
     * and learns nothing from it.
     */
    void askAboutSelf(Runnable done) {
        TreeSet<NodeId> asked = new TreeSet<>();
        for (int i : members.present()) {
            if (i != members.self() && node.peers().reachable(members.id(i))) {
                asked.add(members.id(i));
            }
        }
        if (asked.isEmpty()) {
            done.run();
        }
        PeerRequest question = new PeerRequest.GossipRound(new GossipDigest(new int[0], new long[0], new long[0]));
        for (NodeId peer : List.copyOf(asked)) {
            Runnable over = () -> {
                if (asked.remove(peer) && asked.isEmpty()) {
                    done.run();
                }
            };
            node.peers()
                    .call(
                            peer,
                            question,
                            config.interval(),
                            reply -> {
                                if (reply instanceof PeerReply.GossipReply received) {
                                    logs.answered(peer, received);
                                    received.news().items().stream()
                                            .filter(item ->
                                                    item.node() == node.self().number())
                                            .forEach(this::compareWithOwn);
                                }
                                over.run();
                            },
                            failure -> over.run());
        }
    }

    /** Sends all that is known of these members. Needs no acknowledgement: the next exchange would send it as well. */
    void tell(int index, List<Integer> about) {
        tell(index, about, () -> {});
    }

    /** @param over runs once, after the answer or the failure */
    void tell(int index, List<Integer> about, Runnable over) {
        GossipNews news = view.newsOf(about);
        if (news.isEmpty()) {
            over.run();
            return;
        }
        PeerRequest delta = new PeerRequest.GossipDelta(news);
        node.peers().call(members.id(index), delta, config.interval(), reply -> over.run(), failure -> over.run());
    }

    /** Answers the exchange of another member. */
    PeerReply.GossipReply answer(int from, GossipDigest theirs) {
        List<GossipNews.Item> news = new ArrayList<>();
        List<NodeId> wanted = new ArrayList<>();
        int at = 0;
        for (int i : members.presentAndSelf()) {
            int number = members.numbers()[i];
            while (at < theirs.size() && theirs.node(at) < number) {
                // A node that has left, or that is not in this node's ring yet.
                at++;
            }
            boolean listed = at < theirs.size() && theirs.node(at) == number;
            long heartbeat = listed ? theirs.heartbeat(at) : Heartbeat.NEVER;
            if (i == members.self() && listed) {
                own.knownElsewhere(heartbeat, theirs.since(at));
            }
            if (!members.isPresent(i)) {
                continue;
            }
            GossipNews.Item item = view.newsOf(i, heartbeat);
            boolean contradicts = i == from && listed && contradicts(view.announcement(i), theirs.since(at));
            if (item != null) {
                news.add(item);
            } else if (contradicts) {
                // The member does not know its own announcement: it was made before a restart.
                news.add(new GossipNews.Item(number, view.heartbeat(i), view.announcement(i)));
            } else if (i == members.self()) {
                continue;
            } else if (heartbeat > view.heartbeat(i)) {
                if (view.isEnough(i, heartbeat, theirs.since(at))) {
                    take(from, i, heartbeat, null);
                } else {
                    wanted.add(members.id(i));
                }
            }
        }
        NodeId asker = members.id(from);
        return new PeerReply.GossipReply(new GossipNews(news), wanted, logs.ownLsnFor(asker), logs.lsnOf(asker));
    }

    /**
     * Whether a member that contacts this node may not know its own latest announcement here, above all that of its
     * shutdown.
     */
    private static boolean contradicts(Announcement known, long theirSince) {
        boolean saidFarewell = known.status() == Announcement.Status.SHUTDOWN;
        return known.since() > theirSince || known.since() == theirSince && saidFarewell;
    }

    void adopt(int from, GossipNews news) {
        for (GossipNews.Item item : news.items()) {
            int index = members.indexOf(item.node());
            if (index == members.self()) {
                compareWithOwn(item);
            } else if (index >= 0 && members.isPresent(index)) {
                take(from, index, item.heartbeat(), item.announcement());
            }
        }
    }

    private void compareWithOwn(GossipNews.Item item) {
        Announcement said = item.announcement();
        if (said == null) {
            own.knownElsewhere(item.heartbeat(), Heartbeat.NEVER);
        } else {
            own.quotedElsewhere(item.heartbeat(), said);
        }
    }

    private void take(int from, int index, long heartbeat, @Nullable Announcement announcement) {
        long before = view.heartbeat(index);
        Announcement said = view.announcement(index);
        if (heartbeat > before && from != index && !plausible(index, before, heartbeat)) {
            implausible.increment();
            askThemselves.add(index);
            return;
        }
        ClusterView.ViewChange change = view.merge(index, heartbeat, announcement);
        if (view.heartbeat(index) > before) {
            grewAtNanos[index] = node.clock().nanos();
            observer.heartbeatGrew(index);
        }
        if (change == ClusterView.ViewChange.ANNOUNCED) {
            observer.announced(index, said);
            refute(index);
        }
    }

    /**
     * Whether the heartbeat can have grown so far since this node received the last one. A member's own heartbeat needs
     * no such check.
     */
    private boolean plausible(int index, long before, long heartbeat) {
        if (before == Heartbeat.NEVER) {
            return Heartbeat.startNo(heartbeat) <= SelfAnnouncement.MAX_START_JUMP;
        }
        long intervals =
                (node.clock().nanos() - grewAtNanos[index]) / config.interval().toNanos();
        long starts = Heartbeat.startNo(heartbeat) - Heartbeat.startNo(before);
        long beatsBefore = starts == 0 ? Heartbeat.version(before) : 0;
        return starts <= SLACK_STARTS + intervals
                && Heartbeat.version(heartbeat) - beatsBefore <= SLACK_BEATS + BEATS_PER_INTERVAL * intervals;
    }

    /** Contacts an accuser of this node at once, to refute the accusation. */
    private void refute(int accuser) {
        NodeId self = members.id(members.self());
        for (Accusation accusation : view.announcement(accuser).accusations()) {
            if (accusation.accused().equals(self)) {
                if (accusation.heartbeat() >= own.heartbeat()) {
                    own.beat();
                }
                exchange(accuser);
                return;
            }
        }
    }
}
