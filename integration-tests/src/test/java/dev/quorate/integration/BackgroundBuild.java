package dev.quorate.integration;

import java.util.Optional;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Waits for the end of the build that {@code .ci/run} runs beside this one. Though it has the lowest priority, {@link Machine} would count it as another
 * program, and tests would drop their assertions about time. That build has a time limit of its own.
 */
final class BackgroundBuild implements BeforeAllCallback, BeforeEachCallback {
    /** Looked up once, since a later process may get the same id. */
    private static final Optional<ProcessHandle> PROCESS =
            Optional.ofNullable(Long.getLong("background.pid")).flatMap(ProcessHandle::of);

    @Override
    public void beforeAll(ExtensionContext context) {
        awaitEnd();
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        awaitEnd();
    }

    private static void awaitEnd() {
        PROCESS.filter(ProcessHandle::isAlive).ifPresent(process -> {
            long beganNanos = System.nanoTime();
            process.onExit().join();
            System.out.printf(
                    "Waited %.0f s for the build in the background%n", (System.nanoTime() - beganNanos) / 1e9);
        });
    }
}
