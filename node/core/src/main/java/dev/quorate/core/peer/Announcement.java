package dev.quorate.core.peer;

import dev.quorate.core.model.Check;
import dev.quorate.core.model.NodeId;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a member announces about itself besides its heartbeat. Only the member itself makes announcements; others pass
 * them on.
 *
 * @param since the heartbeat at which the member made it: a node that knows a later one of the member has this
 *     announcement or a newer one
 * @param boot the member's boot number; 0 until it is known
 * @param ring version of the ring that the member uses and has on disk, as {@code RingVersion.packed}
 * @param load 0 to 100: roughly how full its queues are
 * @param accusations at most {@link #MAX_ACCUSATIONS}, ordered by the accused
 * @param work null until the member has measured it
 */
public record Announcement(
        long since,
        long boot,
        Status status,
        long ring,
        int load,
        List<Accusation> accusations,
        @Nullable Work work) {
    /** With more, one node with a broken network would fill the gossip of all. */
    public static final int MAX_ACCUSATIONS = 32;

    /** Whether a member takes requests. */
    public enum Status {
        UP,
        /** The member is about to stop: send requests to others, and do not accuse it. */
        SHUTDOWN
    }

    /** For a member whose announcement has not arrived yet. */
    public static final Announcement NONE = new Announcement(Heartbeat.NEVER, 0, Status.UP, 0, 0, List.of(), null);

    /**
     * Orders any two announcements the same way on all nodes, even if two starts of the member made them at one
     * heartbeat.
     */
    public boolean isLaterThan(Announcement other) {
        return ORDER.compare(this, other) > 0;
    }

    private static final Comparator<Announcement> ORDER = Comparator.comparingLong(Announcement::since)
            .thenComparingLong(Announcement::boot)
            .thenComparing(Announcement::status)
            .thenComparingLong(Announcement::ring)
            .thenComparingInt(Announcement::load)
            .thenComparing(announcement -> announcement.accusations().toString())
            .thenComparing(announcement -> String.valueOf(announcement.work()));

    public Announcement {
        accusations = List.copyOf(accusations);
        Check.argument(accusations.size() <= MAX_ACCUSATIONS, "%d accusations are too many", accusations.size());
        Check.argument(load >= 0 && load <= 100, "load %d is not 0 to 100", load);
        for (int i = 1; i < accusations.size(); i++) {
            boolean ascending = accusations
                            .get(i - 1)
                            .accused()
                            .compareTo(accusations.get(i).accused())
                    < 0;
            Check.argument(ascending, "accusations out of order: %s", accusations);
        }
    }

    /**
     * Part of a member's announcement: it got no answer from another member, neither directly nor through other nodes.
     *
     * @param heartbeat the last known heartbeat of the accused; any later one refutes the accusation
     */
    public record Accusation(NodeId accused, long heartbeat) {}
}
