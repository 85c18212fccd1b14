package dev.quorate.integration.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.Filling;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.cluster.ProductionNodes;
import dev.quorate.integration.load.Budget;
import dev.quorate.integration.load.Starvation;
import dev.quorate.integration.load.Trial;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.QuorateClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToDoubleFunction;
import org.HdrHistogram.AtomicHistogram;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures a scan beside gets and puts at half of their maximum rate; the scan runs and rests by turns, so that flushes and changes
 * of the machine's speed meet both alike. It reports the time of the scan and the p99 of the load. It needs an otherwise idle machine
 * and {@code -Dlifecycle.full=true}. Smaller: {@code -Dkeys=20000 -Dseconds=2 -Drounds=1}.
 */
@EnabledIfSystemProperty(named = "lifecycle.full", matches = "true")
@ExtendWith(NodeLogs.class)
@Timeout(value = 30, unit = TimeUnit.MINUTES)
final class ScanUnderLoadIT {
    private static final String TEST = "ScanUnderLoadIT";
    private static final int KEYS = Integer.getInteger("keys", 1_000_000);
    private static final int ROUNDS = Integer.getInteger("rounds", 3);
    private static final Duration PERIOD = Duration.ofSeconds(Integer.getInteger("seconds", 20));

    /** Shorter than a flush, or some flushes would fall into one kind of turn only. */
    private static final Duration TURN = Duration.ofSeconds(1);

    private static final int IN_FLIGHT_AT_MAXIMUM = 64;

    /** Below the SDK's limit, at which it would refuse what has become due during a pause of the machine. */
    private static final int MOST_IN_FLIGHT = 4_000;

    private static final String VALUE = "v".repeat(100);

    private record Round(double scanSeconds, double p99Ratio) {}

    private final Random random = new Random(Trial.SEED);
    private final Map<String, Long> failuresByMessage = new ConcurrentHashMap<>();
    private volatile Throwable unexplained;
    private volatile Histogram latencyNanos = histogram();
    private long sent;

    @Test
    void aScanBesideHalfOfTheMaximumLoadIsComplete(@TempDir Path folder) throws Exception {
        List<Round> rounds = new ArrayList<>();
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        try (Cluster cluster = ProductionNodes.start(
                        folder, ClusterPlan.plaintext(3, Trial.SEED).withSlots(1024));
                QuorateClient loading = patientClient(cluster);
                QuorateClient scanning = patientClient(cluster)) {
            List<String> keys = Filling.write(TEST, cluster, KEYS, VALUE);
            Bucket<String> bucket = loading.bucket("default", Codec.utf8());
            // The first of each is for the compiler.
            scan(scanning);
            long idleBeganNanos = System.nanoTime();
            scan(scanning);
            System.out.printf(
                    "%s: %,d keys in %.1f s without load%n", TEST, KEYS, (System.nanoTime() - idleBeganNanos) / 1e9);
            maximumRate(bucket, keys);
            double maximum = maximumRate(bucket, keys);
            System.out.printf("%s: the maximum is %,.0f operations a second%n", TEST, maximum);

            long failedAtMaximum = failures();
            Semaphore room = new Semaphore(MOST_IN_FLIGHT);
            long beganNanos = System.nanoTime();
            var load = timer.scheduleAtFixedRate(
                    () -> sendWhatIsDue(bucket, keys, room, beganNanos, maximum / 2), 0, 1, TimeUnit.MILLISECONDS);
            rest(PERIOD);
            for (int round = 1; round <= ROUNDS; round++) {
                rounds.add(scanByTurns(scanning, round));
            }
            long scanBeganNanos = System.nanoTime();
            scan(scanning);
            double uninterruptedSeconds = (System.nanoTime() - scanBeganNanos) / 1e9;
            assertThat(load.cancel(false)).as("the load ran to the end").isTrue();
            System.out.println(TEST + ": failed requests: " + failuresByMessage);
            assertThat(unexplained)
                    .as("a failure that a busy machine does not explain")
                    .isNull();
            Budget.judgeShare(TEST, failures() - failedAtMaximum, sent);
            System.out.printf(
                    "%s: medians: %.1f s, p99 times %.2f; without rests %.1f s%n",
                    TEST, median(rounds, Round::scanSeconds), median(rounds, Round::p99Ratio), uninterruptedSeconds);
        } finally {
            timer.shutdownNow();
        }
    }

