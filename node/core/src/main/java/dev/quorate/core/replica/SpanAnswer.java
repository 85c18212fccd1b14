package dev.quorate.core.replica;

import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.storage.SpanSummary;
import java.util.ArrayList;
import java.util.List;

/**
 * Collects the summaries of one answer. Each covers all from the start of the request, so answers that end at different keys can be compared. Those
 * within a complete fold are left out, so that a million keys take a few hundred (queries.md Q11).
 */
final class SpanAnswer {
    /** With the longest sort keys, they have 256 KiB. */
    private static final int MAX_SUMMARIES = 512;

    private final PeerRequest.QuerySpans request;
    private final List<PeerReply.RangeSummary> summaries = new ArrayList<>();
    private int folds;
    private long digest;
    private long count;

    SpanAnswer(PeerRequest.QuerySpans request) {
        this.request = request;
    }

    /** The span must begin where the one before has ended. */
    void add(SpanSummary span) {
        digest ^= span.digest();
        count += span.count();
        if (request.folds() && span.endsFold()) {
            summaries.subList(folds++, summaries.size()).clear();
        }
        summaries.add(
                new PeerReply.RangeSummary(request.reverse() ? span.lowestKey() : span.highestKey(), digest, count));
    }

    /** The end has a summary like any key, since an owner that lacks the last keys reaches it too. */
    void addEndOfRange() {
        summaries.add(new PeerReply.RangeSummary(null, digest, count));
    }

    boolean isFull() {
        return summaries.size() >= MAX_SUMMARIES;
    }

    PeerReply reply(boolean blocked) {
        return new PeerReply.GroupSummarized(summaries, folds, blocked);
    }
}
