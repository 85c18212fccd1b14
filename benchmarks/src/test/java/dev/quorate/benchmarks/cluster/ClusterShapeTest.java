package dev.quorate.benchmarks.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ClusterShapeTest {
    private static final ClusterShape USUAL = new ClusterShape(5, true, 2);

    @Test
    void aBuildWithTheSameLatestLevelSharesTheWholeShape() {
        assertThat(USUAL.sharedWith(5, 2).text()).isEqualTo("level 5, TLS and a token, 2 event loops");
    }

    @Test
    void onlyABuildThatCannotRequireTlsIsMetAtTheFirstLevel() {
        assertThat(USUAL.sharedWith(3, 2)).isEqualTo(new ClusterShape(1, false, 2));
        assertThat(USUAL.sharedWith(4, 2)).isEqualTo(USUAL);
        assertThat(USUAL.sharedWith(6, 2)).isEqualTo(USUAL);
    }

    @Test
    void aBuildWithOneLoopIsComparedWithOneLoop() {
        assertThat(USUAL.sharedWith(1, 1).text()).isEqualTo("level 1, plaintext, 1 event loop");
    }

    @Test
    void aSavedShapeIsReadAgain() {
        assertThat(ClusterShape.of(USUAL.json())).isEqualTo(USUAL);
    }
}
