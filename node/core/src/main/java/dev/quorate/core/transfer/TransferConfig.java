package dev.quorate.core.transfer;

import dev.quorate.core.model.Check;
import java.time.Duration;

/**
 * Settings of transfers.
 *
 * @param outgoing slots that this node copies to others at a time; a few more may wait for the ring
 * @param incoming slots that it receives at a time
 * @param forwardTimeout for the receiver to store a change; after that the transfer begins again, and clients no longer
 *     wait for it. A busy line prolongs it
 * @param callTimeout of other messages to the receiver
 * @param retry between two attempts at a failed step
 * @param giveUpAfter time without an answer of the receiver, just before it becomes the owner, after which the transfer
 *     begins again
 * @param purgeDelay for which the data of a transferred slot stays here after all living nodes know the new owner
 * @param purgePage records that are deleted at a time
 * @param purgePause between two pages
 * @param keysPerSecond compared, over all transfers from this node
 * @param bytesPerSecond of records sent by them
 */
public record TransferConfig(
        int outgoing,
        int incoming,
        Duration forwardTimeout,
        Duration callTimeout,
        Duration retry,
        Duration giveUpAfter,
        Duration purgeDelay,
        int purgePage,
        Duration purgePause,
        int keysPerSecond,
        long bytesPerSecond) {
    public static final TransferConfig DEFAULTS = new TransferConfig(
            2,
            2,
            Duration.ofMillis(200),
            Duration.ofSeconds(2),
            Duration.ofSeconds(1),
            Duration.ofSeconds(5),
            Duration.ofSeconds(30),
            256,
            Duration.ofMillis(5),
            100_000,
            50L << 20);

    public TransferConfig {
        Check.argument(outgoing > 0 && incoming > 0, "outgoing %s or incoming %s is not positive", outgoing, incoming);
        Check.argument(purgePage > 0, "purgePage %s is not positive", purgePage);
        Check.argument(
                keysPerSecond > 0 && bytesPerSecond > 0,
                "keysPerSecond %s or bytesPerSecond %s is not positive",
                keysPerSecond,
                bytesPerSecond);
    }
}
