package dev.quorate.cli;

import static dev.quorate.proto.admin.v1.MemberStatus.MEMBER_STATUS_DRAINING;
import static dev.quorate.proto.admin.v1.MemberStatus.MEMBER_STATUS_LEFT;
import static dev.quorate.proto.admin.v1.MemberStatus.MEMBER_STATUS_NORMAL;
import static dev.quorate.proto.admin.v1.MemberStatus.MEMBER_STATUS_REMOVED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.cli.local.ClusterFile;
import dev.quorate.cli.local.ClusterFolder;
import dev.quorate.proto.admin.v1.ClusterServiceGrpc;
import dev.quorate.proto.admin.v1.CommitPlanRequest;
import dev.quorate.proto.admin.v1.CommitPlanResponse;
import dev.quorate.proto.admin.v1.GetClusterRequest;
import dev.quorate.proto.admin.v1.GetClusterResponse;
import dev.quorate.proto.admin.v1.GetPlanRequest;
import dev.quorate.proto.admin.v1.GetPlanResponse;
import dev.quorate.proto.admin.v1.Member;
import dev.quorate.proto.admin.v1.MemberStatus;
import dev.quorate.proto.admin.v1.StageChangeRequest;
import dev.quorate.proto.admin.v1.StageChangeResponse;
import dev.quorate.proto.kv.v1.GetTopologyRequest;
import dev.quorate.proto.kv.v1.GetTopologyResponse;
import dev.quorate.proto.kv.v1.Topology;
import dev.quorate.proto.kv.v1.TopologyServiceGrpc;
import dev.quorate.testing.FreePorts;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** {@code dev remove} after an earlier one was interrupted. Scripts take the place of two nodes, and a server in this JVM answers for n1. */
@EnabledOnOs(OS.LINUX)
@StartsProcesses
class DevRemoveTest {
    @TempDir
    Path folder;

    /** The next answers about the cluster. The last one stays. */
    private final Deque<GetClusterResponse> rings = new ConcurrentLinkedDeque<>();

    private final Deque<String> staged = new ConcurrentLinkedDeque<>();
    private final AtomicInteger commits = new AtomicInteger();
    private Server first;

    @BeforeEach
    void startTwoNodes() throws IOException {
        Path kvnode = Files.writeString(folder.resolve("kvnode"), "#!/bin/sh\nexec sleep 600\n");
        assertThat(kvnode.toFile().setExecutable(true)).isTrue();
        kvctl("dev up --nodes 2 --wait 1ms --port " + FreePorts.firstOf(20));
        first = FakeServers.on(nodes().get(0).clientPort())
                .addService(new TopologyOfOne())
                .addService(new Rings())
                .build()
                .start();
    }

    @AfterEach
    void leaveNothingBehind() {
        first.shutdownNow();
        kvctl("dev down --wipe");
    }

    @Test
    void waitsForANodeThatIsLeaving() {
        ringChanges(second(MEMBER_STATUS_DRAINING, 4, 4), second(MEMBER_STATUS_LEFT, 0, 0));

        assertRemoves("dev remove 2");
        assertThat(commits).hasValue(0);
    }

    @Test
    void plansTheMovesAgainIfTheyWereCancelled() {
        ringChanges(second(MEMBER_STATUS_DRAINING, 4, 0), second(MEMBER_STATUS_LEFT, 0, 0));

        assertRemoves("dev remove 2");
        assertThat(commits).hasValue(1);
    }

    @Test
    void deletesANodeThatHasLeft() {
        rings.add(second(MEMBER_STATUS_LEFT, 0, 0));

        assertRemoves("dev remove 2");
    }

    @Test
    void deletesAStoppedNodeThatTheRingHasForgotten() {
        rings.add(GetClusterResponse.newBuilder().setNextNodeNumber(3).build());
        kvctl("dev kill 2");

        assertRemoves("dev remove 2");
    }

    @Test
    void deletesTheDataOfAReplacedNodeOnlyAsThatOfADeadOne() {
        rings.add(second(MEMBER_STATUS_REMOVED, 0, 0));
        kvctl("dev kill 2");

        assertThat(kvctl("dev remove 2").err()).contains("kvctl dev remove 2 --dead");
        assertRemoves("dev remove 2 --dead");
    }

