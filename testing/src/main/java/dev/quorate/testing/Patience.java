package dev.quorate.testing;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/** How long tests wait. A slow machine may delay a test but must not decide it, so one generous limit serves all, and only guards against hangs. */
public final class Patience implements LauncherSessionListener {
    /** For waits on futures, processes and calls. It is also the limit of each {@code await()} that names none. */
    public static final Duration LIMIT = Duration.ofMinutes(3);

    private static final Duration BETWEEN_POLLS = Duration.ofMillis(10);

    @Override
    public void launcherSessionOpened(LauncherSession session) {
        Awaitility.setDefaultTimeout(LIMIT);
        Awaitility.setDefaultPollDelay(Duration.ZERO);
        Awaitility.setDefaultPollInterval(BETWEEN_POLLS);
    }
}
