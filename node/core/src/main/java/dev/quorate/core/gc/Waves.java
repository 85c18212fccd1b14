package dev.quorate.core.gc;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.runtime.Clock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Takes one step for each of some batches, a few batches at a time. One by one, the round trips to a distant member would limit the rate of collection.
 * The answers for spans end with this object, so none from before the rise of the floor can count as a second answer. Confined to the event loop.
 */
final class Waves<B> {
    private static final int MAX_BATCHES_AT_ONCE = 16;

    /** One of the two questions. */
    interface BatchStep<B> {
        int keysOf(B batch);

        SpanPoll.Question spanOf(B batch);

        /**
         * @param empty the answers of the members that hold nothing in the batch's span
         * @param then receives whether all have answered
         */
        void take(B batch, Map<NodeId, PeerReply> empty, Consumer<Boolean> then);
    }

    /** Receives the end. The first wave with an unanswered batch is the last. */
    interface WavesEnd<B> {
        void ended(List<B> unanswered, List<B> unasked);
    }

    private final Clock clock;
    private final CollectionPace pace;
    private final CollectionRun.ClusterCalls calls;
    private final BatchStep<B> step;
    private final ArrayDeque<B> upcoming = new ArrayDeque<>();
    // The answers for the spans of the first upcoming batches.
    private final ArrayDeque<Map<NodeId, PeerReply>> emptyAhead = new ArrayDeque<>();
    private final List<B> unanswered = new ArrayList<>();
    private int underWay;

    Waves(Clock clock, CollectionPace pace, CollectionRun.ClusterCalls calls, BatchStep<B> step) {
        this.clock = clock;
        this.pace = pace;
        this.calls = calls;
        this.step = step;
    }

    /** Call it once. */
    void run(List<B> batches, WavesEnd<B> end) {
        upcoming.addAll(batches);
        next(end);
    }

    private void next(WavesEnd<B> end) {
        if (upcoming.isEmpty() || !unanswered.isEmpty()) {
            end.ended(unanswered, List.copyOf(upcoming));
        } else if (emptyAhead.isEmpty()) {
            List<SpanPoll.Question> questions = upcoming.stream()
                    .limit(PeerRequest.VouchForSpans.MAX_SPANS)
                    .map(step::spanOf)
                    .toList();
            calls.askForSpans(questions, answers -> {
                emptyAhead.addAll(answers);
                next(end);
            });
        } else {
            send(nextWave(), end);
        }
    }

    private List<B> nextWave() {
        List<B> wave = new ArrayList<>();
        int keys = 0;
        while (keys < pace.keysAtOnce() && wave.size() < Math.min(MAX_BATCHES_AT_ONCE, emptyAhead.size())) {
            keys += step.keysOf(upcoming.element());
            wave.add(upcoming.remove());
        }
        return wave;
    }

    private void send(List<B> wave, WavesEnd<B> end) {
        long beganNanos = clock.nanos();
        underWay = wave.size();
        for (B batch : wave) {
            step.take(batch, emptyAhead.remove(), answered -> {
                if (!answered) {
                    unanswered.add(batch);
                }
                if (--underWay == 0) {
                    pace.after(wave.stream().mapToInt(step::keysOf).sum(), beganNanos, () -> next(end));
                }
            });
        }
    }
}
