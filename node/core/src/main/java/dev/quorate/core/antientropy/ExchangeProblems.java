package dev.quorate.core.antientropy;

import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.version.VersionedObject;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The records that one side of an exchange did not take. The exchange continues with the others, as far as that is of use. */
final class ExchangeProblems {
    /**
     * Limit for records fetched without being stored while this node's disk is full. Deletions among them are stored;
     * peers offer the rest in their own exchanges.
     */
    private static final long MOST_REFUSED_BYTES = 16 << 20;

    private final ExchangeProgress progress;
    private final Set<String> reasons = new LinkedHashSet<>();
    private boolean peerIsFull;
    private boolean peerTakesNothing;
    private int tooLarge;
    private long refusedBytes;

    ExchangeProblems(ExchangeProgress progress) {
        this.progress = progress;
    }

    void notTaken(String why) {
        progress.refused();
        reasons.add(why);
    }

    void tooLarge() {
        progress.refused();
        tooLarge++;
    }

    void noRoomHere(VersionedObject object) {
        refusedBytes += object.encoded().length();
    }

    boolean fetchesInVain() {
        return refusedBytes > MOST_REFUSED_BYTES;
    }

    boolean peerWouldRefuse(boolean deletion) {
        return peerTakesNothing || peerIsFull && !deletion;
    }

    void refusedThere(boolean deletion, PeerReply.Refusal why) {
        boolean full = why == PeerReply.Refusal.STORAGE_FULL;
        peerIsFull |= full;
        // A peer that refuses even deletions accepts nothing.
        peerTakesNothing |= full ? deletion : concernsAll(why);
        if (why == PeerReply.Refusal.RECORD_TOO_LARGE) {
            tooLarge();
        } else {
            notTaken(full ? "the peer's disk is full" : "the peer refuses records: " + why);
        }
    }

    /**
     * Whether a peer that refuses one record for this reason will refuse the next as well. With a full disk it still
     * accepts deletions.
     */
    private static boolean concernsAll(PeerReply.Refusal refusal) {
        return switch (refusal) {
            case OVERLOADED, EXPIRED, NO_MOVE -> true;
            case STORAGE_FULL, NOT_OWNER, CORRUPT, NOT_READY, MALFORMED, HINTS_FULL, STALE_RING, RECORD_TOO_LARGE ->
                false;
        };
    }

    /** For operators; empty if there were none. */
    String text() {
        List<String> all = new ArrayList<>(reasons);
        if (tooLarge > 0) {
            all.add("too large to merge or to send: " + tooLarge + (tooLarge == 1 ? " key" : " keys")
                    + ". Resolve the siblings");
        }
        return String.join("; ", all);
    }
}
