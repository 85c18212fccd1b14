package dev.quorate.server.app;

import static dev.quorate.server.app.LocalNodes.awaitNodes;
import static dev.quorate.server.app.LocalNodes.outlast;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Durations;
import dev.quorate.proto.admin.v1.AutoscaleServiceGrpc;
import dev.quorate.proto.admin.v1.AutoscaleSettings;
import dev.quorate.proto.admin.v1.CheckDiskRemovalRequest;
import dev.quorate.proto.admin.v1.CheckDiskRemovalResponse;
import dev.quorate.proto.admin.v1.CheckDiskRemovalResponse.Outcome;
import dev.quorate.proto.admin.v1.ClusterServiceGrpc;
import dev.quorate.proto.admin.v1.GetClusterRequest;
import dev.quorate.proto.admin.v1.GetClusterResponse;
import dev.quorate.proto.admin.v1.Member;
import dev.quorate.proto.admin.v1.MemberStatus;
import dev.quorate.proto.admin.v1.Problem;
import dev.quorate.proto.admin.v1.UpdateAutoscaleRequest;
import dev.quorate.proto.admin.v1.UpgradeClusterRequest;
import dev.quorate.proto.admin.v1.VacateNodeRequest;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.server.system.IdentityException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The cluster gives up the disk of a node, whose machine then returns with that disk. */
@Tag("full")
class ReturningNodesTest {
    private static final String TOKEN = "joinToken: a-token-of-this-test\n";

    @TempDir
    private Path folder;

    private LocalNodes nodes;

    @AfterEach
    void stop() throws Exception {
        nodes.close();
        assertThat(nodes.fatal).isEmpty();
    }

    @Test
    void aVacantMemberServesAgainUnderItsIdAndItsFormerDiskStaysRefused() throws Exception {
        start(3);
        put("before");
        assertThatThrownBy(() -> vacate("n1")).hasMessageContaining("n1 is not DOWN");
        nodes.stop(3);
        awaitNodes().ignoreExceptions().until(() -> vacate("n3"));
        assertThat(member(3).getVacant()).isTrue();
        assertThat(view().getProtectionGapsList())
                .extracting(Problem::getText)
                .anyMatch(text -> text.startsWith("n3 is vacant"));
        put("meanwhile");

        assertThat(refusalOfThird(nodes.yaml(3).replace(TOKEN, ""))).contains("n3 is vacant", "empty storage.dir");
        Path data = folder.resolve("n3/data");
        assertThat(data.resolve("replaced-n3")).doesNotExist();

        assertThat(returnOfThird().node()).hasToString("n3");
        awaitAtAllOwners("before");
        awaitAtAllOwners("meanwhile");
        assertThat(member(3).getVacant()).isFalse();
        assertThat(nodes.metric(3, "quorate_storage_replaced_bytes")).isPositive();

        nodes.stop(3);
        nodes.startNode(3);
        assertThat(data.resolve("replaced-n3.2")).doesNotExist();

        nodes.stop(3);
        Path present = Files.move(data, folder.resolve("present"));
        Files.move(present.resolve("replaced-n3"), data);
        assertThat(refusalOfThird(nodes.yaml(3))).contains("another data directory has taken the place");

        // The founding file alone no longer makes a disk a member.
        Files.move(data, folder.resolve("former"));
        assertThat(returnOfThird().node()).hasToString("n3");
        awaitAtAllOwners("meanwhile");

        assumeTrue(data.toFile().getUsableSpace() < 1L << 40, "no reserve takes all the room of so large a disk");
        nodes.stop(3);
        nodes.startWith(3, nodes.yaml(3).replace("reserve: 0B", "reserve: 1TiB"));
        awaitNodes("a node without room deletes the data that it has set aside")
                .until(() -> nodes.metric(3, "quorate_storage_replaced_bytes") == 0);
        assertThat(data.resolve("replaced-n3")).doesNotExist();
    }

    @Test
    void aReplacedNodeThatRunsWhenItsPeersReturnJoinsWithoutACommand() throws Exception {
        start(4);
        put("before");
        nodes.stop(4);
        AutoscaleSettings.Builder settings = AutoscaleSettings.newBuilder().setReplaceAfter(Durations.fromSeconds(1));
        awaitNodes().ignoreExceptions().until(() -> update(settings));
        awaitNodes().until(() -> member(4).getStatus() == MemberStatus.MEMBER_STATUS_REMOVED && view().getMoves() == 0);
        // A starved node must not be replaced too.
        awaitNodes().ignoreExceptions().until(() -> update(settings.setReplaceAfter(Durations.fromHours(2))));

        for (int number = 1; number <= 3; number++) {
            nodes.stop(number);
        }
        assertThat(nodes.startNode(4).node()).hasToString("n4");
        for (int number = 1; number <= 3; number++) {
            nodes.startNode(number);
        }

        assertThat(nodes.awaitSuccessor(4).node()).hasToString("n5");
        assertThat(folder.resolve("n4/data/replaced-n4")).isDirectory();
        awaitNodes().until(() -> view().getMembersCount() == 5 && member(5).getSlots() > 0);
        awaitAtAllOwners("before");
    }

