package dev.quorate.integration.security;

import static dev.quorate.integration.cluster.Polls.sparingly;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.integration.cluster.Changes;
import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.load.Starvation;
import dev.quorate.integration.load.Trial;
import dev.quorate.integration.process.InProcessKvctl;
import dev.quorate.integration.process.Programs.Ended;
import dev.quorate.integration.process.StalledPeers;
import dev.quorate.proto.admin.v1.GetClusterRequest;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.QuorateException;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** {@code kvctl user} and the SDK at three real nodes. One test, since the cluster takes longer to start than these steps do. */
@ExtendWith(NodeLogs.class)
final class UsersIT {
    private static final String SECRET = "confidential";

    private Cluster cluster;
    private String admin = "";

    @Test
    void anOpenClusterIsClosedAndATokenChangesUnderLoad(@TempDir Path folder) throws Exception {
        try (Cluster started = Cluster.start(
                folder,
                ClusterPlan.plaintext(3, Trial.SEED).inThisJvmExcept(1).withSettings("logging: {level: warn}\n"))) {
            cluster = started;
            close();
            String shop = succeeds("user add shop --write default/eu- --read prices")
                    .out()
                    .strip();
            rightsHoldAndChange(shop);
            String next = rotateUnderLoad(shop);
            aStoppedNodeIsNamedAndCatchesUp(next);

            StringBuilder logs = new StringBuilder();
            cluster.nodes().forEach(node -> logs.append(node.logText()));
            // Only a process obeys the level of its log.
            assertThat(cluster.node(1).logText())
                    .containsPattern("audit: \\{.*\"user\":\"root\".*RevokeToken.*\"result\":\"OK\"}");
            assertThat(logs.toString()).doesNotContain(admin, shop, next, SECRET);
        }
    }

    private void close() {
        assertThat(succeeds("user ls").out()).containsPattern("anonymous +admin +-");
        assertThat(fails(6, admin, "user rm anonymous")).contains("kvctl user add NAME --admin");

        Ended added = succeeds("user add root --admin");
        assertThat(added.out()).matches("qt_[A-Za-z0-9_-]{43}\n");
        assertThat(added.err()).contains("shown once", "kvctl user rm anonymous");
        // A node that refuses the command afterwards has confirmed it. Only the node that was asked is sure not to
        // count as stalled.
        Ended removed = kvctl("", "user rm anonymous -e " + cluster.seeds(List.of(1)));
        assertThat(removed.exitCode()).as("%s", removed).isZero();
        assertThat(removed.err()).doesNotContainPattern("warning: (?!n[23][ ,])");
        admin = added.out().strip();
        awaitStalledNodes(removed);
        assertThat(fails(7, "", "user ls")).contains("TOKEN_UNKNOWN");
    }

    private void rightsHoldAndChange(String shop) {
        for (ClusterNode node : cluster.nodes()) {
            assertThat(kvctl(shop, "put eu-" + SECRET + " " + SECRET + " -e " + node.clientAddress())
                            .exitCode())
                    .isZero();
        }
        assertThat(fails(7, shop, "put us-1 x")).contains("kvctl user set shop --write default");
        assertThat(fails(7, shop, "user ls")).contains("RIGHT_MISSING");
        assertThat(kvctl(shop, "scan --prefix eu- --keys-only").out()).isEqualTo("eu-" + SECRET + "\n");
        String hash =
                succeeds("key where eu-" + SECRET + " -o json").out().replaceAll("(?s).*\"hash\":\"(\\w+)\".*", "$1");
        succeeds("put other x");
        assertThat(succeeds("scan --keys-only --hash " + hash).out()).isEqualTo("eu-" + SECRET + "\n");

        assertThat(succeeds("user set shop --revoke prices --read * -o json").out())
                .startsWith(
                        "{\"name\":\"shop\",\"admin\":false,\"rights\":[{\"right\":\"read\",\"bucket\":\"*\"},"
                                + "{\"right\":\"write\",\"bucket\":\"default\",\"prefix\":\"eu-\"}],\"tokens\":[{\"number\":1,");
        assertThat(succeeds("user set shop --admin").out())
                .containsPattern("shop +admin, read \\*, write default/eu- +1 \\(20");
        assertThat(succeeds("user set shop --no-admin").out()).containsPattern("shop +read");
        assertThat(succeeds("user add pki --no-token --read crats/a*").err()).contains("no bucket crats", "no pattern");
        assertThat(fails(2, admin, "user set shop --write default/")).contains("empty prefix");
        assertThat(fails(2, admin, "user token shop --revoke " + shop)).doesNotContain(shop);
        assertThat(fails(2, admin, "user rm " + shop)).doesNotContain(shop);
        assertThat(fails(4, admin, "user token shpo")).contains("no user shpo");
        assertThat(fails(6, admin, "user add shop")).contains("user shop exists");
        assertThat(fails(6, admin, "user set root --no-admin")).contains("no admin");
    }

