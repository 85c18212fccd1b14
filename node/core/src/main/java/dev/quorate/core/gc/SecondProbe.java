package dev.quorate.core.gc;

import dev.quorate.core.peer.PeerReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;

/**
 * Asks the holders and the linked clusters again, and purges the keys for which all repeat their votes. Between the first probe and the rise of the low
 * watermark, an old value may have moved to a member that had voted already (rules.md G2).
 *
 * <p>The first votes stay valid however old they are. So a batch whose holder is away, or has only just returned and lacks the latest ring, is put
 * aside and repeated. Confined to the event loop.
 */
final class SecondProbe implements BatchWindow.BatchStep<ProbedBatch> {
    private final CollectionContext context;
    private final InvolvedClusters clusters;
    private final Outsiders outsiders;
    private final WatermarkWait watermarks;
    private final LocalKeys localKeys;
    private final RunProgress progress;
    // Less than two chunks, since no further chunk is taken once it has the keys of one.
    private final List<ProbedBatch> deferred = new ArrayList<>();
    private long retriesLeft;

    /** @param outsiders those that have confirmed their first votes */
    SecondProbe(
            CollectionContext context,
            InvolvedClusters clusters,
            Outsiders outsiders,
            WatermarkWait watermarks,
            LocalKeys localKeys,
            RunProgress progress) {
        this.context = context;
        this.clusters = clusters;
        this.outsiders = outsiders;
        this.watermarks = watermarks;
        this.localKeys = localKeys;
        this.progress = progress;
    }

    /** @param maxWait for absent holders and links, over all chunks */
    void run(ProbedChunks chunks, Duration maxWait, Runnable done) {
        retriesLeft = maxWait.dividedBy(context.config().floorTick());
        next(chunks, done);
    }

    private void next(ProbedChunks chunks, Runnable done) {
        Runnable goOn = () -> next(chunks, done);
        if (!chunks.isEmpty() && deferred.stream().mapToInt(this::keysOf).sum() < context.chunkKeys()) {
            chunks.take(chunk -> probe(chunk, goOn));
        } else if (deferred.isEmpty()) {
            done.run();
        } else if (retriesLeft > 0) {
            retriesLeft--;
            context.counters().repeated().increment();
            context.node().timers().after(context.config().floorTick(), () -> probe(takeDeferred(), goOn));
        } else {
            progress.interrupt();
            takeDeferred().forEach(this::postpone);
            goOn.run();
        }
    }

    private List<ProbedBatch> takeDeferred() {
        List<ProbedBatch> batches = List.copyOf(deferred);
        deferred.clear();
        return batches;
    }

    private void probe(List<ProbedBatch> batches, Runnable then) {
        clusters.forgetFailures();
        List<ProbedBatch> possible = new ArrayList<>();
        for (ProbedBatch first : batches) {
            if (watermarks.includesLinks() || !clusters.needsLinks(first.batch())) {
                possible.add(first);
            } else {
                postpone(first);
            }
        }
        BatchWindow.run(context, this, possible, unanswered -> {
            deferred.addAll(unanswered);
            then.run();
        });
    }

    @Override
    public int keysOf(ProbedBatch first) {
        return first.batch().size();
    }

    @Override
    public boolean mayBeAnswered(ProbedBatch first) {
        return clusters.mayAnswer(first.batch(), outsiders);
    }

    /** An outsider that has not confirmed is a holder now, and gets the moment of its first vote with the keys (rules.md G18). */
    @Override
    public void take(ProbedBatch first, Consumer<Boolean> then) {
        clusters.probe(first.batch(), outsiders, first::moments, answers -> {
            if (answers == null || !watermarks.arePassedIn(answers)) {
                then.accept(false);
            } else {
                purge(first, confirmed(first, answers), () -> then.accept(true));
            }
        });
    }

    /** The positions of the keys that may be removed after these second answers. */
    private BitSet confirmed(ProbedBatch first, List<PeerReply.Vouched> answers) {
        // This ring has the low watermark, so it shows each bucket that a link could carry before that rose (rules.md
        // G17).
        boolean mayHaveLeft = !first.batch().concernsLinks()
                && !localKeys.areStillLocal(context.node().ring().state().buckets());
        if (mayHaveLeft || !clusters.areAll(answers)) {
            progress.interrupt();
            return new BitSet();
        }
        clusters.clearObstacles(answers.size());
        return first.confirmedBy(answers);
    }

    private void purge(ProbedBatch first, BitSet confirmed, Runnable then) {
        progress.postpone(
                first.positions().cardinality() - confirmed.cardinality(),
                first.batch().oldestSeconds());
        if (confirmed.isEmpty()) {
            then.run();
        } else {
            progress.collected(confirmed.cardinality());
            clusters.purge(first.batch(), confirmed, outsiders, then);
        }
    }

    private void postpone(ProbedBatch first) {
        progress.postpone(first.positions().cardinality(), first.batch().oldestSeconds());
    }
}
