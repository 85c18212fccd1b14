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
    private static final int MAX_SUMMARIES = 512;
    private static final int MAX_KEY_BYTES = 256 << 10;

    private final PeerRequest.QuerySpans request;
    private final List<PeerReply.RangeSummary> summaries = new ArrayList<>();
    private int folds;
    private int keyBytes;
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
            List<PeerReply.RangeSummary> folded = summaries.subList(folds++, summaries.size());
            keyBytes -= folded.stream().mapToInt(SpanAnswer::keyBytesOf).sum();
            folded.clear();
        }
        PeerReply.RangeSummary summary =
                new PeerReply.RangeSummary(request.reverse() ? span.lowestKey() : span.highestKey(), digest, count);
        summaries.add(summary);
        keyBytes += keyBytesOf(summary);
    }

    private static int keyBytesOf(PeerReply.RangeSummary summary) {
        return summary.lastSortKey() == null ? 0 : summary.lastSortKey().length();
    }

    /** The end has a summary like any key, since an owner that lacks the last keys reaches it too. */
    void addEndOfRange() {
        summaries.add(new PeerReply.RangeSummary(null, digest, count));
    }

    boolean isFull() {
        return summaries.size() >= MAX_SUMMARIES || keyBytes >= MAX_KEY_BYTES;
    }

    PeerReply reply(boolean blocked) {
        return new PeerReply.GroupSummarized(summaries, folds, blocked);
    }
}
