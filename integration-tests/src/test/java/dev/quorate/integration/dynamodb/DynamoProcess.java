package dev.quorate.integration.dynamodb;

import static org.awaitility.Awaitility.await;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.gateway.GatewayProcess;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;

/** A process of {@code kvctl dynamodb} with an admin's token, which checks signatures. */
final class DynamoProcess extends GatewayProcess {
    static final String ACCESS_KEY = "shop";
    static final String SECRET = "wJalr/K7MDENG+bPxRfi";
    private static final String TOKEN = "gateway.token";

    private final Path credentials;

    /** @param folder that of {@link #startCluster} */
    DynamoProcess(Cluster cluster, Path folder, String name) throws IOException {
        super("dynamodb", folder.resolve(name));
        credentials = Files.writeString(folder.resolve(name).resolve("keys"), ACCESS_KEY + " " + SECRET + "\n");
        addOptions(
                "--endpoints=" + cluster.seeds(),
                "--ca=" + cluster.operator().publicAuthority(),
                "--token-file=" + folder.resolve(TOKEN),
                "--credentials-file=" + credentials);
    }

    /** It takes the largest items, and has a user for gateways. */
    static Cluster startCluster(Path folder, ClusterPlan plan) throws IOException {
        Cluster cluster = Cluster.start(
                folder.resolve("cluster"),
                plan.withSettings("replication: {maxRecord: 1MiB, maxSiblings: 2}\n")
                        .withStorage(
                                Path.of("data"),
                                "{dir: %s, memoryTable: 8MiB, logSegment: 16MiB, logQueue: 4MiB, reserve: 16MiB, reservePercent: 0}"));
        Files.writeString(
                folder.resolve(TOKEN),
                cluster.operator()
                        .succeeds(cluster.seeds(), "user", "add", "gateway", "--admin")
                        .out());
        await("all nodes know the user")
                .until(() ->
                        cluster.nodes().stream().allMatch(node -> node.users().contains("gateway")));
        return cluster;
    }

    Path credentialsFile() {
        return credentials;
    }

    URI url() {
        return URI.create("http://" + address());
    }

    DynamoClient client() {
        return new DynamoClient(url(), ACCESS_KEY, SECRET);
    }
}
