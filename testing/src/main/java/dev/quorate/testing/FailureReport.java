package dev.quorate.testing;

import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestSource;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * Shows what a failed test has printed, and the command that repeats it. Surefire adds the stack trace. Nodes log from their own threads, so the excerpt has
 * all that the JVM printed while the test ran, also for other tests that ran at the same time.
 */
public final class FailureReport implements TestExecutionListener {
    /** One cause can fail hundreds of tests. */
    static final int MOST_EXCERPTS = 5;

    private final @Nullable MavenModule module;
    private final PrintStream console;
    private final Map<TestIdentifier, Excerpt> running = new ConcurrentHashMap<>();
    private final AtomicInteger failures = new AtomicInteger();
    private Runnable restoreStreams = () -> {};

    public FailureReport() {
        this(MavenModule.current().orElse(null), MavenModule.CONSOLE);
    }

    FailureReport(@Nullable MavenModule module, PrintStream console) {
        this.module = module;
        this.console = console;
    }

    @Override
    public void testPlanExecutionStarted(TestPlan plan) {
        if (module == null) {
            return;
        }
        PrintStream out = System.out;
        PrintStream err = System.err;
        System.setOut(LineTap.on(out, this::printed));
        System.setErr(LineTap.on(err, this::printed));
        restoreStreams = () -> {
            System.setOut(out);
            System.setErr(err);
        };
    }

    @Override
    public void testPlanExecutionFinished(TestPlan plan) {
        restoreStreams.run();
    }

    private void printed(String line) {
        running.values().forEach(excerpt -> excerpt.add(line));
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        running.put(test, new Excerpt());
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        Excerpt excerpt = running.remove(test);
        if (module == null || excerpt == null || result.getStatus() != TestExecutionResult.Status.FAILED) {
            return;
        }
        StringBuilder report = new StringBuilder("\nFAILED in " + module.name() + ": " + test.getDisplayName() + "\n");
        List<String> lines = excerpt.lines();
        if (!lines.isEmpty() && failures.incrementAndGet() <= MOST_EXCERPTS) {
            lines.forEach(line -> report.append("  | ").append(line).append('\n'));
        }
        TestSource source = test.getSource().orElse(null);
        if (source instanceof MethodSource method) {
            report.append("repeat: ").append(module.commandFor(method.getClassName(), method.getMethodName()));
        } else if (source instanceof ClassSource type) {
            report.append("repeat: ").append(module.commandFor(type.getClassName(), ""));
        }
        console.println(report);
    }
}
