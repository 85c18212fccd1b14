package dev.quorate.server.app;

import static dev.quorate.server.app.LocalNodes.awaitNodes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Timestamp;
import com.google.protobuf.util.Durations;
import dev.quorate.proto.admin.v1.AutoscaleServiceGrpc;
import dev.quorate.proto.admin.v1.AutoscaleSettings;
import dev.quorate.proto.admin.v1.ClusterServiceGrpc;
import dev.quorate.proto.admin.v1.CommitPlanRequest;
import dev.quorate.proto.admin.v1.GetAutoscaleRequest;
import dev.quorate.proto.admin.v1.GetAutoscaleResponse;
import dev.quorate.proto.admin.v1.GetClusterRequest;
import dev.quorate.proto.admin.v1.GetPlanRequest;
import dev.quorate.proto.admin.v1.GetPlanResponse;
import dev.quorate.proto.admin.v1.MemberStatus;
import dev.quorate.proto.admin.v1.StagedChange;
import dev.quorate.proto.admin.v1.UpdateAutoscaleRequest;
import dev.quorate.proto.admin.v1.UpgradeClusterRequest;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AutoscaleServiceTest {
    @TempDir
    private Path folder;

    private LocalNodes nodes;

    @AfterEach
    void stop() throws Exception {
        nodes.close();
        assertThat(nodes.fatal).isEmpty();
    }

    private void start(int count) throws Exception {
        nodes = LocalNodes.start(folder, count, "joinToken: a-token-of-this-test\n");
    }

    @Test
    @Tag("full")
    void settingsAreCheckedAndSurviveARestart() throws Exception {
        start(1);
        cluster().upgradeCluster(UpgradeClusterRequest.getDefaultInstance());

        assertThat(decision().getSettings().getReplaceAfter()).isEqualTo(Durations.ZERO);
        // The updates that follow lack this field, as those of earlier releases do.
        update(AutoscaleSettings.newBuilder().setReplaceAfter(Durations.fromMinutes(30)));
        Timestamp inAnHour = Timestamp.newBuilder()
                .setSeconds(Instant.now().getEpochSecond() + 3600)
                .build();
        update(AutoscaleSettings.newBuilder().setLeast(1).setMost(5).setCapacity(900));
        update(AutoscaleSettings.newBuilder().setAtLeast(reservation(4, inAnHour)));
        Map.of(
                        AutoscaleSettings.newBuilder().setLeast(6), "max-nodes must be from min-nodes, which is 6",
                        AutoscaleSettings.newBuilder().setLeast(-1), "min-nodes must be 1 to 10000",
                        AutoscaleSettings.newBuilder().setTarget(60), "target must be 0.1 to 0.9, not 60.0",
                        AutoscaleSettings.newBuilder().setTarget(Double.NaN), "target must be",
                        AutoscaleSettings.newBuilder().setReplaceAfter(Durations.fromDays(8)), "replace-after",
                        AutoscaleSettings.newBuilder().setMost(3), "at-least is 4, which is more than max-nodes, 3",
                        AutoscaleSettings.newBuilder().setAtLeast(reservation(2, Timestamp.getDefaultInstance())),
                                "must end in the future",
                        AutoscaleSettings.newBuilder().setJoinAfter(com.google.protobuf.Duration.getDefaultInstance()),
                                "join-after must be")
                .forEach((settings, cause) -> assertThatThrownBy(() -> update(settings))
                        .hasMessageContainingAll("No setting was changed", cause));

        nodes.stop(1);
        nodes.startNode(1);

        GetAutoscaleResponse decision = decision();
        assertThat(decision.getSettings().getCapacity()).isEqualTo(900);
        assertThat(decision.getSettings().getAtLeast()).isEqualTo(reservation(4, inAnHour));
        assertThat(decision.getNeeded()).isEqualTo(4);
        assertThat(decision.getSettings().getReplaceAfter()).isEqualTo(Durations.fromMinutes(30));

        update(AutoscaleSettings.newBuilder().setReplaceAfter(Durations.ZERO));
        assertThat(decision().getSettings().getReplaceAfter()).isEqualTo(Durations.ZERO);
    }

    @Test
    @Tag("full")
    void aPlanLeavesOutAJoiningNodeThatIsDownAndAChangeOfTheRequestGivesItUp() throws Exception {
        start(1);
        nodes.startJoining(2, "a-token-of-this-test");
        assertThat(cluster().getPlan(GetPlanRequest.getDefaultInstance()).getChangesList())
                .hasSize(1);
        nodes.stop(2);
        awaitNodes().untilAsserted(() -> {
            GetPlanResponse plan = cluster().getPlan(GetPlanRequest.getDefaultInstance());
            assertThat(plan.getPlanId()).isEmpty();
            assertThat(plan.getWarningsList()).singleElement().asString().contains("are down", "n2");
        });

        StagedChange leave = StagedChange.newBuilder()
                .setNode("n2")
                .setLeave(StagedChange.Leave.getDefaultInstance())
                .build();
        assertThatThrownBy(() -> cluster()
                        .getPlan(GetPlanRequest.newBuilder()
                                .addChanges(leave)
                                .addChanges(leave)
                                .build()))
                .hasMessageContaining("n2 is named twice");
        String planId = cluster()
                .getPlan(GetPlanRequest.newBuilder().addChanges(leave).build())
                .getPlanId();
        cluster()
                .commitPlan(CommitPlanRequest.newBuilder()
                        .setPlanId(planId)
                        .addChanges(leave)
                        .build());
        assertThat(cluster()
                        .getCluster(GetClusterRequest.getDefaultInstance())
                        .getMembers(1)
                        .getStatus())
                .isEqualTo(MemberStatus.MEMBER_STATUS_LEFT);
    }

    @Test
    @Tag("full")
    void aCommitThatHasToKeepTheSpreadCostsNoRack() throws Exception {
        start(2);
        nodes.awaitReady();
        relabel("n1", "a", true);
        relabel("n2", "b", true);

        assertThatThrownBy(() -> relabel("n2", "a", true)).hasMessageContaining("would be in fewer racks");
        relabel("n2", "a", false);
    }

    private void relabel(String node, String rack, boolean keepSpread) {
        StagedChange change = StagedChange.newBuilder()
                .setNode(node)
                .setRelabel(StagedChange.Relabel.newBuilder().setRack(rack))
                .build();
        GetPlanResponse plan = cluster()
                .getPlan(GetPlanRequest.newBuilder()
                        .addChanges(change)
                        .setKeepSpread(keepSpread)
                        .build());
        cluster()
                .commitPlan(CommitPlanRequest.newBuilder()
                        .setPlanId(plan.getPlanId())
                        .addChanges(change)
                        .setKeepSpread(keepSpread)
                        .build());
    }

    private static AutoscaleSettings.Reservation reservation(int count, Timestamp end) {
        return AutoscaleSettings.Reservation.newBuilder()
                .setNodes(count)
                .setEndTime(end)
                .build();
    }

    private ClusterServiceGrpc.ClusterServiceBlockingStub cluster() {
        return ClusterServiceGrpc.newBlockingStub(nodes.admin(1));
    }

    private GetAutoscaleResponse decision() {
        return AutoscaleServiceGrpc.newBlockingStub(nodes.admin(1))
                .getAutoscale(GetAutoscaleRequest.getDefaultInstance());
    }

    private void update(AutoscaleSettings.Builder settings) {
        AutoscaleServiceGrpc.newBlockingStub(nodes.admin(1))
                .updateAutoscale(UpdateAutoscaleRequest.newBuilder()
                        .setSettings(settings)
                        .build());
    }
}
