package dev.quorate.core.coordination.quorum;

import dev.quorate.core.model.Check;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.version.VersionedObject;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The answers to one read, by position in the key's row: an owner and its fallback count as one. Confined to the
 * coordinator's event loop.
 */
public final class ReadQuorum {
    /** The answer of one node; the object is null if the node has no record. */
    public record Answer(
            NodeId replica, int position, @Nullable VersionedObject object) {}

    public enum ReadDecision {
        WAIT,
        /** Exactly once: enough have answered. */
        MET,
        /** A node failed, and another one can be asked instead. */
        ASK_ANOTHER,
        /** Exactly once: so many nodes failed that the quorum cannot be reached. */
        OUT_OF_REACH
    }

    private final int required;
    private final int ownersRequired;
    private final List<Answer> answers;
    private int candidates;
    private int owners;
    private int asked;
    private int failures;
    // One bit for each position.
    private int answered;
    private int answeredByOwner;
    private boolean settled;

    /** @param owners that can be asked */
    public ReadQuorum(int owners, int required, int ownersRequired) {
        this.owners = owners;
        this.candidates = owners;
        this.required = required;
        this.ownersRequired = ownersRequired;
        this.answers = new ArrayList<>(owners);
    }

    /** Adds a fallback that can be asked. */
    public void candidate() {
        candidates++;
    }

    public void asked() {
        asked++;
    }

    /** @param asOwner false for a fallback */
    public ReadDecision answered(int position, NodeId replica, @Nullable VersionedObject object, boolean asOwner) {
        answers.add(new Answer(replica, position, object));
        Check.state(position >= 0, "an answer for no position of the row");
        answered |= 1 << position;
        if (asOwner) {
            answeredByOwner |= 1 << position;
        }
        return decide();
    }

    public ReadDecision failed(boolean owner) {
        failures++;
        Check.state(failures <= candidates, "more replicas failed than a read can ask");
        if (owner) {
            owners--;
        }
        return decide();
    }

    public boolean isAnswered(int position) {
        return (answered & 1 << position) != 0;
    }

    public List<Answer> answers() {
        return answers;
    }

    public int primaries() {
        return Integer.bitCount(answeredByOwner);
    }

    private ReadDecision decide() {
        if (settled) {
            return ReadDecision.WAIT;
        }
        int positions = Integer.bitCount(answered);
        if (positions >= required && primaries() >= ownersRequired) {
            settled = true;
            return ReadDecision.MET;
        }
        if (candidates - failures < required || owners < ownersRequired) {
            settled = true;
            return ReadDecision.OUT_OF_REACH;
        }
        boolean enoughAsked = asked - failures >= required;
        return enoughAsked ? ReadDecision.WAIT : ReadDecision.ASK_ANOTHER;
    }
}
