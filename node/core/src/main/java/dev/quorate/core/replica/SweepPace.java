package dev.quorate.core.replica;

import dev.quorate.core.runtime.BackgroundActivity;
import dev.quorate.core.runtime.BackgroundThrottle;
import dev.quorate.core.runtime.RateRange;
import dev.quorate.core.storage.Storage;

/** The size and the price of a page, for the passes that share the rate of {@link BackgroundActivity#SWEEP}. */
public final class SweepPace {
    public static final Storage.ScanBudget PAGE = new Storage.ScanBudget(512, 256 << 10);

    /** A busy node keeps this share of the rates. If it stopped, its disk would fill. */
    private static final double MINIMUM_SHARE = 0.25;

    private SweepPace() {}

    public static RateRange upTo(long perSecond) {
        return new RateRange(MINIMUM_SHARE * (double) perSecond, (double) perSecond);
    }

    /** Runs the next step once this page is paid for. */
    public static void after(Storage.Page page, BackgroundThrottle throttle, Runnable next) {
        long bytes = page.entries().stream()
                .mapToLong(entry -> entry.value().length())
                .sum();
        throttle.after(BackgroundActivity.SWEEP, page.entries().size(), bytes, next);
    }
}
