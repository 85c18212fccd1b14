package dev.quorate.core.membership;

import dev.quorate.core.model.Check;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.ring.Member;
import dev.quorate.core.runtime.RandomSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * The members by position, in order of node number, with the hosts and racks that they share. A joining node has a
 * higher number than all before it, so positions are stable while the process runs: a member that left keeps its
 * position and is marked absent. With autoscaling, most positions may be absent, so regular work and random choices go
 * by {@link #present}.
 */
final class MemberTable {
    private final NodeId selfId;
    private final List<NodeId> ids = new ArrayList<>();
    private int[] numbers = new int[0];
    private int[] hostOf = new int[0];
    private int[] rackOf = new int[0];
    private int[] sourcesNeeded = new int[0];
    private boolean[] isPresent = new boolean[0];
    private int[] present = new int[0];
    private int self;

    MemberTable(NodeId self, List<Member> members) {
        this.selfId = self;
        follow(members);
        Check.argument(this.self >= 0, "%s is not a member", self);
    }

    /** Sets the present members. */
    void follow(List<Member> members) {
        List<Member> sorted = new ArrayList<>(members);
        sorted.sort((a, b) -> a.id().compareTo(b.id()));
        for (Member member : sorted) {
            if (indexOf(member.id()) < 0) {
                int last = ids.isEmpty() ? 0 : ids.get(ids.size() - 1).number();
                Check.state(member.id().number() > last, "%s joins with a lower number than n%d", member.id(), last);
                ids.add(member.id());
                numbers = Arrays.copyOf(numbers, ids.size());
                numbers[ids.size() - 1] = member.id().number();
            }
        }
        int size = ids.size();
        isPresent = new boolean[size];
        present = sorted.stream().mapToInt(member -> indexOf(member.id())).toArray();
        hostOf = Arrays.copyOf(hostOf, size);
        rackOf = Arrays.copyOf(rackOf, size);
        Map<String, Integer> hosts = new TreeMap<>();
        Map<String, Integer> racks = new TreeMap<>();
        for (Member member : sorted) {
            int index = indexOf(member.id());
            isPresent[index] = true;
            hostOf[index] = first(hosts, member.datacenter(), member.host(), index);
            rackOf[index] = first(racks, member.datacenter(), member.rack(), index);
        }
        this.self = indexOf(selfId);
        this.sourcesNeeded = new int[size];
        int[] onHost = new int[size];
        for (int i = 0; i < size; i++) {
            onHost[hostOf[i]] += isPresent[i] ? 1 : 0;
        }
        for (int i = 0; i < size; i++) {
            int others = onHost[hostOf[i]] == 1 && isPresent[i] ? hosts.size() - 1 : hosts.size();
            sourcesNeeded[i] = Math.min(2, others);
        }
    }

    /** The position of the first member with this label, which stands for all of them. */
    private static int first(Map<String, Integer> seen, String datacenter, String label, int index) {
        Integer first = seen.putIfAbsent(datacenter + '\0' + label, index);
        return first == null ? index : first;
    }

    /** The number of positions, those of absent members included. */
    int size() {
        return numbers.length;
    }

    /** Whether the node at this position is a member now. */
    boolean isPresent(int index) {
        return isPresent[index];
    }

    /** The positions of the present members, ascending. Shared: read only. */
    int[] present() {
        return present;
    }

    /** The same, from a random one on and around the end, so that nodes which take the first few take different ones. */
    int[] presentFromRandom(RandomSource random) {
        int start = random.nextInt(present.length);
        int[] rotated = new int[present.length];
        Arrays.setAll(rotated, i -> present[(start + i) % present.length]);
        return rotated;
    }

    /** The present members and this node, ascending. A node that has left still gossips about itself with those that do not know that yet. */
    int[] presentAndSelf() {
        return isPresent[self]
                ? present
                : IntStream.concat(Arrays.stream(present), IntStream.of(self))
                        .sorted()
                        .toArray();
    }

    int self() {
        return self;
    }

    NodeId id(int index) {
        return ids.get(index);
    }

    /** Negative if the node is not a member. */
    int indexOf(int number) {
        return Arrays.binarySearch(numbers, number);
    }

    int indexOf(NodeId id) {
        return indexOf(id.number());
    }

    /** Shared: read only. */
    int[] numbers() {
        return numbers;
    }

    int hostOf(int index) {
        return hostOf[index];
    }

    boolean sameRack(int a, int b) {
        return rackOf[a] == rackOf[b];
    }

    /** Hosts that have to accuse a member: two, or as many as there are besides it. */
    int sourcesNeeded(int index) {
        return sourcesNeeded[index];
    }
}
