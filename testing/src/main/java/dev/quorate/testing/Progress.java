package dev.quorate.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Prints how far the tests of this JVM are: twice a minute, after each integration test class, and at the end. It leaves its totals, and the
 * processor seconds of each such class, in {@code target/test-totals} of the checkout, where {@code .ci/Report.java} adds them up.
 */
public final class Progress implements LauncherSessionListener, TestExecutionListener {
    private static final Duration BETWEEN_LINES = Duration.ofSeconds(30);

    private final Optional<MavenModule> module = MavenModule.current();
    private int passed;
    private int failed;
    private int skipped;
    private Duration lastLine = Duration.ZERO;
    private Duration classBegan = Duration.ZERO;
    private Duration processorAtClassBegin = Duration.ZERO;

    @Override
    public void launcherSessionOpened(LauncherSession session) {
        session.getLauncher().registerTestExecutionListeners(this);
    }

    @Override
    public synchronized void executionStarted(TestIdentifier test) {
        if (isIntegrationClass(test)) {
            classBegan = elapsed();
            processorAtClassBegin = ProcessorTime.withEndedChildren();
        }
    }

    @Override
    public synchronized void executionSkipped(TestIdentifier test, String reason) {
        skipped++;
    }

    @Override
    public synchronized void executionFinished(TestIdentifier test, TestExecutionResult result) {
        switch (result.getStatus()) {
            case SUCCESSFUL -> passed += test.isTest() ? 1 : 0;
            case FAILED -> failed++;
            case ABORTED -> skipped++;
        }
        if (isIntegrationClass(test)) {
            Duration processor = ProcessorTime.withEndedChildren().minus(processorAtClassBegin);
            print(test.getDisplayName() + " took " + times(elapsed().minus(classBegan), processor));
            String className = ((ClassSource) test.getSource().orElseThrow()).getClassName();
            record(className + ".seconds", Long.toString(processor.toSeconds()));
        } else if (elapsed().minus(lastLine).compareTo(BETWEEN_LINES) >= 0) {
            print((passed + failed) + " tests so far");
        }
    }

    @Override
    public synchronized void launcherSessionClosed(LauncherSession session) {
        if (module.isEmpty() || passed + failed + skipped == 0) {
            return;
        }
        Duration processor = ProcessorTime.withEndedChildren();
        print((passed + failed) + " tests, " + failed + " failed, in " + times(elapsed(), processor));
        record(
                UUID.randomUUID() + ".tsv",
                String.join(
                        "\t",
                        module.get().name(),
                        Integer.toString(passed),
                        Integer.toString(failed),
                        Integer.toString(skipped),
                        Long.toString(elapsed().toSeconds()),
                        Long.toString(processor.toSeconds())));
    }

    private void record(String fileName, String text) {
        if (module.isEmpty()) {
            return;
        }
        try {
            Path folder = Files.createDirectories(module.get().checkout().resolve("target/test-totals"));
            Files.writeString(folder.resolve(fileName), text);
        } catch (IOException unwritable) {
            throw new UncheckedIOException(unwritable);
        }
    }

    private static boolean isIntegrationClass(TestIdentifier test) {
        return test.getSource().orElse(null) instanceof ClassSource type
                && type.getClassName().endsWith("IT");
    }

    private static Duration elapsed() {
        return Duration.ofMillis(ManagementFactory.getRuntimeMXBean().getUptime());
    }

    private static String times(Duration elapsed, Duration processor) {
        return elapsed.toSeconds() + " s (processor: " + processor.toSeconds() + " s)";
    }

    private void print(String line) {
        lastLine = elapsed();
        module.ifPresent(tested -> MavenModule.CONSOLE.println(tested.name() + ": " + line));
    }
}
