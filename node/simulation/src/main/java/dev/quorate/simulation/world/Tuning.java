package dev.quorate.simulation.world;

import dev.quorate.core.link.LinkConfig;
import dev.quorate.core.node.LifecycleConfig;
import dev.quorate.core.transfer.TransferConfig;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The pace of a cluster's background work, where a plan depends on it.
 *
 * @param floorInterval a cluster that collects changes its ring this often, even while nothing is deleted
 * @param antiEntropyInterval null leaves it to the seed, which may also switch anti-entropy off
 * @param maxChangeLogBytes of each node in a cluster that collects; 0 for the default
 * @param transfer null leaves the limits and times of moves to the seed
 * @param replaceAfter the setting of the first ring
 */
public record Tuning(
        LinkConfig links,
        Duration floorInterval,
        @Nullable Duration antiEntropyInterval,
        long maxChangeLogBytes,
        @Nullable TransferConfig transfer,
        Duration replaceAfter) {
    public static final Tuning DEFAULTS =
            new Tuning(LinkConfig.DEFAULTS, LifecycleConfig.DEFAULTS.floorInterval(), null);

    public Tuning(LinkConfig links, Duration floorInterval, @Nullable Duration antiEntropyInterval) {
        this(links, floorInterval, antiEntropyInterval, 0, null, Duration.ZERO);
    }

    public Tuning withTransfer(TransferConfig config) {
        return new Tuning(links, floorInterval, antiEntropyInterval, maxChangeLogBytes, config, replaceAfter);
    }

    public Tuning replacingAfter(Duration time) {
        return new Tuning(links, floorInterval, antiEntropyInterval, maxChangeLogBytes, transfer, time);
    }
}
