package dev.quorate.core.membership;

import dev.quorate.core.peer.Announcement;
import dev.quorate.core.peer.GossipDigest;
import dev.quorate.core.peer.GossipNews;
import dev.quorate.core.peer.Heartbeat;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One node's knowledge of all members: for each the greatest heartbeat and the latest announcement received. Both only
 * grow, so views merge to the same result in any order and any number of times.
 *
 * <p>A node that knows a heartbeat also knows what the member announced up to then. So a heartbeat alone is enough for
 * a receiver whose own heartbeat for that member is past the announcement, and a heartbeat of a new start is never
 * accepted without its announcement.
 */
final class ClusterView {
    /** The effect of received gossip about one member. */
    enum ViewChange {
        NOTHING,
        HEARTBEAT_GREW,
        ANNOUNCED,
        /** A heartbeat of a new start without its announcement: nothing changed. */
        LACKS_ANNOUNCEMENT
    }

    private int[] nodes;
    private long[] heartbeats;
    private Announcement[] announcements;

    /** @param nodes ascending node numbers; not copied */
    ClusterView(int[] nodes) {
        this.nodes = nodes;
        this.heartbeats = new long[nodes.length];
        this.announcements = new Announcement[nodes.length];
        Arrays.fill(announcements, Announcement.NONE);
    }

    int size() {
        return nodes.length;
    }

    /**
     * Members have joined.
     *
     * @param more ascending node numbers; not copied
     */
    void follow(int[] more) {
        int before = nodes.length;
        nodes = more;
        heartbeats = Arrays.copyOf(heartbeats, more.length);
        announcements = Arrays.copyOf(announcements, more.length);
        Arrays.fill(announcements, before, more.length, Announcement.NONE);
    }

    long heartbeat(int index) {
        return heartbeats[index];
    }

    Announcement announcement(int index) {
        return announcements[index];
    }

    /** Sets the state of this node itself; tests set that of others as well. */
    void say(int index, long heartbeat, Announcement announcement) {
        heartbeats[index] = heartbeat;
        announcements[index] = announcement;
    }

    /** Keeps the later heartbeat and the later announcement. */
    ViewChange merge(int index, long heartbeat, @Nullable Announcement announcement) {
        if (announcement == null) {
            if (heartbeat <= heartbeats[index]) {
                return ViewChange.NOTHING;
            }
            if (Heartbeat.startNo(heartbeat) != Heartbeat.startNo(heartbeats[index])) {
                return ViewChange.LACKS_ANNOUNCEMENT;
            }
            heartbeats[index] = heartbeat;
            return ViewChange.HEARTBEAT_GREW;
        }
        boolean heartbeatGrew = heartbeat > heartbeats[index];
        heartbeats[index] = Math.max(heartbeats[index], heartbeat);
        if (announcement.isLaterThan(announcements[index])) {
            announcements[index] = announcement;
            return ViewChange.ANNOUNCED;
        }
        return heartbeatGrew ? ViewChange.HEARTBEAT_GREW : ViewChange.NOTHING;
    }

    /** @param indexes ascending. The receiver takes a member that is left out for one of which this node knows nothing */
    GossipDigest digest(int[] indexes) {
        int[] listed = new int[indexes.length];
        long[] beats = new long[indexes.length];
        long[] since = new long[indexes.length];
        for (int i = 0; i < indexes.length; i++) {
            listed[i] = nodes[indexes[i]];
            beats[i] = heartbeats[indexes[i]];
            since[i] = announcements[indexes[i]].since();
        }
        return new GossipDigest(listed, beats, since);
    }

    /** Whether the other node's heartbeat alone would bring this view up to date. */
    boolean isEnough(int index, long theirHeartbeat, long theirSince) {
        return theirHeartbeat > heartbeats[index] && theirSince <= heartbeats[index];
    }

    /** What this view adds about a member for a node that knows its heartbeat {@code theirs}; null if nothing. */
    GossipNews.@Nullable Item newsOf(int index, long theirs) {
        if (heartbeats[index] <= theirs) {
            return null;
        }
        Announcement announcement = announcements[index];
        return new GossipNews.Item(
                nodes[index], heartbeats[index], announcement.since() > theirs ? announcement : null);
    }

    /** All that this view knows about these members, in order of number. */
    GossipNews newsOf(List<Integer> indexes) {
        List<GossipNews.Item> items = new ArrayList<>(indexes.size());
        for (int index : indexes) {
            GossipNews.Item item = newsOf(index, Heartbeat.NEVER);
            if (item != null) {
                items.add(item);
            }
        }
        return new GossipNews(items);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ClusterView view
                && Arrays.equals(nodes, view.nodes)
                && Arrays.equals(heartbeats, view.heartbeats)
                && Arrays.equals(announcements, view.announcements);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(heartbeats);
    }

    @Override
    public String toString() {
        return digest(IntStream.range(0, nodes.length).toArray()).toString();
    }
}
