package dev.quorate.core.gc;

import dev.quorate.core.model.Check;
import java.time.Duration;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Removes the keys that one scan finds from all members of this cluster and of the linked ones (rules.md G1 to G21). The comment of the package follows
 * one key through its phases.
 *
 * <p>After the first votes, no disk holds a value that these records superseded. Copies under way were read earlier, so every node refuses them once
 * the low watermark has passed the ring of that time. The second votes show that none was stored in between. Confined to the event loop.
 */
final class CollectionRun {
    /** What the run waits for. The first three repeat for each chunk. */
    enum RunPhase {
        /** A chunk of eligible keys. */
        SCAN,
        /** The members that own none of a span, unless they have answered for an earlier chunk. */
        POLL_OUTSIDERS,
        /** The first votes of the holders. */
        PROBE,
        /** The rise of the low watermark. */
        AWAIT_WATERMARK,
        /** The second answers of the outsiders. */
        CONFIRM_OUTSIDERS,
        /** The second votes of the holders, and their removals. */
        CONFIRM_AND_PURGE,
        DONE;

        boolean leadsTo(RunPhase next) {
            return switch (this) {
                case SCAN -> next == POLL_OUTSIDERS || next == AWAIT_WATERMARK || next == DONE;
                case POLL_OUTSIDERS -> next == PROBE;
                case PROBE -> next == SCAN || next == AWAIT_WATERMARK || next == DONE;
                case AWAIT_WATERMARK -> next == AWAIT_WATERMARK || next == CONFIRM_OUTSIDERS || next == DONE;
                case CONFIRM_OUTSIDERS -> next == CONFIRM_AND_PURGE;
                case CONFIRM_AND_PURGE -> next == DONE;
                case DONE -> false;
            };
        }
    }

    /** Each method is called once, in this order. */
    interface CollectionListener {
        /** @param blocked whether the run takes no more keys because a member or a link does not answer */
        void scanEnded(boolean blocked);

        /** @param obstacles the clusters that did not answer, or have a link that this one lacks */
        void runEnded(RunProgress progress, SortedSet<Integer> obstacles);
    }

    private final CollectionContext context;
    private final ExpiryScan scan;
    private final CollectionListener listener;
    private final RunProgress progress;
    private final InvolvedClusters clusters;
    private final ProbedChunks chunks;
    private final FirstProbe firstProbe;
    private final WatermarkWait watermarks;
    // Apart, so that an answer from before the rise of the low watermark never counts as a second one (rules.md G20).
    private final Outsiders polled = new Outsiders();
    private final Outsiders confirmed = new Outsiders();
    private RunPhase phase = RunPhase.SCAN;

    private CollectionRun(CollectionContext context, ExpiryScan scan, CollectionListener listener) {
        this.context = context;
        this.scan = scan;
        this.listener = listener;
        this.progress = new RunProgress(context.counters());
        this.clusters = new InvolvedClusters(context);
        this.chunks = new ProbedChunks(context.node(), context.counters(), progress);
        this.firstProbe = new FirstProbe(context, clusters, polled, progress);
        this.watermarks = new WatermarkWait(context, clusters);
    }

    static void start(CollectionContext context, ExpiryScan scan, CollectionListener listener) {
        scan.gather(new CollectionRun(context, scan, listener)::scanned);
    }

    private void scanned(List<KeyBatch> chunk) {
        expect(RunPhase.SCAN);
        if (chunk.isEmpty()) {
            endScan(false);
            return;
        }
        enter(RunPhase.POLL_OUTSIDERS);
        SortedSet<Span> spans = chunk.stream().map(KeyBatch::span).collect(Collectors.toCollection(TreeSet::new));
        boolean isFirst = polled.spans().isEmpty();
        if (isFirst && !scan.hasEnded()) {
            // More chunks follow. With a poll of its own, each would wait for a member that is restarting.
            spans.addAll(scan.ownedSpans());
        }
        spans.removeIf(polled.spans()::contains);
        long beganNanos = context.node().clock().nanos();
        SpanPoll.ofNonOwners(context.members(), spans, List.of(), polled)
                .askUntilAnswered(context.counters(), complete -> {
                    if (isFirst) {
                        // Otherwise a restart of another node would make this one seem to be behind.
                        scan.disregardTimeSince(beganNanos);
                    }
                    probe(chunk);
                });
    }

    private void probe(List<KeyBatch> chunk) {
        enter(RunPhase.PROBE);
        firstProbe.run(chunk, agreed -> chunks.add(agreed, this::probed));
    }

    private void probed() {
        expect(RunPhase.PROBE);
        boolean blocked = firstProbe.isBlocked() || context.absences().hasLongAbsence();
        if (blocked || scan.hasEnded() || !chunks.hasSpace()) {
            endScan(blocked);
        } else {
            enter(RunPhase.SCAN);
            scan.gather(this::scanned);
        }
    }

    private void endScan(boolean blocked) {
        listener.scanEnded(blocked);
        if (chunks.isEmpty()) {
            end();
        } else {
            awaitWatermark(firstProbe.hasLinkedBatches());
        }
    }

    private void awaitWatermark(boolean linksToo) {
        enter(RunPhase.AWAIT_WATERMARK);
        watermarks.await(linksToo, passed -> {
            if (passed) {
                confirmOutsiders();
                return;
            }
            progress.interrupt();
            if (linksToo && firstProbe.hasLocalBatches()) {
                // A linked cluster may be at fault, so the batches that need none get another try alone.
                awaitWatermark(false);
            } else {
                end();
            }
        });
    }

    private void confirmOutsiders() {
        enter(RunPhase.CONFIRM_OUTSIDERS);
        SpanPoll.toConfirm(context.members(), firstProbe.spans(), polled, watermarks.ownRingToPass(), confirmed)
                .askUntilAnswered(context.counters(), this::confirmAndPurge);
    }

    private void confirmAndPurge(boolean allHaveAnswered) {
        enter(RunPhase.CONFIRM_AND_PURGE);
        // An outsider that is still silent is a holder now, and the run has waited for it long enough.
        Duration maxWait = allHaveAnswered ? context.config().maxWaitForMember() : Duration.ZERO;
        new SecondProbe(context, clusters, confirmed, watermarks, scan.localKeys(), progress)
                .run(chunks, maxWait, this::end);
    }

    private void end() {
        enter(RunPhase.DONE);
        chunks.close();
        listener.runEnded(progress, clusters.obstacles());
    }

    private void enter(RunPhase next) {
        Check.state(phase.leadsTo(next), "a collection went from %s to %s", phase, next);
        phase = next;
    }

    private void expect(RunPhase expected) {
        Check.state(phase == expected, "a collection ended its phase %s in %s", expected, phase);
    }
}
