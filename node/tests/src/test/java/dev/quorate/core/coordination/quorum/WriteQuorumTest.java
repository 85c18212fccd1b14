package dev.quorate.core.coordination.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.coordination.quorum.WriteQuorum.WriteDecision;
import dev.quorate.core.model.NodeId;
import org.junit.jupiter.api.Test;

class WriteQuorumTest {
    private final WriteQuorum twoOfThree = new WriteQuorum(3, 2, 0);

    @Test
    void isMetByTheAcknowledgementThatCompletesItAndNeverAgain() {
        assertThat(owner(twoOfThree, 0)).isEqualTo(WriteDecision.WAIT);
        assertThat(owner(twoOfThree, 2)).isEqualTo(WriteDecision.MET);
        assertThat(owner(twoOfThree, 1)).isEqualTo(WriteDecision.WAIT);
        assertThat(twoOfThree.acknowledged()).containsExactly(new NodeId(1), new NodeId(3), new NodeId(2));
        assertThat(twoOfThree.primaries()).isEqualTo(3);
    }

    @Test
    void countsAReplicaOnceHoweverOftenItAcknowledges() {
        assertThat(owner(twoOfThree, 0)).isEqualTo(WriteDecision.WAIT);
        assertThat(owner(twoOfThree, 0)).isEqualTo(WriteDecision.WAIT);
    }

    @Test
    void countsAnOwnerAndItsFallbackOnce() {
        assertThat(byFallback(twoOfThree, 0, 8)).isEqualTo(WriteDecision.WAIT);
        assertThat(owner(twoOfThree, 0)).isEqualTo(WriteDecision.WAIT);
        assertThat(twoOfThree.acknowledged()).containsExactly(new NodeId(8), new NodeId(1));
        assertThat(byFallback(twoOfThree, 1, 9)).isEqualTo(WriteDecision.MET);
        assertThat(twoOfThree.primaries()).isEqualTo(1);
    }

    @Test
    void isOutOfReachWhenTheRestCannotMakeUpForTheFailures() {
        assertThat(twoOfThree.lost(1)).isEqualTo(WriteDecision.WAIT);
        assertThat(twoOfThree.lost(2)).isEqualTo(WriteDecision.OUT_OF_REACH);
        assertThat(owner(twoOfThree, 0)).isEqualTo(WriteDecision.WAIT);
    }

    @Test
    void aFallbackReplacesAFailedOwner() {
        assertThat(owner(twoOfThree, 0)).isEqualTo(WriteDecision.WAIT);
        assertThat(twoOfThree.ownerFailed(1)).isEqualTo(WriteDecision.WAIT);
        assertThat(twoOfThree.ownerFailed(2)).isEqualTo(WriteDecision.WAIT);
        assertThat(byFallback(twoOfThree, 2, 9)).isEqualTo(WriteDecision.MET);
    }

    @Test
    void isOutOfReachWhenTooFewOwnersAreLeft() {
        WriteQuorum twoOwners = new WriteQuorum(3, 2, 2);
        assertThat(byFallback(twoOwners, 0, 8)).isEqualTo(WriteDecision.WAIT);
        assertThat(byFallback(twoOwners, 1, 9)).isEqualTo(WriteDecision.WAIT);
        assertThat(twoOwners.ownerFailed(0)).isEqualTo(WriteDecision.WAIT);
        assertThat(twoOwners.ownerFailed(1)).isEqualTo(WriteDecision.OUT_OF_REACH);
    }

    private static WriteDecision owner(WriteQuorum quorum, int position) {
        return quorum.acknowledged(position, new NodeId(position + 1), true);
    }

    private static WriteDecision byFallback(WriteQuorum quorum, int position, int node) {
        return quorum.acknowledged(position, new NodeId(node), false);
    }
}