    /** Returns the new token. */
    private String rotateUnderLoad(String former) throws Exception {
        AtomicBoolean running = new AtomicBoolean(true);
        AtomicLong calls = new AtomicLong();
        try (QuorateClient client = client(former);
                QuorateClient forgotten = client(former)) {
            forgotten.bucket("default").get("eu-1");
            CompletableFuture<Void> load = CompletableFuture.runAsync(
                    () -> {
                        while (running.get()) {
                            String key = "eu-" + SECRET + calls.incrementAndGet();
                            Starvation.outlast(
                                    () -> client.bucket("default").put(key, SECRET.getBytes(StandardCharsets.UTF_8)));
                            Starvation.outlast(() -> client.bucket("default").get(key));
                        }
                    },
                    task -> new Thread(task).start());
            Runnable someCalls = () -> {
                long goal = calls.get() + 100;
                await().until(() -> load.isDone() || calls.get() > goal);
            };
            someCalls.run();
            String next = succeeds("user token shop").out().strip();
            client.rotateToken(next);
            someCalls.run();
            assertThat(succeeds("user token shop --revoke 1 -e " + cluster.seeds(List.of(1)))
                            .out())
                    .containsPattern("eu- +2 \\(");
            someCalls.run();
            running.set(false);
            load.get();

            assertThatThrownBy(() -> forgotten.bucket("default").get("eu-1"))
                    .isInstanceOfSatisfying(
                            QuorateException.class,
                            refused -> assertThat(refused.reason()).isEqualTo(QuorateException.Reason.TOKEN_UNKNOWN));
            return next;
        }
    }

    private void aStoppedNodeIsNamedAndCatchesUp(String shop) throws Exception {
        ClusterNode away = cluster.node(3);
        away.stop();
        assertThat(succeeds("user rm shop").err()).contains("n3 did not confirm");
        away.start();

        sparingly("n3 serves")
                .until(() ->
                        kvctl(admin, "get other -e " + away.clientAddress()).exitCode() == 0);
        assertThat(fails(7, shop, "get other -e " + away.clientAddress())).contains("TOKEN_UNKNOWN");
    }

    private QuorateClient client(String token) {
        return cluster.patientBuilder().token(token).build();
    }

    private Ended succeeds(String line) {
        Ended ended = StalledPeers.outlast(() -> kvctl(admin, line));
        assertThat(ended.exitCode()).as("%s", ended).isZero();
        awaitStalledNodes(ended);
        return ended;
    }

    /** Unless the command warns of a node, all must have its change already. */
    private void awaitStalledNodes(Ended change) {
        if (change.err().contains("did not confirm")) {
            StalledPeers.awaitChanges(cluster, this::ringVersionOf);
        }
    }

    private long ringVersionOf(ClusterNode node) {
        Metadata headers = new Metadata();
        if (!admin.isEmpty()) {
            headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + admin);
        }
        try {
            return Changes.ask(
                            node,
                            stub -> stub.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                                    .getCluster(GetClusterRequest.getDefaultInstance()))
                    .getRingVersion();
        } catch (StatusRuntimeException refused) {
            // It does not even know the administrator yet.
            assertThat(Starvation.reasonOf(refused)).as("%s", refused).isEqualTo("TOKEN_UNKNOWN");
            return 0;
        }
    }

    private String fails(int exitCode, String token, String line) {
        Ended ended = kvctl(token, line);
        assertThat(ended.exitCode()).as("%s", ended).isEqualTo(exitCode);
        return ended.said();
    }

    private Ended kvctl(String token, String line) {

        Map<String, String> environment =
                new HashMap<>(Map.of("KVCTL_ENDPOINTS", cluster.seeds(), "KVCTL_TIMEOUT", "30s"));
        if (!token.isEmpty()) {
            environment.put("KVCTL_TOKEN", token);
        }
        return InProcessKvctl.run(cluster.node(1).folder(), environment, line.split(" "));
    }
}
