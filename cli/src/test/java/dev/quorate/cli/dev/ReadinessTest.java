package dev.quorate.cli.dev;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.cli.FakeServers;
import dev.quorate.cli.local.ClusterFile;
import dev.quorate.cli.local.ClusterFolder;
import dev.quorate.cli.local.ProcessIdentity;
import dev.quorate.proto.admin.v1.ClusterServiceGrpc;
import dev.quorate.proto.admin.v1.GetClusterRequest;
import dev.quorate.proto.admin.v1.GetClusterResponse;
import dev.quorate.proto.admin.v1.GetNodeStatusRequest;
import dev.quorate.proto.admin.v1.GetNodeStatusResponse;
import dev.quorate.proto.admin.v1.Member;
import dev.quorate.proto.admin.v1.MemberStatus;
import dev.quorate.proto.admin.v1.NodeClock;
import dev.quorate.proto.admin.v1.NodeServiceGrpc;
import dev.quorate.testing.FreePorts;
import dev.quorate.testing.Patience;
import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class ReadinessTest {
    @TempDir
    Path temporary;

    private final List<String> progress = new ArrayList<>();
    private final AtomicInteger questions = new AtomicInteger();

    @Test
    void nodeWhoseAdministrationDoesNotAnswerIsNotCalledReady() throws Exception {
        ProcessIdentity process = ownProcess();
        ClusterFile.Node node = node(1, FreePorts.next(), process);
        ClusterFile cluster = new ClusterFile("id", 1, List.of(node), Optional.empty());
        ClusterFolder folder = new ClusterFolder(temporary);
        new Readiness(folder, cluster, new NodeLogs(folder), progress::add, System.nanoTime(), Duration.ofMillis(100))
                .awaitRecovery(List.of(node));
        assertThat(progress)
                .singleElement()
                .asString()
                .contains("does not answer at its administration port")
                .doesNotContain("ready");
    }

    @Test
    void aLongerTimeLimitAlsoGivesEachAnswerMoreTime() {
        assertThat(Readiness.forOneAnswer(Duration.ofMillis(1))).hasSeconds(2);
        assertThat(Readiness.forOneAnswer(Duration.ofMinutes(3))).hasSeconds(9);
        assertThat(Readiness.forOneAnswer(Duration.ofHours(1))).hasSeconds(10);
    }

    @Test
    void nodeIsReadyOnlyWhenItKnowsTheTime() throws Exception {
        awaitTime(1, 3);

        assertThat(questions).hasValue(3);
        assertThat(progress).isEmpty();
    }

    @Test
    void nodeThatStartsWithoutAMajorityIsNotAwaitedButNamed() throws Exception {
        awaitTime(3, Integer.MAX_VALUE);

        assertThat(questions).hasValue(1);
        assertThat(progress).containsExactly("warning: n1: it refuses\nnext: start the others");
    }

    static Stream<Arguments> formerMembers() {
        Member n2 = Member.newBuilder().setId("n2").build();
        return Stream.of(
                Arguments.of(List.of(), "n2 has left", "'kvctl dev remove 2'"),
                Arguments.of(
                        List.of(n2.toBuilder()
                                .setStatus(MemberStatus.MEMBER_STATUS_REMOVED)
                                .build()),
                        "n2 was replaced",
                        "'kvctl dev remove 2 --dead'"),
                Arguments.of(
                        List.of(n2.toBuilder()
                                .setStatus(MemberStatus.MEMBER_STATUS_NORMAL)
                                .setVacant(true)
                                .build()),
                        "n2 is vacant",
                        "'kvctl dev remove 2 --dead'"));
    }

    @ParameterizedTest
    @MethodSource("formerMembers")
    void nodeThatIsOutOfTheClusterAndStillRunsIsNotAwaitedButNamed(List<Member> entry, String cause, String command)
            throws Exception {
        Server admin = serve(new ClusterServiceGrpc.ClusterServiceImplBase() {
            @Override
            public void getCluster(GetClusterRequest request, StreamObserver<GetClusterResponse> answer) {
                answer.onNext(GetClusterResponse.newBuilder()
                        .setNextNodeNumber(4)
                        .addMembers(Member.newBuilder().setId("n1"))
                        .addAllMembers(entry)
                        .build());
                answer.onCompleted();
            }
        });
        try {
            ProcessIdentity process = ownProcess();
            ClusterFile.Node member = node(1, admin.getPort(), process);
            ClusterFile.Node left = node(2, FreePorts.next(), process);
            ClusterFile.Node joining = node(4, FreePorts.next(), null);
            ClusterFile cluster = new ClusterFile("id", 1, List.of(member, left, joining), Optional.empty());
            ClusterFolder folder = new ClusterFolder(temporary);
            NodeProbe probe = new NodeProbe(folder, cluster, Patience.LIMIT);

            new Readiness(folder, cluster, new NodeLogs(folder), progress::add, System.nanoTime(), Duration.ZERO, probe)
                    .awaitMesh(List.of());

            assertThat(progress).singleElement().asString().contains(cause, command);
            assertThat(NodeCondition.of(left, probe, false).notes()).isEqualTo(progress);
            assertThat(probe.departure(joining)).isEmpty();
        } finally {
            admin.shutdownNow();
        }
    }

    @Test
    void replacedNodeThatHasReturnedUnderANewIdIsAMember() {
        ClusterFile.Node node = node(2, FreePorts.next(), null);
        Member.Builder entry = Member.newBuilder().setAdminAddress(node.adminAddress());
        GetClusterResponse ring = GetClusterResponse.newBuilder()
                .addMembers(entry.setId("n2").setStatus(MemberStatus.MEMBER_STATUS_REMOVED))
                .addMembers(entry.setId("n4").setStatus(MemberStatus.MEMBER_STATUS_JOINING))
                .build();

        assertThat(Departure.of(node, ring)).isEmpty();
    }

    @Test
    void nodeThatEndsBecauseItHasLeftIsToBeRemoved() throws Exception {
        ClusterFolder folder = new ClusterFolder(temporary);
        ClusterFile.Node node = node(2, FreePorts.next(), null);
        folder.createNodeFolder(node);
        Files.writeString(folder.log(node), "kvnode: NODE_REMOVED: n2 has left cluster id (ring 63)\n");

        assertThat(new NodeLogs(folder).ended(node).nextStep()).contains("kvctl dev remove 2");
    }

    @Test
    void nodeHasLostAPortThatIsFreeAgainOnlyIfItsLogEndsWithThat() throws Exception {
        ClusterFolder folder = new ClusterFolder(temporary);
        ClusterFile.Node node = node(1, FreePorts.next(), null);
        String refusal = "kvnode: cannot listen on " + node.peerAddress() + " (listen.peer): Address already in use\n";
        folder.createNodeFolder(node);

        Files.writeString(folder.log(node), refusal);
        assertThat(LocalCluster.lostPorts(folder, List.of(node))).isTrue();

        Files.writeString(folder.log(node), refusal + "kvnode: the end of the commit log is damaged\n");
        assertThat(LocalCluster.lostPorts(folder, List.of(node))).isFalse();
    }

    private static Server serve(BindableService service) throws IOException {
        return FakeServers.onAnyPort().addService(service).build().start();
    }

    private static ProcessIdentity ownProcess() {
        return ProcessIdentity.of(ProcessHandle.current().pid()).orElseThrow();
    }

    private static ClusterFile.Node node(int number, int adminPort, ProcessIdentity process) {
        return new ClusterFile.Node(number, FreePorts.next(), FreePorts.next(), adminPort, "256m", process);
    }

    /** Only the first node runs. It knows the time from that answer on. */
    private void awaitTime(int members, int confirmedAnswer) throws Exception {
        Server admin = serve(new NodeServiceGrpc.NodeServiceImplBase() {
            @Override
            public void getNodeStatus(GetNodeStatusRequest request, StreamObserver<GetNodeStatusResponse> answer) {
                NodeClock.Builder clock = NodeClock.newBuilder()
                        .setConfirmed(questions.incrementAndGet() >= confirmedAnswer)
                        .setProblem("it refuses")
                        .setNext("start the others");
                answer.onNext(GetNodeStatusResponse.newBuilder().setClock(clock).build());
                answer.onCompleted();
            }
        });
        try {
            ProcessIdentity process = ownProcess();
            List<ClusterFile.Node> nodes = IntStream.rangeClosed(1, members)
                    .mapToObj(number -> node(number, admin.getPort(), number == 1 ? process : null))
                    .toList();
            ClusterFile cluster = new ClusterFile("id", members, nodes, Optional.empty());
            ClusterFolder folder = new ClusterFolder(temporary);
            NodeProbe probe = new NodeProbe(folder, cluster, Patience.LIMIT);
            new Readiness(
                            folder,
                            cluster,
                            new NodeLogs(folder),
                            progress::add,
                            System.nanoTime(),
                            Patience.LIMIT,
                            probe)
                    .awaitTime();
        } finally {
            admin.shutdownNow();
        }
    }
}
