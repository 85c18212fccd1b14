package dev.quorate.core.lifecycle;

import dev.quorate.core.runtime.BackgroundActivity;
import dev.quorate.core.runtime.BackgroundThrottle;
import dev.quorate.core.storage.Storage;

/** The size and the price of a page, for the passes that share the rate of {@link BackgroundActivity#SWEEP}. */
final class SweepPace {
    static final Storage.ScanBudget PAGE = new Storage.ScanBudget(512, 256 << 10);

    private SweepPace() {}

    /** Runs the next step once this page is paid for. */
    static void after(Storage.Page page, BackgroundThrottle throttle, Runnable next) {
        long bytes = page.entries().stream()
                .mapToLong(entry -> entry.value().length())
                .sum();
        throttle.after(BackgroundActivity.SWEEP, page.entries().size(), bytes, next);
    }
}
