package dev.quorate.simulation.workload;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.ring.Bucket;
import dev.quorate.simulation.world.Fleet;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Puts new keys at a fixed rate through random nodes, deletes some of them again, and remembers what was acknowledged. It repeats no request. The value of
 * a key is its name.
 */
public final class SteadyWriter {
    private static final Duration LIFE_OF_A_DELETED_KEY = Duration.ofSeconds(2);

    private final ApiCalls calls;
    private final SimCluster cluster;
    private final SimRandom random;
    private final Duration interval;
    private final double deletedShare;
    // The values that each key must have: one or none. A key whose last write has an unknown outcome has no entry.
    private final SortedMap<String, List<String>> expected = new TreeMap<>();
    private long keys;
    private long sent;
    private long acknowledged;
    private boolean stopped;

    private SteadyWriter(Fleet fleet, Duration interval, double deletedShare) {
        this.calls = new ApiCalls(fleet);
        this.cluster = fleet.first();
        this.random = fleet.world().random("steady writer", 0);
        this.interval = interval;
        this.deletedShare = deletedShare;
    }

    /** @param interval between two new keys */
    public static SteadyWriter start(Fleet fleet, Duration interval, double deletedShare) {
        SteadyWriter writer = new SteadyWriter(fleet, interval, deletedShare);
        writer.putNext();
        return writer;
    }

    private void putNext() {
        if (stopped) {
            return;
        }
        String key = "key-" + keys++;
        write(key, key, Bytes.EMPTY, context -> {
            if (random.chance(deletedShare)) {
                calls.later(LIFE_OF_A_DELETED_KEY.toNanos(), () -> write(key, null, context, deleted -> {}));
            }
        });
        calls.later(interval.toNanos(), this::putNext);
    }

    private void write(String key, @Nullable String value, Bytes context, Consumer<Bytes> then) {
        sent++;
        expected.remove(key);
        calls.write(cluster, ApiCalls.request(Bucket.DEFAULT_NAME, key, value, context, false, null), answer -> {
            acknowledged++;
            expected.put(key, value == null ? List.of() : List.of(value));
            then.accept(answer.contextToken());
        });
    }

    /** Begins no more keys, and lets time pass until the last writes have ended. */
    public void stop() {
        stopped = true;
        calls.world()
                .pass(LIFE_OF_A_DELETED_KEY
                        .plus(ApiCalls.TIMEOUT.multipliedBy(2))
                        .toNanos());
    }

    public long writes() {
        return sent;
    }

    /** Includes those that are under way. */
    public long failedWrites() {
        return sent - acknowledged;
    }

    /** Those whose delete was acknowledged. */
    public long deletedKeys() {
        return expected.values().stream().filter(List::isEmpty).count();
    }

    /** Reads every key whose last write was acknowledged, and describes those that differ from it. Call it after {@link #stop}. */
    public List<String> wrongKeys() {
        SortedMap<String, List<String>> found = new TreeMap<>();
        for (String key : expected.keySet()) {
            calls.get(
                    cluster,
                    Bucket.DEFAULT_NAME,
                    key,
                    null,
                    answer -> found.put(
                            key,
                            answer.siblings().stream()
                                    .map(sibling -> sibling.value().utf8())
                                    .toList()));
        }
        calls.world().pass(ApiCalls.TIMEOUT.toNanos());

        List<String> wrong = new ArrayList<>();
        expected.forEach((key, values) -> {
            List<String> read = found.get(key);
            if (read == null) {
                wrong.add(key + " cannot be read");
            } else if (!read.equals(values)) {
                wrong.add(values.isEmpty() ? key + " was deleted and is back" : key + " was written and has " + read);
            }
        });
        return wrong;
    }
}
