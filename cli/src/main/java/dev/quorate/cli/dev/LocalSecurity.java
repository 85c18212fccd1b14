package dev.quorate.cli.dev;

import dev.quorate.certificates.Authority;
import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.connect.Credentials;
import dev.quorate.cli.connect.Stubs;
import dev.quorate.cli.local.ClusterFile;
import dev.quorate.cli.local.ClusterFolder;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.NewToken;
import dev.quorate.files.DurableFiles;
import dev.quorate.files.FileMode;
import dev.quorate.proto.admin.v1.DeleteUserRequest;
import dev.quorate.proto.admin.v1.PutUserRequest;
import dev.quorate.proto.admin.v1.Right;
import dev.quorate.proto.admin.v1.SecureClusterRequest;
import dev.quorate.proto.admin.v1.TokenHash;
import dev.quorate.proto.admin.v1.User;
import dev.quorate.proto.kv.v1.Topology;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;

/** Closes a local cluster as one in production is: TLS only, no access without credentials, and a user for programs. */
final class LocalSecurity {
    static final String USER = "dev";

    private LocalSecurity() {}

    /** Call before the files of the nodes are written. Linked clusters share the authority of their top folder. */
    static void createAuthority(ClusterFolder top) throws IOException {
        if (!Files.exists(top.authority())) {
            Authority authority = Authority.create(Instant.now());
            DurableFiles.replace(top.publicAuthority(), authority.publicPem(), FileMode.BY_UMASK);
            DurableFiles.replace(top.authority(), authority.pem());
        }
    }

    /** For the file of a node; empty if the cluster has no authority. */
    static String yaml(ClusterFolder folder, ClusterFile.Node node) {
        Path ca = Credentials.caOf(folder);
        return ca == null ? "" : "tls:\n  ca: " + folder.nodeFolder(node).relativize(ca) + "\n";
    }

    /** The token is written last, so a command that was interrupted leaves this true. */
    static boolean isToBeClosed(ClusterFolder folder) {
        return Credentials.caOf(folder) != null && !Files.exists(folder.token());
    }

    /** Returns when all nodes know the user. */
    static void close(ClusterFolder folder, AdminConnection admin, Duration patience)
            throws IOException, InterruptedException {
        Retries.within(patience, () -> {
            admin.change(node -> node.security().secureCluster(SecureClusterRequest.getDefaultInstance()));
            if (admin.call(Stubs::listUsers).getUsersList().stream()
                    .anyMatch(each -> each.getName().equals("anonymous"))) {
                admin.change(node -> node.users()
                        .deleteUser(DeleteUserRequest.newBuilder()
                                .setName("anonymous")
                                .build()));
            }
        });
        User.Builder user = User.newBuilder()
                .setName(USER)
                .addRights(Right.newBuilder().setBucket("*").setWrite(true));
        addUser(user, folder.token(), admin, patience);
    }

    /** Gives the user a new token, and writes it into the file when all nodes know it. */
    static void addUser(User.Builder user, Path tokenFile, AdminConnection admin, Duration patience)
            throws IOException, InterruptedException {
        NewToken token = NewToken.draw();
        PutUserRequest request = PutUserRequest.newBuilder()
                .setUser(user.addTokens(TokenHash.newBuilder().setNumber(1).setSha256(token.sha256())))
                .build();
        Retries.within(patience, () -> {
            long version = admin.change(node -> node.users().putUser(request)).getRingVersion();
            for (Topology.Node node : admin.topology().getNodesList()) {
                if (admin.callAt(node.getAdminAddress(), Stubs::listUsers).getRingVersion() < version) {
                    throw new CommandFailure(
                            ExitCode.DEADLINE,
                            node.getId() + " does not know the user " + user.getName(),
                            "run 'kvctl dev up' again");
                }
            }
        });
        DurableFiles.replace(tokenFile, token.text() + "\n");
    }
}
