package dev.quorate.core.operation;

import dev.quorate.core.model.ByteReader;
import dev.quorate.core.model.ByteWriter;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.NodeId;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * How many intents that write all members had stored at one time. Two of these tell whether a bucket was quiet between them (changes.md X14). Clients
 * keep one as bytes, and send it back.
 *
 * @param replicas N of each bucket that it covers, by id
 * @param missing the members that did not answer
 */
public record LockCensus(
        SortedMap<Integer, Integer> replicas, SortedMap<NodeId, MemberLocks> members, SortedSet<NodeId> missing) {
    /** Since this one, no bucket has been quiet. */
    public static final LockCensus UNKNOWN = new LockCensus(new TreeMap<>(), new TreeMap<>(), new TreeSet<>());

    /** @param counts since the start of the member's process, by the id of the bucket */
    public record MemberLocks(long boot, SortedMap<Integer, Long> counts) {
        long in(int bucketId) {
            return counts.getOrDefault(bucketId, 0L);
        }
    }

    public boolean hasLocks(int bucketId) {
        return members.values().stream().anyMatch(member -> member.in(bucketId) > 0);
    }

    /**
     * If so, each transaction that committed before this census had locked its keys of that bucket before the earlier one.
     *
     * @param unread members that count as missing, since the locks that they have counted were not read from their logs
     */
    public boolean wasQuiet(int bucketId, LockCensus earlier, List<NodeId> unread) {
        SortedSet<NodeId> unknown = new TreeSet<>(members.keySet());
        unknown.addAll(missing);
        unknown.addAll(earlier.members.keySet());
        unknown.addAll(earlier.missing);
        for (var member : members.entrySet()) {
            MemberLocks now = member.getValue();
            MemberLocks before = earlier.members.get(member.getKey());
            if (before != null && before.boot == now.boot) {
                if (before.in(bucketId) != now.in(bucketId)) {
                    return false;
                }
                unknown.remove(member.getKey());
            }
        }
        unknown.addAll(unread);
        // Each lock is on a majority of its owners, of which at least one must have counted throughout. Two missing
        // members could be its proposer and the owner that completes the majority.
        int n = replicas.getOrDefault(bucketId, 1);
        return unknown.size() <= Math.min(1, Math.min(n, earlier.replicas.getOrDefault(bucketId, n)) / 2);
    }

    public Bytes encode() {
        ByteWriter out = new ByteWriter(64);
        out.varint(replicas.size());
        replicas.forEach((bucketId, n) -> {
            out.varint(bucketId);
            out.varint(n);
        });
        out.varint(members.size());
        members.forEach((member, locks) -> {
            out.varint(member.number());
            out.fixed64(locks.boot);
            replicas.keySet().forEach(bucketId -> out.varint(locks.in(bucketId)));
        });
        missing.forEach(member -> out.varint(member.number()));
        return out.bytes();
    }

    /**
     * Empty bytes give {@link #UNKNOWN}.
     *
     * @throws IllegalArgumentException unless {@link #encode} could have written them
     */
    public static LockCensus decode(Bytes bytes) {
        if (bytes.isEmpty()) {
            return UNKNOWN;
        }
        ByteReader in = new ByteReader(bytes);
        LockCensus census = new LockCensus(new TreeMap<>(), new TreeMap<>(), new TreeSet<>());
        for (int left = in.count(Integer.MAX_VALUE, "buckets"); left > 0; left--) {
            census.replicas.put(positive(in, "id of a bucket"), positive(in, "replicas"));
        }
        for (int left = in.count(Integer.MAX_VALUE, "members"); left > 0; left--) {
            NodeId member = new NodeId(positive(in, "member"));
            MemberLocks locks = new MemberLocks(in.fixed64(), new TreeMap<>());
            census.replicas.keySet().forEach(bucketId -> locks.counts.put(bucketId, in.varint()));
            census.members.put(member, locks);
        }
        while (in.left() > 0) {
            census.missing.add(new NodeId(positive(in, "member")));
        }
        return census;
    }

    private static int positive(ByteReader in, String what) {
        return in.intBetween(1, Integer.MAX_VALUE, what);
    }
}
