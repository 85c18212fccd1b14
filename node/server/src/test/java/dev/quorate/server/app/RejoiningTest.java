package dev.quorate.server.app;

import static dev.quorate.server.app.LocalNodes.awaitNodes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.proto.admin.v1.ClusterServiceGrpc;
import dev.quorate.proto.admin.v1.CommitPlanRequest;
import dev.quorate.proto.admin.v1.GetClusterRequest;
import dev.quorate.proto.admin.v1.GetPlanRequest;
import dev.quorate.proto.admin.v1.MemberStatus;
import dev.quorate.proto.admin.v1.StageChangeRequest;
import dev.quorate.proto.admin.v1.StagedChange;
import dev.quorate.proto.admin.v1.UpgradeClusterRequest;
import dev.quorate.server.system.JoinedFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Node n2 was taken out of the ring while it was down, and starts again with its old volume. */
class RejoiningTest {
    private static final String TOKEN = "a-token-of-this-test";

    @TempDir
    private Path folder;

    private LocalNodes nodes;
    private String founderYaml;
    private String yaml;

    @BeforeEach
    void admitAndDrop() throws Exception {
        nodes = LocalNodes.start(folder, 1, "joinToken: " + TOKEN + "\n");
        var cluster = ClusterServiceGrpc.newBlockingStub(nodes.admin(1));
        awaitNodes()
                .ignoreExceptions()
                .until(() -> cluster.upgradeCluster(UpgradeClusterRequest.getDefaultInstance()) != null);
        founderYaml = nodes.yaml(1);
        yaml = nodes.joiningYaml(2, TOKEN);
        nodes.startWith(2, yaml);
        nodes.stop(2);

        cluster.stageChange(StageChangeRequest.newBuilder()
                .setChange(StagedChange.newBuilder().setNode("n2").setLeave(StagedChange.Leave.getDefaultInstance()))
                .build());
        String plan = cluster.getPlan(GetPlanRequest.getDefaultInstance()).getPlanId();
        cluster.commitPlan(CommitPlanRequest.newBuilder().setPlanId(plan).build());
        awaitNodes()
                .until(() -> cluster.getCluster(GetClusterRequest.getDefaultInstance())
                                .getMembers(1)
                                .getStatus()
                        == MemberStatus.MEMBER_STATUS_LEFT);
    }

    @AfterEach
    void stop() throws Exception {
        nodes.close();
    }

    @Test
    @Tag("full")
    void aNodeThatNeverStoredItsAdmissionAsksAsANewOne() throws Exception {
        Path before = Files.move(folder.resolve("n2/data"), folder.resolve("before"));
        Path data = Files.createDirectory(folder.resolve("n2/data"));
        Files.copy(before.resolve(JoinedFile.UUID_NAME), data.resolve(JoinedFile.UUID_NAME));

        assertThat(nodes.startWith(2, yaml).node()).hasToString("n3");
        assertThat(nodes.fatal).isEmpty();
    }

    @Test
    @Tag("full")
    void aNodeThatTheRingHasForgottenJoinsAsANewOne() throws Exception {
        nodes.node(1).withCore(core -> core.whole().topology().forgetLeftNodesAfter(Duration.ofMillis(240)));
        var cluster = ClusterServiceGrpc.newBlockingStub(nodes.admin(1));
        awaitNodes()
                .until(() -> cluster.getCluster(GetClusterRequest.getDefaultInstance())
                                .getMembersCount()
                        == 1);

        assertThat(nodes.startWith(2, yaml).node()).hasToString("n3");
        assertThat(folder.resolve("n2/data/left-n2")).isDirectory();
        assertThat(nodes.fatal).isEmpty();
    }

    @Test
    @Tag("full")
    void aNodeThatReachesNoPeerAtItsStartJoinsAsANewOneWhenAPeerRefusesIt() throws Exception {
        nodes.stop(1);
        assertThat(nodes.startWith(2, yaml).node()).hasToString("n2");
        nodes.startWith(1, founderYaml);

        assertThat(nodes.awaitSuccessor(2).node()).hasToString("n3");
        assertThat(folder.resolve("n2/data/left-n2")).isDirectory();
        assertThat(nodes.fatal).isEmpty();
    }
}
