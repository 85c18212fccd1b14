package dev.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import dev.quorate.cli.terminal.Terminal;
import dev.quorate.proto.admin.v1.AcceptLossRequest;
import dev.quorate.proto.admin.v1.AcceptLossResponse;
import dev.quorate.proto.admin.v1.ClusterServiceGrpc;
import dev.quorate.proto.admin.v1.CommitPlanRequest;
import dev.quorate.proto.admin.v1.CommitPlanResponse;
import dev.quorate.proto.admin.v1.DeleteUserRequest;
import dev.quorate.proto.admin.v1.DeleteUserResponse;
import dev.quorate.proto.admin.v1.GetClusterRequest;
import dev.quorate.proto.admin.v1.GetClusterResponse;
import dev.quorate.proto.admin.v1.GetPlanRequest;
import dev.quorate.proto.admin.v1.GetPlanResponse;
import dev.quorate.proto.admin.v1.GetRepairStatusRequest;
import dev.quorate.proto.admin.v1.GetRepairStatusResponse;
import dev.quorate.proto.admin.v1.GetSecurityRequest;
import dev.quorate.proto.admin.v1.GetSecurityResponse;
import dev.quorate.proto.admin.v1.ListUsersRequest;
import dev.quorate.proto.admin.v1.ListUsersResponse;
import dev.quorate.proto.admin.v1.Loss;
import dev.quorate.proto.admin.v1.RepairServiceGrpc;
import dev.quorate.proto.admin.v1.RevokeTokenRequest;
import dev.quorate.proto.admin.v1.RevokeTokenResponse;
import dev.quorate.proto.admin.v1.SecureClusterRequest;
import dev.quorate.proto.admin.v1.SecureClusterResponse;
import dev.quorate.proto.admin.v1.SecurityServiceGrpc;
import dev.quorate.proto.admin.v1.StageReplicasRequest;
import dev.quorate.proto.admin.v1.StageReplicasResponse;
import dev.quorate.proto.admin.v1.User;
import dev.quorate.proto.admin.v1.UserServiceGrpc;
import dev.quorate.proto.admin.v1.VacateNodeRequest;
import dev.quorate.proto.admin.v1.VacateNodeResponse;
import dev.quorate.proto.kv.v1.GetTopologyRequest;
import dev.quorate.proto.kv.v1.GetTopologyResponse;
import dev.quorate.proto.kv.v1.TopologyServiceGrpc;
import io.grpc.Server;
import io.grpc.stub.StreamObserver;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The questions before steps that cannot be undone, for a person, for a script in a terminal, and for a script without one. */
class QuestionsTest {
    /** The requests that would have changed the cluster. */
    private final List<Message> changes = new CopyOnWriteArrayList<>();

    private volatile boolean hasPlaintextClient;
    private Server server;

    @TempDir
    Path folder;

    @BeforeEach
    void start() throws IOException {
        server = FakeServers.onAnyPort()
                .addService(new OneNode())
                .addService(new GrowingCluster())
                .addService(new Users())
                .addService(new Security())
                .addService(new Repairs())
                .build()
                .start();
    }

