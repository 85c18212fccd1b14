package dev.quorate.integration.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.quorate.testing.Patience;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;

/** Makes a test of each situation that {@code -Dsdk.situations} leaves in. The situations run ahead of their tests, which only report the results. */
final class SituationTests {
    /** Most of a situation is waiting. A driver takes one step at a time, so each lane has drivers of its own. */
    private static final int LANES = 3;

    /** A situation may wait several times, for example for a node to start, to join and to receive its slots. */
    private static final Duration LONGEST_SITUATION = Patience.LIMIT.multipliedBy(10);

    private static final Predicate<String> CHOSEN =
            Pattern.compile(System.getProperty("sdk.situations", "")).asPredicate();

    private SituationTests() {}

    /** Runs several at a time, unless one of them disturbs a node. Those with thousands of keys come last, since each later scan passes their keys. */
    static Stream<DynamicTest> of(Stream<Situation> situations, SdkDrivers drivers, ConformanceCluster nodes)
            throws IOException {
        List<Situation> chosen = situations
                .filter(situation -> CHOSEN.test(situation.name()))
                .sorted(Comparator.comparing(Situation::writesThousandsOfKeys))
                .toList();
        int lanes = chosen.stream().anyMatch(Situation::disturbsNodes) ? 1 : LANES;
        List<SdkDrivers.Running> all = new ArrayList<>();
        while (all.size() < Math.min(lanes, chosen.size())) {
            all.add(drivers.start());
        }
        Queue<SdkDrivers.Running> idle = new ConcurrentLinkedQueue<>(all);
        ExecutorService threads = Executors.newFixedThreadPool(lanes);
        List<DynamicTest> tests = new ArrayList<>();
        for (Situation situation : chosen) {
            Future<Map<String, String>> failures = threads.submit(() -> {
                SdkDrivers.Running lane = idle.remove();
                try {
                    return nodes.run(situation, lane.byName());
                } finally {
                    idle.add(lane);
                }
            });
            tests.add(dynamicTest(
                    situation.name(),
                    () -> assertThat(failures.get(LONGEST_SITUATION.toSeconds(), TimeUnit.SECONDS))
                            .as(situation.name())
                            .isEmpty()));
        }
        tests.add(dynamicTest("No SDK has left an error unhandled", () -> all.forEach(SdkDrivers.Running::close)));
        return tests.stream().onClose(() -> {
            threads.shutdownNow();
            all.forEach(lane -> lane.byName().values().forEach(SdkDriver::close));
        });
    }
}
