package dev.quorate.core.version;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.IntStream;

/**
 * Three replicas of a counter, each beside a model that keeps every increment and every put by itself. Each of those has a bit of its own, so a value names
 * the writes that count.
 */
final class CounterReplicas {
    private static final Key KEY = new Key(2, Bytes.utf8("k"));
    private static final int NEVER = Sibling.NO_EXPIRY;

    /** A write of a base, with the number 0 for a delete. */
    record Put(long time, Dot dot, long number) {}

    /** A record, and the model: for each increment and each put that it knows, the second from which that does not count. */
    record Known(StoredRecord record, Map<Long, Integer> ends, Map<Put, Integer> puts) {
        Put latestPut() {
            return puts.keySet().stream()
                    .max(Comparator.comparingLong(Put::time).thenComparing(Put::dot))
                    .orElse(null);
        }

        /** The ends of the increments and of the latest put, by their numbers. */
        Map<Long, Integer> counted() {
            Map<Long, Integer> all = new HashMap<>(ends);
            Put latest = latestPut();
            if (latest != null) {
                all.put(latest.number(), puts.get(latest));
            }
            return all;
        }
    }

    final Known[] known = new Known[3];
    final int[] boots = new int[3];
    int now = 1000;

    private final CounterRules rules = new CounterRules();
    private long sequence;
    // The bits of the increments that were made without an expiry.
    private long lasting;

    /**
     * An increment, or a put or a delete as below the level of bases.
     *
     * @param amount 0 only deletes
     */
    void write(int at, boolean deletes, long amount, int expiry, boolean ensures) {
        Known next = modelOf(at);
        // The earliest time that any node has scheduled for an increment counts.
        boolean schedules = ensures && next.counted().containsValue(NEVER);
        next.ends.replaceAll(
                (bit, end) -> deletes ? 0 : schedules && (lasting & bit) != 0 ? Math.min(end, expiry) : end);
        if (schedules && next.latestPut() != null) {
            next.puts.replace(next.latestPut(), NEVER, expiry);
        }
        int last = next.counted().values().stream().reduce(0, Math::max);
        next.ends.put(amount, amount == 0 ? 0 : last > now ? last : expiry);
        lasting |= next.ends.get(amount) == NEVER ? amount : 0;
        OptionalLong added = amount == 0 ? OptionalLong.empty() : OptionalLong.of(amount);
        var write = new CounterRules.CounterWrite(deletes, added, mint(at), 1, expiry, ensures);
        known[at] = new Known(rules.write(record(at), KEY, write, now, now), next.ends, next.puts);
    }

    /**
     * A put or a delete that writes a base.
     *
     * @param number 0 deletes
     * @param clock the coordinator's hybrid time
     */
    void reset(int at, long number, int expiry, long clock) {
        Known next = modelOf(at);
        next.ends.replaceAll((bit, end) -> 0);
        Dot dot = mint(at);
        long above = next.puts.keySet().stream().mapToLong(Put::time).max().orElse(0) + 2;
        next.puts.put(new Put(Math.max(clock, above), dot, number), number == 0 ? 0 : expiry);
        long time = new LatestRules().timeOfWrite(record(at), CausalContext.EMPTY, clock);
        CounterBase base = number == 0 ? CounterBase.empty(time, dot) : new CounterBase(time, dot, number, expiry);
        known[at] = new Known(rules.reset(record(at), KEY, base, now, now), next.ends, next.puts);
    }

    void merge(int at, Known other) {
        StoredRecord held = record(at);
        VersionedObject sent = VersionedObject.decode(other.record.object().encoded());
        StoredRecord merged = held == null
                ? new StoredRecord(KEY, sent, null)
                : new StoredRecord(KEY, rules.merge(held.object(), sent), held.own());
        Known next = modelOf(at);
        other.ends.forEach((bit, end) -> next.ends.merge(bit, end, Math::min));
        other.puts.forEach((put, end) -> next.puts.merge(put, end, Math::min));
        known[at] = new Known(rules.toStore(held, merged, at + 1, now), next.ends, next.puts);
    }

    void spread(int from) {
        IntStream.range(0, 3).forEach(at -> merge(at, known[from]));
    }

    StoredRecord record(int at) {
        return known[at] == null ? null : known[at].record;
    }

    CounterState state(int at) {
        return CounterRules.stateOf(record(at), now);
    }

    boolean agreesWithModel(int at) {
        Map<Long, Integer> living = known[at].counted();
        living.values().removeIf(end -> end <= now);
        return state(at).value() == living.keySet().stream().reduce(0L, Long::sum)
                && state(at).endSeconds() == living.values().stream().reduce(CounterState.ENDED, Math::max);
    }

    /** A copy that may be changed. */
    private Known modelOf(int at) {
        return known[at] == null
                ? new Known(null, new HashMap<>(), new HashMap<>())
                : new Known(null, new HashMap<>(known[at].ends), new HashMap<>(known[at].puts));
    }

    private Dot mint(int at) {
        return new Dot(new Actor(1, at + 1, boots[at]), ++sequence);
    }
}