    @AfterEach
    void stop() {
        server.shutdownNow();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            user rm shop               | 0 | The user shop is removed, and its tokens stop working.
            user token shop --revoke 1 | 0 | Token 1 of the user shop stops working.
            cluster secure             | 0 | All ports of the cluster require TLS from now on.
            cluster vacate n3          | 0 | The disk of n3 is refused from now on, even if another owner fails.
            cluster commit             | 0 | The ring gets 3 replicas. Bucket carts gets N=3.
            repair accept-loss n1      | 2 | n1 may have lost the only copy of 2 damaged records.
            """)
    @Tag("full")
    void onlyAPersonIsAsked(String command, int exitCodeOfScripts, String consequence) {
        Run declined = typing("n", command);
        assertThat(declined.exitCode()).as(declined.err()).isEqualTo(6);
        assertThat(declined.err()).contains(consequence, "[y/N]", "nothing was changed");
        assertThat(changes).isEmpty();

        assertThat(typing("y", command).exitCode()).isZero();
        assertThat(typing("", command + " --yes").exitCode()).isZero();
        assertThat(changes).hasSize(2);

        for (boolean inTerminal : List.of(true, false)) {
            Run script = run(inTerminal, false, "", command);
            assertThat(script.exitCode()).isEqualTo(exitCodeOfScripts);
            assertThat(script.err()).doesNotContain("[y/N]");
        }
        assertThat(changes).hasSize(exitCodeOfScripts == 0 ? 4 : 2);
    }

    @Test
    void cuttingOffClientsNeedsAYesFromScriptsToo() {
        hasPlaintextClient = true;
        assertThat(run(false, false, "y", "cluster secure").err()).contains("shop-1", "add --yes");
        assertThat(run(true, false, "n", "cluster secure").err()).contains("shop-1", "[y/N]");
        assertThat(changes).isEmpty();

        assertThat(run(true, false, "y", "cluster secure").exitCode()).isZero();
        assertThat(changes).hasSize(1);
    }

    @Test
    void aSecondNumberOfReplicasNamesTheOneThatItReplaces() {
        assertThat(typing("", "cluster replicas 3").err()).doesNotContain("warning");

        Run other = typing("", "cluster replicas 4 -o json");
        assertThat(other.err()).contains("this replaces the staged change 'the ring gets 3 replicas'");
        assertThat(other.out()).contains("\"dropped\":[{");
    }

    private Run typing(String typed, String command) {
        return run(true, true, typed, command);
    }

    private Run run(boolean inTerminal, boolean byHand, String typed, String command) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Terminal terminal = new Terminal(
                new ByteArrayInputStream(typed.getBytes(StandardCharsets.UTF_8)),
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8),
                Map.of("KVCTL_ENDPOINTS", endpoint()),
                folder,
                inTerminal,
                () -> byHand,
                null);
        int exitCode = Kvctl.run(terminal, (command + " --timeout " + Run.TIMEOUT).split(" "));
        return new Run(exitCode, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }

    private String endpoint() {
        return "127.0.0.1:" + server.getPort();
    }

    private static <T> void reply(StreamObserver<T> answer, T response) {
        answer.onNext(response);
        answer.onCompleted();
    }

    private final class OneNode extends TopologyServiceGrpc.TopologyServiceImplBase {
        @Override
        public void getTopology(GetTopologyRequest request, StreamObserver<GetTopologyResponse> answer) {
            GetTopologyResponse.Builder response = GetTopologyResponse.newBuilder();
            response.getTopologyBuilder()
                    .setLevel(11)
                    .addNodesBuilder()
                    .setId("n1")
                    .setAdminAddress(endpoint())
                    .setReachable(true);
            reply(answer, response.build());
        }
    }

    /** Three replicas are staged. */
    private final class GrowingCluster extends ClusterServiceGrpc.ClusterServiceImplBase {
        @Override
        public void getCluster(GetClusterRequest request, StreamObserver<GetClusterResponse> answer) {
            GetClusterResponse.Builder cluster = GetClusterResponse.newBuilder().setLevel(11);
            cluster.addMembersBuilder().setId("n1").setAdminAddress(endpoint());
            cluster.addStagedReplicasBuilder().setReplicas(3);
            reply(answer, cluster.build());
        }

        @Override
        public void vacateNode(VacateNodeRequest request, StreamObserver<VacateNodeResponse> answer) {
            changes.add(request);
            reply(answer, VacateNodeResponse.getDefaultInstance());
        }

        @Override
        public void stageReplicas(StageReplicasRequest request, StreamObserver<StageReplicasResponse> answer) {
            reply(
                    answer,
                    StageReplicasResponse.newBuilder()
                            .addStaged(request.getChange())
                            .build());
        }

        @Override
        public void getPlan(GetPlanRequest request, StreamObserver<GetPlanResponse> answer) {
            GetPlanResponse.Builder plan = GetPlanResponse.newBuilder().setPlanId("plan1");
            plan.getGrowthBuilder()
                    .setReplicasBefore(2)
                    .setReplicasAfter(3)
                    .addRaisesBuilder()
                    .setBucket("carts")
                    .getAfterBuilder()
                    .setN(3);
            reply(answer, plan.build());
        }

        @Override
        public void commitPlan(CommitPlanRequest request, StreamObserver<CommitPlanResponse> answer) {
            changes.add(request);
            reply(answer, CommitPlanResponse.getDefaultInstance());
        }
    }

    private final class Users extends UserServiceGrpc.UserServiceImplBase {
        @Override
        public void listUsers(ListUsersRequest request, StreamObserver<ListUsersResponse> answer) {
            reply(
                    answer,
                    ListUsersResponse.newBuilder()
                            .addUsers(User.newBuilder().setName("shop"))
                            .build());
        }

        @Override
        public void deleteUser(DeleteUserRequest request, StreamObserver<DeleteUserResponse> answer) {
            changes.add(request);
            reply(answer, DeleteUserResponse.getDefaultInstance());
        }

        @Override
        public void revokeToken(RevokeTokenRequest request, StreamObserver<RevokeTokenResponse> answer) {
            changes.add(request);
            reply(answer, RevokeTokenResponse.getDefaultInstance());
        }
    }

    private final class Security extends SecurityServiceGrpc.SecurityServiceImplBase {
        @Override
        public void getSecurity(GetSecurityRequest request, StreamObserver<GetSecurityResponse> answer) {
            GetSecurityResponse.Builder security =
                    GetSecurityResponse.newBuilder().setHasTls(true);
            if (hasPlaintextClient) {
                security.addPlaintextClientsBuilder().setHost("shop-1").setCount(1);
            }
            reply(answer, security.build());
        }

        @Override
        public void secureCluster(SecureClusterRequest request, StreamObserver<SecureClusterResponse> answer) {
            if (!request.getValidateOnly()) {
                changes.add(request);
            }
            reply(answer, SecureClusterResponse.getDefaultInstance());
        }
    }

    private final class Repairs extends RepairServiceGrpc.RepairServiceImplBase {
        @Override
        public void getRepairStatus(GetRepairStatusRequest request, StreamObserver<GetRepairStatusResponse> answer) {
            reply(
                    answer,
                    GetRepairStatusResponse.newBuilder()
                            .setLoss(Loss.newBuilder().setRecords(2))
                            .build());
        }

        @Override
        public void acceptLoss(AcceptLossRequest request, StreamObserver<AcceptLossResponse> answer) {
            changes.add(request);
            reply(answer, AcceptLossResponse.getDefaultInstance());
        }
    }
}
