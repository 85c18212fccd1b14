package dev.quorate.simulation.workload;

import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.simulation.check.Findings;
import dev.quorate.simulation.world.Grouping;
import dev.quorate.simulation.world.SimClock;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimRandom;
import dev.quorate.simulation.world.SimWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Clients that know only the API, and put, touch and delete unique values with and without expiry.
 *
 * <ul>
 *   <li>I20: no value is shown later than its expiry plus the error of the clocks, and none is missed earlier
 *   <li>I18: no value is shown after the write that replaced it was acknowledged
 * </ul>
 *
 * What must be shown, and what must not, is known only where reads and writes meet: in one cluster with strict writes, and everywhere in the end.
 */
final class ExpiringClients implements Workload.Clients {
    /** Every value in this bucket expires. */
    static final String SESSIONS = "sessions";

    /** This bucket has values with and without expiry. */
    static final String SHARED = "shared";

    static final int LONGEST_LIFE_SECONDS = 4;

    private static final long SECOND = 1_000_000_000;

    /** Two clocks differ by up to a second, and an expiry is rounded up to one. */
    private static final long ERROR_NANOS = 2 * SECOND + 10_000_000;

    private static final long FOR_EVER = Long.MAX_VALUE / 2;

    /** All that clients did to one value. Times are those of the world. */
    private static final class ValueNotes {
        final String value;
        final SimCluster cluster;
        long acknowledgedNanos = FOR_EVER;
        long livesUntilNanos;
        long untouchedUntilNanos;
        long extendedNanos;
        long goneByNanos;
        boolean perhapsReplaced;
        long replacedNanos = FOR_EVER;

        @Nullable
        SimCluster replacedIn;

        ValueNotes(String value, SimCluster cluster) {
            this.value = value;
            this.cluster = cluster;
        }
    }

    private record ExpiringKey(
            String bucket, String key, List<ValueNotes> values, SortedMap<Long, Long> touchedUntilNanos) {}

    private final SimWorld world;
    private final SimRandom random;
    private final ApiCalls calls;
    private final List<SimCluster> clusters;
    private final Findings findings;
    private final List<ExpiringKey> keys = new ArrayList<>();
    private int writes;

    ExpiringClients(ApiCalls calls, List<SimCluster> clusters, Grouping grouping, Findings findings) {
        this.world = calls.world();
        this.random = world.random("expiring clients", 0);
        this.calls = calls;
        this.clusters = clusters;
        this.findings = findings;
        for (long left = random.betweenByMagnitude(6, 30); left > 0; left--) {
            String bucket = left % 3 == 0 ? SESSIONS : SHARED;
            keys.add(new ExpiringKey(
                    bucket, grouping.key("e" + left + "-" + world.seed()), new ArrayList<>(), new TreeMap<>()));
        }
    }

    /** One step of a client, often with more steps on the same key after it. */
    void act() {
        act(random.pick(keys), random.pick(clusters));
    }

    private void act(ExpiringKey key, SimCluster cluster) {
        Runnable more = () -> {
            if (random.chance(0.5)) {
                calls.later(random.betweenByMagnitude(100_000, SECOND), () -> act(key, cluster));
            }
        };
        if (random.chance(0.3)) {
            touch(key, cluster, Duration.ofSeconds(random.between(2, 7)), more);
        } else {
            read(key, cluster, seen -> write(key, cluster, seen, more));
        }
    }

    private void write(ExpiringKey key, SimCluster cluster, ClientAnswer seen, Runnable then) {
        List<ValueNotes> replaced = notesOf(key, seen);
        boolean deletes = !replaced.isEmpty() && random.chance(0.6);
        boolean expires = !deletes && (key.bucket.equals(SESSIONS) || random.chance(0.4));
        Duration life = expires ? Duration.ofSeconds(random.between(1, LONGEST_LIFE_SECONDS)) : null;
        ValueNotes notes = new ValueNotes("v" + ++writes, cluster);
        notes.livesUntilNanos = life == null ? FOR_EVER : world.now() + life.toNanos();
        notes.untouchedUntilNanos = notes.livesUntilNanos;
        // Until it is acknowledged, it may be minted at any time.
        notes.goneByNanos = FOR_EVER;
        if (!deletes) {
            key.values.add(notes);
        }
        // The context also covers a value that had expired for this reader, though a touch of it was under way.
        key.values.stream()
                .filter(each -> replaced.contains(each)
                        || each != notes && each.untouchedUntilNanos < world.now() + ERROR_NANOS / 2)
                .forEach(each -> each.perhapsReplaced = true);
        ClientWrite write =
                ApiCalls.request(key.bucket, key.key, deletes ? null : notes.value, seen.contextToken(), false, life);
        calls.write(
                cluster,
                life != null && writes % 4 == 0
                        ? ApiCalls.until(write, SimClock.trueMillis(world) + life.toMillis())
                        : write,
                answer -> {
                    notes.acknowledgedNanos = world.now();
                    if (life != null) {
                        notes.goneByNanos = world.now() + life.toNanos();
                    }
                    replaced.stream().filter(each -> each.replacedIn == null).forEach(each -> {
                        each.replacedNanos = world.now();
                        each.replacedIn = cluster;
                    });
                    then.run();
                });
    }