    @Test
    void aNodeThatCannotAskForAdmissionStillRescuesItsWrites() throws Exception {
        start(3);
        put("before");
        awaitAtAllOwners("before");
        awaitNodes().until(() -> member(3).getRingVersion() == view().getRingVersion());
        nodes.stop(1);
        nodes.stop(2);
        PutRequest.Builder alone = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("alone"));
        alone.getOptionsBuilder().setW(1);
        outlast(() -> nodes.kv(3).put(alone.build()));
        assertThat(ownDiskOf(3, MemberStatus.MEMBER_STATUS_REMOVED)).isEqualTo(Outcome.OUTCOME_BLOCKED);
        assertThat(ownDiskOf(3, MemberStatus.MEMBER_STATUS_LEFT))
                .as("a leave hands them over")
                .isEqualTo(Outcome.OUTCOME_SAFE);
        nodes.stop(3);
        nodes.startNode(1);
        nodes.startNode(2);
        awaitNodes().ignoreExceptions().until(() -> vacate("n3"));

        assertThat(refusalOfThird(nodes.yaml(3).replace(TOKEN, ""))).contains("n3 is vacant", "kvctl rescue");
        nodes.stop(1);
        Files.move(folder.resolve("n3/data/rescued"), folder.resolve("n1/data/rescued"));
        nodes.startNode(1);
        assertThat(view().getRescuedKeys()).isOne();
        assertThat(ownDiskOf(1, MemberStatus.MEMBER_STATUS_LEFT)).isEqualTo(Outcome.OUTCOME_BLOCKED);
    }

    @Test
    void aNodeThatStopsPassesOnItsWritesAndItsDiskMayGoAfterAShortWait() throws Exception {
        start(3);
        AutoscaleSettings.Builder settings = AutoscaleSettings.newBuilder().setReplaceAfter(Durations.fromHours(2));
        awaitNodes().ignoreExceptions().until(() -> update(settings));
        awaitNodes().until(() -> member(3).getRingVersion() == view().getRingVersion());
        assertThat(checkDisk("n3").getReason()).isEqualTo("n3 is not DOWN");
        assertThatThrownBy(() -> checkDisk("three")).hasMessageContaining("INVALID_ARGUMENT");
        PutRequest.Builder alone = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("alone"));
        alone.getOptionsBuilder().setW(1);
        outlast(() -> nodes.kv(3).put(alone.build()));

        nodes.stop(3);
        CheckDiskRemovalResponse waiting = awaitNodes().until(() -> checkDisk("n3"), verdict -> verdict.hasTimeLeft());
        assertThat(waiting.getReason()).isEqualTo("n3 has stopped in good order");
        assertThat(waiting.getTimeLeft().getSeconds()).isBetween(1L, 120L);

        awaitNodes().ignoreExceptions().until(() -> update(settings.setReplaceAfter(Durations.fromSeconds(1))));
        awaitNodes().until(() -> checkDisk("n3").getOutcome() == Outcome.OUTCOME_SAFE);
    }

    private CheckDiskRemovalResponse checkDisk(String node) {
        return cluster()
                .checkDiskRemoval(
                        CheckDiskRemovalRequest.newBuilder().setNode(node).build());
    }

    private Outcome ownDiskOf(int number, MemberStatus status) {
        return ClusterServiceGrpc.newBlockingStub(nodes.admin(number))
                .withWaitForReady()
                .checkDiskRemoval(CheckDiskRemovalRequest.newBuilder()
                        .setOwnStatus(status)
                        .build())
                .getOutcome();
    }

    /** On a starved machine, the start may be complete before a peer has answered. */
    private NodeProcess returnOfThird() throws Exception {
        NodeProcess started = nodes.startNode(3);
        return Files.exists(folder.resolve("n3/data/replaced-n3")) ? started : nodes.awaitSuccessor(3);
    }

    /** The error of the first start during which a peer answers. */
    private String refusalOfThird(String yaml) {
        Callable<String> start = () -> {
            try {
                nodes.startWith(3, yaml);
                nodes.stop(3);
                return "";
            } catch (IdentityException refused) {
                return refused.getMessage();
            }
        };
        return awaitNodes().pollInSameThread().until(start, message -> !message.isEmpty());
    }

    private void start(int count) throws Exception {
        nodes = LocalNodes.start(folder, count, TOKEN);
        awaitNodes()
                .ignoreExceptions()
                .until(() -> cluster().upgradeCluster(UpgradeClusterRequest.getDefaultInstance()) != null);
    }

    private ClusterServiceGrpc.ClusterServiceBlockingStub cluster() {
        return ClusterServiceGrpc.newBlockingStub(nodes.admin(1));
    }

    private GetClusterResponse view() {
        return cluster().withWaitForReady().getCluster(GetClusterRequest.getDefaultInstance());
    }

    private Member member(int number) {
        return view().getMembers(number - 1);
    }

    private boolean vacate(String node) {
        return cluster().vacateNode(VacateNodeRequest.newBuilder().setNode(node).build()) != null;
    }

    private boolean update(AutoscaleSettings.Builder settings) {
        UpdateAutoscaleRequest request =
                UpdateAutoscaleRequest.newBuilder().setSettings(settings).build();
        return AutoscaleServiceGrpc.newBlockingStub(nodes.admin(1)).updateAutoscale(request) != null;
    }

    private void put(String key) {
        ByteString bytes = ByteString.copyFromUtf8(key);
        outlast(() -> nodes.kv(1)
                .put(PutRequest.newBuilder().setKey(bytes).setValue(bytes).build()));
    }

    private void awaitAtAllOwners(String key) {
        GetRequest.Builder get = GetRequest.newBuilder().setKey(ByteString.copyFromUtf8(key));
        get.getOptionsBuilder().setR(3);
        awaitNodes()
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(nodes.kv(3).get(get.build()).getSiblingsList())
                        .extracting(sibling -> sibling.getValue().toStringUtf8())
                        .containsExactly(key));
    }
}
