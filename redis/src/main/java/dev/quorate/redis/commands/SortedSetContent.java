package dev.quorate.redis.commands;

import dev.quorate.redis.protocol.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.DoublePredicate;
import org.jspecify.annotations.Nullable;

/** The members of a sorted set, by rank and by name. */
final class SortedSetContent implements Content<SortedSetContent> {
    private final List<ScoredMember> byRank;
    private final Map<Bytes, ScoredMember> byName = new HashMap<>();
    private int storedBytes;

    SortedSetContent() {
        this(new ArrayList<>(), ValueFormat.HEADER_BYTES);
    }

    SortedSetContent(Bytes stored) {
        this(ValueFormat.sortedSet(stored), stored.length());
    }

    private SortedSetContent(List<ScoredMember> byRank, int storedBytes) {
        this.byRank = byRank;
        this.storedBytes = storedBytes;
        for (ScoredMember member : byRank) {
            if (byName.put(member.name(), member) != null) {
                throw ValueFormat.unreadable();
            }
        }
    }

    @Nullable
    ScoredMember named(Bytes name) {
        return byName.get(name);
    }

    ScoredMember at(int rank) {
        return byRank.get(rank);
    }

    Ranks within(Scores.Range range) {
        int first = firstRank(range::isAboveMinimum);
        int endExclusive = firstRank(score -> !range.isBelowMaximum(score));
        return first < endExclusive ? new Ranks(first, endExclusive) : Ranks.NONE;
    }

    void put(ScoredMember member) {
        remove(member.name());
        byName.put(member.name(), member);
        byRank.add(-Collections.binarySearch(byRank, member) - 1, member);
        storedBytes += ValueFormat.memberBytes(member);
    }

    void remove(Bytes name) {
        ScoredMember former = byName.get(name);
        if (former != null) {
            int rank = Collections.binarySearch(byRank, former);
            remove(new Ranks(rank, rank + 1));
        }
    }

    void remove(Ranks ranks) {
        List<ScoredMember> removed = byRank.subList(ranks.first(), ranks.endExclusive());
        for (ScoredMember member : removed) {
            byName.remove(member.name());
            storedBytes -= ValueFormat.memberBytes(member);
        }
        removed.clear();
    }

    /** @param reached is true of all scores from some score on */
    private int firstRank(DoublePredicate reached) {
        int low = 0;
        int high = byRank.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (reached.test(byRank.get(middle).score())) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    @Override
    public ValueFormat.Type type() {
        return ValueFormat.Type.ZSET;
    }

    @Override
    public int size() {
        return byRank.size();
    }

    @Override
    public int storedBytes() {
        return storedBytes;
    }

    @Override
    public Bytes stored() {
        return ValueFormat.ofSortedSet(byRank);
    }

    @Override
    public SortedSetContent copy() {
        return new SortedSetContent(new ArrayList<>(byRank), storedBytes);
    }
}