    private Round scanByTurns(QuorateClient client, int round) {
        Histogram without = histogram();
        Histogram with = histogram();
        Iterator<?> scan = client.bucket("default", Codec.utf8()).scan().iterator();
        long scanNanos = 0;
        int given = 0;
        do {
            latencyNanos = with;
            long beganNanos = System.nanoTime();
            for (; scan.hasNext() && System.nanoTime() - beganNanos < TURN.toNanos(); given++) {
                scan.next();
            }
            long turnNanos = System.nanoTime() - beganNanos;
            scanNanos += turnNanos;
            latencyNanos = without;
            // The last page makes a turn longer, most of all during a flush, which must weigh the same in both.
            rest(Duration.ofNanos(turnNanos));
        } while (scan.hasNext());
        latencyNanos = histogram();
        assertThat(given).as("keys of the scan").isEqualTo(KEYS);
        System.out.printf(
                "%s: round %d: %,d keys in %.1f s; p99 %.1f ms without the scan, %.1f ms with it%n",
                TEST, round, KEYS, scanNanos / 1e9, p99Millis(without), p99Millis(with));
        return new Round(scanNanos / 1e9, p99Millis(with) / p99Millis(without));
    }

    private static QuorateClient patientClient(Cluster cluster) {
        return QuorateClient.builder()
                .seeds(cluster.seeds())
                .requestTimeout(Trial.TIMEOUT)
                .build();
    }

    private static void scan(QuorateClient client) {
        AtomicLong given = new AtomicLong();
        client.bucket("default", Codec.utf8()).scan().forEach(entry -> given.incrementAndGet());
        assertThat(given).as("keys of the scan").hasValue(KEYS);
    }

    private double maximumRate(Bucket<String> bucket, List<String> keys) {
        Semaphore room = new Semaphore(IN_FLIGHT_AT_MAXIMUM);
        long endNanos = System.nanoTime() + PERIOD.toNanos();
        long operations = 0;
        for (; System.nanoTime() - endNanos < 0; operations++) {
            send(bucket, keys, room, System.nanoTime());
        }
        room.acquireUninterruptibly(IN_FLIGHT_AT_MAXIMUM);
        return (double) operations / PERIOD.toSeconds();
    }

    /** An operation counts from the time when it was due, so a client that is held up hides no delay. */
    private void sendWhatIsDue(
            Bucket<String> bucket, List<String> keys, Semaphore room, long beganNanos, double perSecond) {
        for (long due = (long) ((System.nanoTime() - beganNanos) / 1e9 * perSecond); sent < due; sent++) {
            send(bucket, keys, room, beganNanos + (long) (sent / perSecond * 1e9));
        }
    }

    private void send(Bucket<String> bucket, List<String> keys, Semaphore room, long dueNanos) {
        room.acquireUninterruptibly();
        String key = keys.get(random.nextInt(keys.size()));
        // Of the turn in which it began, so that a delay by the scan never counts for the rest after it.
        Histogram turn = latencyNanos;
        CompletableFuture<?> operation = random.nextBoolean() ? bucket.getAsync(key) : bucket.putAsync(key, VALUE);
        var unused = operation.whenComplete((answer, failure) -> {
            turn.recordValue(System.nanoTime() - dueNanos);
            if (failure != null) {
                failuresByMessage.merge(withoutNumbers(failure), 1L, Long::sum);
                if (!Starvation.explains(failure)) {
                    unexplained = failure;
                }
            }
            room.release();
        });
    }

    private long failures() {
        return failuresByMessage.values().stream().reduce(0L, Long::sum);
    }

    private static String withoutNumbers(Throwable failure) {
        return failure.toString().replaceAll("\\d+", "#");
    }

    /** A list of the times would lengthen this program's garbage collection pauses until they are the p99. */
    private static Histogram histogram() {
        return new AtomicHistogram(TimeUnit.HOURS.toNanos(1), 3);
    }

    private static double p99Millis(Histogram nanos) {
        return nanos.getValueAtPercentile(99) / 1e6;
    }

    private static void rest(Duration time) {
        await().forever().pollDelay(time).until(() -> true);
    }

    private static double median(List<Round> rounds, ToDoubleFunction<Round> figure) {
        return rounds.stream().mapToDouble(figure).sorted().toArray()[rounds.size() / 2];
    }
}
