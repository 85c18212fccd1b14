package dev.quorate.server.app;

import static dev.quorate.server.app.SingleNodeFixture.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.proto.admin.v1.ClusterServiceGrpc;
import dev.quorate.proto.admin.v1.ListUsersRequest;
import dev.quorate.proto.admin.v1.PutUserRequest;
import dev.quorate.proto.admin.v1.UpgradeClusterRequest;
import dev.quorate.proto.admin.v1.User;
import dev.quorate.proto.admin.v1.UserServiceGrpc;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ManyUsersTest {
    @Test
    @Tag("full")
    void usersOfTheLargestSizeSurviveARestartAndReachANodeThatJoins(@TempDir Path folder) throws Exception {
        try (LocalNodes nodes = LocalNodes.start(folder, 1, "joinToken: a-token-of-this-test\n")) {
            ClusterServiceGrpc.newBlockingStub(nodes.admin(1))
                    .upgradeCluster(UpgradeClusterRequest.getDefaultInstance());
            User.Builder user = User.newBuilder();
            for (int bucket = 0; bucket < 64; bucket++) {
                user.addRightsBuilder().setBucket("b" + bucket).setPrefix(utf8("p".repeat(256)));
            }
            for (int number = 0; number < 6; number++) {
                UserServiceGrpc.newBlockingStub(nodes.admin(1))
                        .putUser(PutUserRequest.newBuilder()
                                .setUser(user.setName("u" + number))
                                .build());
            }
            List<User> users = users(nodes, 1);

            nodes.stop(1);
            nodes.startNode(1);
            nodes.startJoining(2, "a-token-of-this-test");

            assertThat(users(nodes, 2)).hasSize(7).isEqualTo(users);
            assertThat(nodes.fatal).isEmpty();
        }
    }

    private static List<User> users(LocalNodes nodes, int node) {
        return UserServiceGrpc.newBlockingStub(nodes.admin(node))
                .listUsers(ListUsersRequest.getDefaultInstance())
                .getUsersList();
    }
}
