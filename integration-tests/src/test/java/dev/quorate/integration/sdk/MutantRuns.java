package dev.quorate.integration.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;

/**
 * Makes a test of each mutant, which demands that its situation fails. A step with {@code eventually} fails only after half a minute, so the mutants that
 * may fail there run together, as the SDKs do in the suite. All others follow one by one.
 */
final class MutantRuns {
    private final ConformanceCluster suite;
    private final Executor threads;
    private final boolean allTries;
    private final List<Mutant> together = new ArrayList<>();
    private final List<Mutant> inTurn = new ArrayList<>();

    private record Mutant(String name, Situation catching, FutureTask<SdkDriver> driver) {}

    /** @param allTries whether a situation must also fail in the further tries that an SDK gets after a stall of the machine */
    MutantRuns(ConformanceCluster suite, Executor threads, boolean allTries) {
        this.suite = suite;
        this.threads = threads;
        this.allTries = allTries;
    }

    /** @param driver starts a driver with the mistake */
    void add(String name, Situation catching, Callable<SdkDriver> driver) {
        boolean waits = catching.lines().stream().anyMatch(line -> line.text().contains("eventually"));
        // The fault of a node would also make the other mutants fail.
        (waits && !catching.disturbsNodes() ? together : inTurn)
                .add(new Mutant(name, catching, new FutureTask<>(driver)));
    }

    Stream<DynamicTest> start() {
        // One at a time, because a mistake is in the only copy of its SDK until the driver has started.
        together.forEach(mutant -> mutant.driver().run());
        List<DynamicTest> started = together.stream().map(this::started).toList();
        return Stream.concat(started.stream(), inTurn.stream().map(this::later));
    }

    private DynamicTest started(Mutant mutant) {
        FutureTask<Boolean> run = new FutureTask<>(() -> {
            assertCaught(mutant);
            return true;
        });
        threads.execute(run);
        return dynamicTest(mutant.name(), () -> resultOf(run));
    }

    private DynamicTest later(Mutant mutant) {
        return dynamicTest(mutant.name(), () -> {
            mutant.driver().run();
            assertCaught(mutant);
        });
    }

    private void assertCaught(Mutant mutant) throws Exception {
        try (SdkDriver driver = resultOf(mutant.driver())) {
            Map<String, SdkDriver> alone = Map.of("mutant", driver);
            Map<String, String> failures =
                    allTries ? suite.run(mutant.catching(), alone) : suite.runOnce(mutant.catching(), alone);
            assertThat(failures.get("mutant")).as("%s", mutant.name()).contains("gave ");
        }
    }

    /** Throws what the task has thrown, by which JUnit tells a failure from a skipped test. */
    private static <T> T resultOf(Future<T> task) throws Exception {
        try {
            return task.get();
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof Error error) {
                throw error;
            }
            throw failed.getCause() instanceof Exception cause ? cause : failed;
        }
    }
}
