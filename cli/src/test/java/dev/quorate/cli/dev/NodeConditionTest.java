package dev.quorate.cli.dev;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.cli.local.ClusterFile;
import dev.quorate.proto.admin.v1.GetNodeStatusResponse;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class NodeConditionTest {
    private static final ClusterFile.Node NODE = new ClusterFile.Node(1, 7400, 7401, 7402, "256m", null);

    private static GetNodeStatusResponse recovering(GetNodeStatusResponse.Recovery.Builder recovery) {
        return GetNodeStatusResponse.newBuilder()
                .setState("RECOVERING")
                .setRecovery(recovery.setRecoveringSlots(12).setOwnedSlots(64))
                .build();
    }

    @Test
    void recoveryIsShownWithItsProgress() {
        GetNodeStatusResponse status = recovering(
                GetNodeStatusResponse.Recovery.newBuilder().setKeysLeft(900).setMillisLeft(5400));
        assertThat(NodeCondition.recovering(status)).isTrue();
        assertThat(NodeCondition.progress(status)).contains("12 of its 64 slots", "900 keys", "about 5 s");
    }

    @Test
    void recoveryThatWaitsNamesTheNodesItWaitsFor() {
        GetNodeStatusResponse status = recovering(GetNodeStatusResponse.Recovery.newBuilder()
                .setKeysLeft(-1)
                .setMillisLeft(-1)
                .addWaitsFor("n1")
                .addWaitsFor("n3"));
        assertThat(NodeCondition.progress(status))
                .contains("12 of its 64 slots", "needs n1, n3")
                .doesNotContain("keys", "-1", "about");
    }

    @Test
    void nodeWhoseAdministrationDoesNotAnswerIsNotServing() {
        NodeCondition condition = NodeCondition.serving(NODE, Optional.empty());
        assertThat(condition.state()).isEqualTo(NodeCondition.State.UNKNOWN);
        assertThat(condition.sound()).isFalse();
        assertThat(condition.notes()).last().asString().contains("does not answer", "127.0.0.1:7402");
    }

    @Test
    void nodeThatRecoversIsNotSound() {
        assertThat(new NodeCondition(NODE, NodeCondition.State.SERVING, List.of(), Optional.empty()).sound())
                .isTrue();
        assertThat(new NodeCondition(NODE, NodeCondition.State.RECOVERING, List.of(), Optional.empty()).sound())
                .isFalse();
    }

    @Test
    void aFullDiskIsShownWithTheNodeAndItsOwnWords() {
        String problem = "puts are refused: 0 bytes free. Next: delete keys";
        NodeCondition condition = NodeCondition.serving(
                NODE,
                Optional.of(GetNodeStatusResponse.newBuilder()
                        .setStorageProblem(problem)
                        .build()));
        assertThat(condition.notes()).contains("n1: " + problem);
        assertThat(condition.sound()).isFalse();
    }
}
