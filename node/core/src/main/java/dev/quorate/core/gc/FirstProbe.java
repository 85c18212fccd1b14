package dev.quorate.core.gc;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Asks the holders and the linked clusters what they have of each key. A batch that misses an answer waits for the next run. Confined to the event loop. */
final class FirstProbe implements BatchWindow.BatchStep<KeyBatch> {
    private final CollectionContext context;
    private final InvolvedClusters clusters;
    private final Outsiders outsiders;
    private final RunProgress progress;
    private final SortedSet<Span> spans = new TreeSet<>();
    private List<ProbedBatch> agreed = new ArrayList<>();
    private boolean hasLinkedBatches;
    private boolean hasLocalBatches;
    private boolean blocked;

    FirstProbe(CollectionContext context, InvolvedClusters clusters, Outsiders outsiders, RunProgress progress) {
        this.context = context;
        this.clusters = clusters;
        this.outsiders = outsiders;
        this.progress = progress;
    }

    /** @param then receives the batches with keys to which nobody has objected */
    void run(List<KeyBatch> chunk, Consumer<List<ProbedBatch>> then) {
        clusters.forgetFailures();
        BatchWindow.run(context, this, chunk, unanswered -> {
            for (KeyBatch batch : unanswered) {
                progress.interrupt();
                progress.postpone(batch.size(), batch.oldestSeconds());
            }
            blocked = clusters.linkHasFailed() || unanswered.size() == chunk.size();
            List<ProbedBatch> batches = agreed;
            agreed = new ArrayList<>();
            then.accept(batches);
        });
    }

    /** Whether a further chunk would be in vain: a link has failed, or no batch of the latest chunk had all its holders. */
    boolean isBlocked() {
        return blocked;
    }

    /** Those of the batches that wait for their second probe. */
    SortedSet<Span> spans() {
        return spans;
    }

    /** Whether one of those batches needs the linked clusters. */
    boolean hasLinkedBatches() {
        return hasLinkedBatches;
    }

    /** Whether one of them does not. */
    boolean hasLocalBatches() {
        return hasLocalBatches;
    }

    @Override
    public int keysOf(KeyBatch batch) {
        return batch.size();
    }

    @Override
    public boolean mayBeAnswered(KeyBatch batch) {
        return clusters.mayAnswer(batch, outsiders);
    }

    @Override
    public void take(KeyBatch gathered, Consumer<Boolean> then) {
        KeyBatch batch = gathered.sorted();
        clusters.probe(batch, outsiders, cluster -> List.of(), answers -> {
            if (answers == null || !clusters.areAll(answers)) {
                then.accept(false);
                return;
            }
            ProbedBatch probed = new ProbedBatch(batch, answers);
            int keys = probed.positions().cardinality();
            progress.postpone(batch.size() - keys, batch.oldestSeconds());
            if (keys > 0) {
                agreed.add(probed);
                spans.add(batch.span());
                hasLinkedBatches |= clusters.needsLinks(batch);
                hasLocalBatches |= !clusters.needsLinks(batch);
            }
            then.accept(true);
        });
    }
}