    private void touch(ExpiringKey key, SimCluster cluster, Duration life, Runnable then) {
        long begunNanos = world.now();
        // A suspended node may carry it out at any time.
        long number = key.touchedUntilNanos.size();
        key.touchedUntilNanos.put(number, FOR_EVER);
        calls.get(cluster, key.bucket, key.key, life, answer -> {
            key.touchedUntilNanos.put(number, world.now() + life.toNanos());
            judge(key, cluster, begunNanos, false, answer);
            for (ValueNotes notes : notesOf(key, answer)) {
                calls.met("touches");
                if (notes.replacedIn != null) {
                    calls.met("touches_that_lost_to_a_write");
                }
                if (notes.cluster == cluster && key.bucket.equals(SHARED)) {
                    notes.livesUntilNanos = Math.max(notes.livesUntilNanos, begunNanos + life.toNanos() * 9 / 10);
                    notes.extendedNanos = world.now();
                }
            }
            then.run();
        });
    }

    private void read(ExpiringKey key, SimCluster cluster, Consumer<ClientAnswer> then) {
        long begunNanos = world.now();
        calls.get(cluster, key.bucket, key.key, null, answer -> {
            judge(key, cluster, begunNanos, false, answer);
            then.accept(answer);
        });
    }

    private void judge(ExpiringKey key, SimCluster cluster, long begunNanos, boolean atRest, ClientAnswer answer) {
        boolean strict = cluster.writesStrictly();
        boolean complete = cluster.keepsAcknowledgedWrites();
        long touchedUntilNanos = key.touchedUntilNanos.values().stream().reduce(0L, Math::max);
        List<ValueNotes> shown = notesOf(key, answer);
        for (ValueNotes notes : key.values) {
            if (!shown.contains(notes)) {
                // A partial answer says that the key has more values than it shows.
                boolean known = (atRest || strict && notes.cluster == cluster)
                        && notes.acknowledgedNanos < begunNanos
                        && !answer.partial();
                // A read need not see a touch that ended after it began.
                long livesUntilNanos =
                        notes.extendedNanos < begunNanos ? notes.livesUntilNanos : notes.untouchedUntilNanos;
                if (complete && known && !notes.perhapsReplaced && world.now() + ERROR_NANOS / 2 < livesUntilNanos) {
                    findings.violated(
                            "I20", key.key, notes.value + " is missing in " + cluster + ", though it has not expired");
                }
            } else if (complete
                    && notes.replacedNanos < begunNanos
                    && (atRest || strict && notes.replacedIn == cluster)) {
                findings.violated("I18", key.key, notes.value + " is shown in " + cluster + " after it was replaced");
            } else if (begunNanos > Math.max(notes.goneByNanos, touchedUntilNanos) + ERROR_NANOS) {
                findings.violated("I20", key.key, notes.value + " is shown in " + cluster + " after its expiry");
            }
        }
    }

    private static List<ValueNotes> notesOf(ExpiringKey key, ClientAnswer answer) {
        List<String> values = answer.siblings().stream()
                .map(sibling -> sibling.value().utf8())
                .toList();
        return key.values.stream().filter(notes -> values.contains(notes.value)).toList();
    }

    @Override
    public void readAtRest() {
        long begunNanos = world.now();
        for (ExpiringKey key : writes == 0 ? List.<ExpiringKey>of() : keys) {
            for (SimCluster cluster : clusters) {
                calls.getAtRest(cluster, key.bucket, key.key, answer -> judge(key, cluster, begunNanos, true, answer));
            }
        }
    }
}
