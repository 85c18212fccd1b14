package dev.quorate.integration.api;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.ScanEntry;
import dev.quorate.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The client address that a node advertises leads nowhere, as for a program outside the node's container. */
@ExtendWith(NodeLogs.class)
final class ForwardedPortIT {
    @Test
    void theSdkAndKvctlUseTheAddressThatTheyWereGiven(@TempDir Path folder) throws IOException {
        try (Cluster cluster = Cluster.prepare(folder, ClusterPlan.of(1, 73).inThisJvm())) {
            String nowhere = "127.0.0.1:" + FreePorts.next();
            Path file = cluster.node(1).configuration();
            Files.writeString(file, Files.readString(file).replace("join: {", "join: {client: '" + nowhere + "', "));
            cluster.start();

            try (QuorateClient client = cluster.client()) {
                Bucket<String> bucket = client.bucket("default", Codec.utf8());
                bucket.put("greeting", "hello");
                assertThat(bucket.owners("greeting")).containsExactly("n1 " + nowhere);
                assertThat(bucket.scan().stream().map(ScanEntry::key)).containsExactly("greeting");
                assertThat(cluster.kvctl("scan").out()).contains("greeting");

                String backup = folder.resolve("backup").toString();
                cluster.administer("backup", "create", backup);
                bucket.delete("greeting");
                cluster.administer("backup", "restore", backup);
                assertThat(bucket.get("greeting").value()).isEqualTo("hello");
            }
        }
    }
}
