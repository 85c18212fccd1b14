package dev.quorate.benchmarks.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ClusterShapeTest {
    private static final ClusterShape USUAL = new ClusterShape(12, true, 2);

    @Test
    void theTextNamesTheLevelTheSecurityAndTheLoops() {
        assertThat(USUAL.text()).isEqualTo("level 12, TLS and a token, 2 event loops");
        assertThat(new ClusterShape(11, false, 1).text()).isEqualTo("level 11, plaintext, 1 event loop");
    }

    @Test
    void aSavedShapeIsReadAgain() {
        assertThat(ClusterShape.of(USUAL.json())).isEqualTo(USUAL);
    }
}