    @Test
    void replacesANodeUnderTheIdWithWhichItHasReturned() {
        Member returned = Member.newBuilder()
                .setId("n3")
                .setStatus(MEMBER_STATUS_NORMAL)
                .setAdminAddress(nodes().get(1).adminAddress())
                .build();
        rings.add(second(MEMBER_STATUS_REMOVED, 0, 0).toBuilder()
                .addMembers(returned)
                .build());

        assertThat(kvctl("dev remove 2 --dead").exitCode()).isNotZero();
        assertThat(staged).containsExactly("n3");
        assertThat(folder.resolve(".quorate/dev/n2")).exists();
    }

    @Test
    void keepsANodeWhoseLeaveIsTakenBack() {
        ringChanges(second(MEMBER_STATUS_DRAINING, 4, 4), second(MEMBER_STATUS_NORMAL, 4, 0));

        assertThat(kvctl("dev remove 2").err()).contains("n2 has not left, but is NORMAL", "nothing was deleted");
        assertThat(nodes()).hasSize(2).allMatch(ClusterFile.Node::alive);
    }

    /** The command asks for the id and for the status of the node before it waits. */
    private void ringChanges(GetClusterResponse before, GetClusterResponse after) {
        rings.addAll(List.of(before, before, after));
    }

    private void assertRemoves(String command) {
        Run run = kvctl(command);
        assertThat(run.exitCode()).as(run.err()).isZero();
        assertThat(run.err()).endsWith("n2 and its folder removed\n");
        assertThat(nodes()).extracting(ClusterFile.Node::id).containsExactly("n1");
        assertThat(folder.resolve(".quorate/dev/n2")).doesNotExist();
    }

    private Run kvctl(String command) {
        return Run.of(folder, Map.of("KVCTL_HOME", folder.toString()), "", command.split(" ", -1));
    }

    private List<ClusterFile.Node> nodes() {
        return new ClusterFolder(folder.resolve(".quorate/dev"))
                .read()
                .orElseThrow()
                .nodes();
    }

    private static GetClusterResponse second(MemberStatus status, int slots, int leaving) {
        return GetClusterResponse.newBuilder()
                .setNextNodeNumber(3)
                .addMembers(Member.newBuilder()
                        .setId("n2")
                        .setStatus(status)
                        .setSlots(slots)
                        .setSlotsLeaving(leaving))
                .build();
    }

    private static <T> void reply(StreamObserver<T> answer, T response) {
        answer.onNext(response);
        answer.onCompleted();
    }

    private final class TopologyOfOne extends TopologyServiceGrpc.TopologyServiceImplBase {
        @Override
        public void getTopology(GetTopologyRequest request, StreamObserver<GetTopologyResponse> answer) {
            Topology.Builder topology = Topology.newBuilder().setLevel(11);
            topology.addNodesBuilder().setId("n1").setAdminAddress("127.0.0.1:" + first.getPort());
            reply(answer, GetTopologyResponse.newBuilder().setTopology(topology).build());
        }
    }

    private final class Rings extends ClusterServiceGrpc.ClusterServiceImplBase {
        @Override
        public void getCluster(GetClusterRequest request, StreamObserver<GetClusterResponse> answer) {
            reply(answer, rings.size() > 1 ? rings.remove() : rings.element());
        }

        @Override
        public void stageChange(StageChangeRequest request, StreamObserver<StageChangeResponse> answer) {
            staged.add(request.getChange().getNode());
            answer.onError(Status.FAILED_PRECONDITION
                    .withDescription("The node has left, or is leaving already.")
                    .asRuntimeException());
        }

        @Override
        public void getPlan(GetPlanRequest request, StreamObserver<GetPlanResponse> answer) {
            reply(answer, GetPlanResponse.newBuilder().setPlanId("again").build());
        }

        @Override
        public void commitPlan(CommitPlanRequest request, StreamObserver<CommitPlanResponse> answer) {
            commits.incrementAndGet();
            reply(answer, CommitPlanResponse.getDefaultInstance());
        }
    }
}
