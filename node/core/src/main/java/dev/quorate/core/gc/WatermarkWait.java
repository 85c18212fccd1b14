package dev.quorate.core.gc;

import dev.quorate.core.peer.PeerReply;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Has the low watermark of each cluster raised above the ring that is current after the first votes, and waits for that. From then on, nodes refuse
 * every copy of a value that was read before those votes (rules.md G6). Confined to the event loop.
 */
final class WatermarkWait {
    /** Polls before it gives up. It usually needs one or two delays of the low watermark, which are 8 or 16 polls. */
    private static final int MAX_POLLS = 40;

    private final CollectionContext context;
    private final InvolvedClusters clusters;
    // By the position of a cluster. Each is 0 until it is read from the voters after all first votes: a copy may have
    // been read under any ring before that (rules.md G8).
    private final long[] ringsToPass;
    private boolean includesLinks;

    WatermarkWait(CollectionContext context, InvolvedClusters clusters) {
        this.context = context;
        this.clusters = clusters;
        this.ringsToPass = new long[clusters.size()];
    }

    /** @param then receives whether the low watermarks have passed */
    void await(boolean linksToo, Consumer<Boolean> then) {
        includesLinks = linksToo;
        poll(1, then);
    }

    /** Whether the latest wait was for the linked clusters too. */
    boolean includesLinks() {
        return includesLinks;
    }

    long ownRingToPass() {
        return ringsToPass[0];
    }

    /** Whether all members that gave these answers enforce the new low watermark. */
    boolean arePassedIn(List<PeerReply.Vouched> answers) {
        return IntStream.range(0, answers.size()).allMatch(i -> answers.get(i).floor() > ringsToPass[i]);
    }

    private void poll(int number, Consumer<Boolean> then) {
        clusters.raiseWatermarks(includesLinks, ringsToPass, answers -> {
            boolean passed = answers != null && note(answers, number == MAX_POLLS);
            Runnable next = passed || number == MAX_POLLS ? () -> then.accept(passed) : () -> poll(number + 1, then);
            // Also after it has passed, so that all members have that ring.
            context.node().timers().after(context.config().floorTick(), next);
        });
    }

    private boolean note(List<PeerReply.FloorWatched> answers, boolean isLast) {
        boolean passed = true;
        for (int i = 0; i < answers.size(); i++) {
            ringsToPass[i] = answers.get(i).above();
            if (answers.get(i).floor() <= ringsToPass[i]) {
                passed = false;
                if (isLast) {
                    clusters.noteObstacle(i);
                }
            }
        }
        return passed;
    }
}
