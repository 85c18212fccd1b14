package dev.quorate.core.replica;

import dev.quorate.core.model.KeyHash;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.peer.PeerReply.CallVerdict;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.storage.ReplicaTable;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The calls of clients whose writes this shard has stored lately, so that a repetition finds its earlier attempt (rules.md O13). A call is named by a
 * number of 64 bits. Every write appends one, and only repetitions search, so this is a plain log in memory. Confined to the event loop.
 */
public final class RecentCalls {
    /** For a shard, at eight bytes each. That is a minute of 64,000 writes a second. */
    static final int MAX_CALLS = 1 << 22;

    /** The age of a call leaves out the time that its latest attempt was on its way. */
    static final long TRANSIT_NANOS = Duration.ofSeconds(1).toNanos();

    /** Clients without an age of their own may repeat a write for so long. */
    private static final Duration MIN_ASSUMED_AGE = Duration.ofMinutes(1);

    /** A search reads one of them, so that the repetitions after a failure do not hold up a busy loop. */
    private static final int LANES = 16;

    private static final int CHUNK_CALLS = 128;
    private static final int MAX_CHUNKS_OF_LANE = MAX_CALLS / CHUNK_CALLS / LANES;
    private static final long CHUNK_NANOS = Duration.ofSeconds(1).toNanos();
    /** The log and a search reach this far beyond an age, which grows while its attempt waits at a node. */
    private static final long MARGIN_NANOS = Duration.ofSeconds(5).toNanos();

    private static final int VERDICT_BITS = 2;
    private static final CallVerdict[] VERDICTS = CallVerdict.values();

    private static final class CallChunk {
        final long[] entries = new long[CHUNK_CALLS];
        final long firstNanos;
        final long damagesBefore;
        final long removalsBefore;
        long lastNanos;
        int size;

        CallChunk(long firstNanos, ReplicaTable records) {
            this.firstNanos = firstNanos;
            this.damagesBefore = records.damages().count();
            this.removalsBefore = records.removals().count();
        }
    }

    private final NodeContext node;
    private final ReplicaTable records;
    private final long keptNanos;
    private final List<ArrayDeque<CallChunk>> lanes =
            Stream.generate(() -> new ArrayDeque<CallChunk>(0)).limit(LANES).toList();
    private final Metrics.Counter evicted;

    /** Since then, the log has each call that this process has stored. */
    private long completeSinceNanos = Long.MIN_VALUE;
    /** The packed version of the first ring with offers that this process has seen. */
    private long offersSince = Long.MAX_VALUE;

    RecentCalls(LocalReplica local) {
        this.node = local.node();
        this.records = local.records();
        this.keptNanos = assumedAge(local.config().maxTimeout()).toNanos() + MARGIN_NANOS;

        this.evicted = node.metrics().counter("recent_calls_evicted_total", "Stored calls forgotten early: too many");
        if (node.ring().state().allows(Feature.OFFERS)) {
            offersSince = 0;
        } else {
            node.ring().once(Feature.OFFERS, () -> offersSince = node.asOf());
        }
    }

    /** The age of a repeated call that does not tell its own. */
    public static Duration assumedAge(Duration maxTimeout) {
        return maxTimeout.compareTo(MIN_ASSUMED_AGE) > 0 ? maxTimeout : MIN_ASSUMED_AGE;
    }

    private static long entryOf(long call, CallVerdict verdict) {
        return call << VERDICT_BITS | verdict.ordinal();
    }

    private ArrayDeque<CallChunk> laneOf(long call) {
        // The last bit of a call is always set.
        return lanes.get((int) (call >>> 1) & LANES - 1);
    }

    /** @param verdict what to answer for the call from now on; not {@code NOT_STORED} */
    public void note(long call, CallVerdict verdict) {
        if (call == PeerRequest.Replicate.NO_CALL) {
            return;
        }
        long nowNanos = node.clock().nanos();
        ArrayDeque<CallChunk> chunks = laneOf(call);
        CallChunk last = chunks.peekLast();
        if (last == null || last.size == CHUNK_CALLS || nowNanos - last.firstNanos > CHUNK_NANOS) {
            trim(chunks, nowNanos);
            last = new CallChunk(nowNanos, records);
            chunks.add(last);
        }
        last.entries[last.size++] = entryOf(call, verdict);
        last.lastNanos = nowNanos;
    }

    private void trim(ArrayDeque<CallChunk> chunks, long nowNanos) {
        for (CallChunk first = chunks.peek(); first != null; first = chunks.peek()) {
            boolean needed = nowNanos - first.lastNanos <= keptNanos;
            if (needed && chunks.size() < MAX_CHUNKS_OF_LANE) {
                return;
            }
            evicted.add(needed ? first.size : 0);
            completeSinceNanos = Math.max(completeSinceNanos, first.lastNanos);
            chunks.remove();
        }
    }

    /** This shard has committed the write of a client. Below the level of offers a write names no call, and so may be of any. */
    public void stored(PeerRequest.Replicate write) {
        note(write.call(), write.overwrites() ? CallVerdict.OVERWROTE : CallVerdict.STORED);
        if (write.asOf() < offersSince) {
            completeSinceNanos = node.clock().nanos();
        }
    }

    /** The earliest time of the monotonic clock at which a call of that age may have reached a node. */
    public long beginOf(int ageMillis) {
        return node.clock().nanos() - ageMillis * 1_000_000L - TRANSIT_NANOS;
    }

    /** What this process knows of a call that began at that time. */
    public CallVerdict find(long call, KeyHash hash, long beginNanos) {
        CallVerdict found = completeSinceNanos < beginNanos ? CallVerdict.NOT_STORED : CallVerdict.UNKNOWN;
        long name = call << VERDICT_BITS;
        for (Iterator<CallChunk> newestFirst = laneOf(call).descendingIterator(); newestFirst.hasNext(); ) {
            CallChunk chunk = newestFirst.next();
            if (chunk.lastNanos < beginNanos - MARGIN_NANOS) {
                break;
            }
            for (int i = 0; i < chunk.size; i++) {
                long verdict = chunk.entries[i] ^ name;
                if (verdict >>> VERDICT_BITS == 0) {
                    if (VERDICTS[(int) verdict].isStored() && !mayHaveLost(chunk, hash)) {
                        return VERDICTS[(int) verdict];
                    }
                    found = CallVerdict.UNKNOWN;
                }
            }
        }
        return found;
    }

    /** Whether this shard has given up an offer of the call that an owner may have taken. */
    public boolean isInDoubt(long call) {
        return laneOf(call).stream()
                .flatMapToLong(chunk -> Arrays.stream(chunk.entries, 0, chunk.size))
                .anyMatch(entry -> entry == entryOf(call, CallVerdict.UNKNOWN));
    }

    /** A record that was damaged or removed since may have been replaced by one without the write. */
    private boolean mayHaveLost(CallChunk chunk, KeyHash hash) {
        List<KeyHash> key = List.of(hash);
        return records.damages().removedSince(chunk.damagesBefore, key).get(0)
                || records.removals().removedSince(chunk.removalsBefore, key).get(0);
    }
}
