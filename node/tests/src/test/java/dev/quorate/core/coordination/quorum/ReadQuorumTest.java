package dev.quorate.core.coordination.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.coordination.quorum.ReadQuorum.ReadDecision;
import dev.quorate.core.model.NodeId;
import org.junit.jupiter.api.Test;

class ReadQuorumTest {
    @Test
    void isMetByTheAnswerThatCompletesItAndNeverAgain() {
        ReadQuorum quorum = asked(new ReadQuorum(3, 2, 0), 3);
        assertThat(quorum.answered(0, new NodeId(1), null, true)).isEqualTo(ReadDecision.WAIT);
        assertThat(quorum.answered(1, new NodeId(2), null, true)).isEqualTo(ReadDecision.MET);
        assertThat(quorum.answered(2, new NodeId(3), null, true)).isEqualTo(ReadDecision.WAIT);
        assertThat(quorum.answers()).hasSize(3);
    }

    @Test
    void asksAnotherWhenAFailureLeavesTooFewAsked() {
        ReadQuorum quorum = asked(new ReadQuorum(3, 2, 0), 2);
        assertThat(quorum.failed(true)).isEqualTo(ReadDecision.ASK_ANOTHER);
        asked(quorum, 1);
        assertThat(quorum.failed(true)).isEqualTo(ReadDecision.OUT_OF_REACH);
        assertThat(quorum.failed(true)).isEqualTo(ReadDecision.WAIT);
    }

    @Test
    void aHedgeReplacesAFailure() {
        ReadQuorum quorum = asked(new ReadQuorum(3, 2, 0), 3);
        assertThat(quorum.failed(true)).isEqualTo(ReadDecision.WAIT);
    }

    @Test
    void anOwnerAndItsFallbackCountOnce() {
        ReadQuorum quorum = new ReadQuorum(3, 2, 0);
        quorum.candidate();
        asked(quorum, 4);
        assertThat(quorum.answered(0, new NodeId(8), null, false)).isEqualTo(ReadDecision.WAIT);
        assertThat(quorum.answered(0, new NodeId(1), null, true)).isEqualTo(ReadDecision.WAIT);
        assertThat(quorum.answered(1, new NodeId(2), null, true)).isEqualTo(ReadDecision.MET);
        assertThat(quorum.primaries()).isEqualTo(2);
    }

    @Test
    void isOutOfReachWhenTooFewOwnersAreLeft() {
        ReadQuorum quorum = new ReadQuorum(2, 2, 2);
        quorum.candidate();
        asked(quorum, 2);
        assertThat(quorum.failed(true)).isEqualTo(ReadDecision.OUT_OF_REACH);
    }

    private static ReadQuorum asked(ReadQuorum quorum, int times) {
        for (int i = 0; i < times; i++) {
            quorum.asked();
        }
        return quorum;
    }
}
