package dev.quorate.core.peer;

import dev.quorate.core.model.ByteReader;
import dev.quorate.core.model.ByteWriter;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.peer.Announcement.Accusation;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes gossip in few bytes, since each node sends all of it every second: numbers are varints, nodes are gaps, and
 * the second of two heartbeats is stored as its distance from the first. About eight bytes a member. Decoders throw
 * {@link IllegalArgumentException} for input that no node of this version sends.
 */
public final class GossipCodec {
    /** Limit for the members in a message. */
    static final int MAX_MEMBERS = 65_536;

    /** An announcement begins with its kind: 0 for none, then one for each status, then the same with the member's work at the end. */
    private static final int STATUSES = Announcement.Status.values().length;

    private GossipCodec() {}

    public static Bytes encode(GossipDigest digest) {
        ByteWriter out = new ByteWriter(16 + digest.size() * 8);
        out.varint(digest.size());
        int before = 0;
        for (int i = 0; i < digest.size(); i++) {
            out.varint(digest.node(i) - before);
            before = digest.node(i);
            putHeartbeat(out, digest.heartbeat(i));
            out.varint(digest.heartbeat(i) - digest.since(i));
        }
        return out.bytes();
    }

    public static GossipDigest digest(Bytes bytes) {
        ByteReader in = new ByteReader(bytes);
        int size = in.count(MAX_MEMBERS, "members");

        int[] nodes = new int[size];
        long[] heartbeats = new long[size];
        long[] since = new long[size];
        int before = 0;
        for (int i = 0; i < size; i++) {
            nodes[i] = nodeAfter(in, before);
            before = nodes[i];
            heartbeats[i] = heartbeat(in);
            since[i] = heartbeatBefore(in, heartbeats[i]);
        }
        in.end();
        return new GossipDigest(nodes, heartbeats, since);
    }

    public static Bytes encode(GossipNews news) {
        ByteWriter out = new ByteWriter(16 + news.items().size() * 12);
        out.varint(news.items().size());
        int before = 0;
        for (GossipNews.Item item : news.items()) {
            out.varint(item.node() - before);
            before = item.node();
            putHeartbeat(out, item.heartbeat());
            Announcement announcement = item.announcement();
            if (announcement == null) {
                out.varint(0);
                continue;
            }
            Work work = announcement.work();
            out.varint(1 + announcement.status().ordinal() + (work == null ? 0 : STATUSES));
            out.varint(item.heartbeat() - announcement.since());
            out.varint(announcement.boot());
            out.varint(announcement.ring());
            out.varint(announcement.load());
            out.varint(announcement.accusations().size());
            int accusedBefore = 0;
            for (Accusation accusation : announcement.accusations()) {
                int accused = accusation.accused().number();
                out.varint(accused - accusedBefore);
                accusedBefore = accused;
                putHeartbeat(out, accusation.heartbeat());
            }
            if (work != null) {
                putWork(out, work);
            }
        }
        return out.bytes();
    }

    public static GossipNews news(Bytes bytes) {
        ByteReader in = new ByteReader(bytes);
        int size = in.count(MAX_MEMBERS, "items");
        List<GossipNews.Item> items = new ArrayList<>(size);
        int before = 0;
        for (int i = 0; i < size; i++) {
            int node = nodeAfter(in, before);
            before = node;
            long heartbeat = heartbeat(in);
            items.add(new GossipNews.Item(node, heartbeat, announcement(in, heartbeat)));
        }
        in.end();
        return new GossipNews(items);
    }

    private static @Nullable Announcement announcement(ByteReader in, long heartbeat) {
        int kind = in.intBetween(0, 2 * STATUSES, "kind of announcement");
        if (kind == 0) {
            return null;
        }
        long since = heartbeatBefore(in, heartbeat);
        long boot = in.varint();
        long ring = in.varint();
        int load = in.intBetween(0, 100, "load");
        int count = in.intBetween(0, Announcement.MAX_ACCUSATIONS, "accusations");
        List<Accusation> accusations = new ArrayList<>(count);
        int before = 0;
        for (int i = 0; i < count; i++) {
            before = nodeAfter(in, before);
            accusations.add(new Accusation(new NodeId(before), heartbeat(in)));
        }
        Announcement.Status status = Announcement.Status.values()[(kind - 1) % STATUSES];
        return new Announcement(since, boot, status, ring, load, accusations, kind > STATUSES ? work(in) : null);
    }

    private static void putWork(ByteWriter out, Work work) {
        out.varint(work.demand());
        out.varint(work.low());
        out.varint(work.peak() - Work.NO_PEAK);
        out.varint(work.steadySinceSeconds());
        out.varint(work.usedMiB());
        out.varint(work.diskMiB());
        out.varint(work.latePercent());
        out.varint(work.busiestSlot());
        out.varint(work.busiestPercent());
        out.varint(2L * work.condition().ordinal() + (work.hintsWait() ? 1 : 0));
    }

    private static Work work(ByteReader in) {
        long demand = in.varint();
        long low = in.varint();
        long peak = in.between(0, Work.MAX - Work.NO_PEAK, "peak") + Work.NO_PEAK;
        long steadySinceSeconds = in.varint();
        long usedMiB = in.varint();
        long diskMiB = in.varint();
        int latePercent = in.intBetween(0, 100, "late operations");
        int busiestSlot = in.intBetween(0, Integer.MAX_VALUE, "slot");
        int busiestPercent = in.intBetween(0, 100, "part of a slot");
        Work.NodeCondition[] conditions = Work.NodeCondition.values();
        int flags = in.intBetween(0, 2 * conditions.length - 1, "flags");
        return new Work(
                demand,
                low,
                peak,
                steadySinceSeconds,
                usedMiB,
                diskMiB,
                latePercent,
                busiestSlot,
                busiestPercent,
                flags % 2 == 1,
                conditions[flags / 2]);
    }

    private static void putHeartbeat(ByteWriter out, long heartbeat) {
        out.varint(Heartbeat.startNo(heartbeat));
        out.varint(Heartbeat.version(heartbeat));
    }

    private static long heartbeat(ByteReader in) {
        return Heartbeat.of(in.varint(), in.varint());
    }

    private static long heartbeatBefore(ByteReader in, long later) {
        return later - in.between(0, later, "distance of heartbeats");
    }

    private static int nodeAfter(ByteReader in, int before) {
        return before + in.intBetween(1, Integer.MAX_VALUE - before, "distance of nodes");
    }
}
