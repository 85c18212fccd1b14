package dev.quorate.integration.dynamodb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.gateway.OutsideClients;
import dev.quorate.integration.process.ThisRelease;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The libraries of {@code integration-tests/dynamodb-clients} pass their tests through a gateway that checks their signatures. */
@ExtendWith(NodeLogs.class)
@EnabledOnOs(OS.LINUX)
@Timeout(value = 25, unit = TimeUnit.MINUTES)
final class DynamoLibrariesIT {
    private static final OutsideClients CLIENTS = new OutsideClients(
            ThisRelease.CHECKOUT.resolve("integration-tests/dynamodb-clients"), Duration.ofMinutes(20));

    private static Cluster cluster;
    private static DynamoProcess gateway;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        cluster = DynamoProcess.startCluster(folder, ClusterPlan.of(3, 54).inThisJvm());
        gateway = new DynamoProcess(cluster, folder, "gateway");
        gateway.start(DynamoProcess.LONG_DEADLINE);
        gateway.awaitServing();
    }

    @AfterAll
    static void stop() throws IOException {
        if (gateway != null) {
            gateway.close();
            System.out.println("DynamoLibrariesIT: the log of the gateway:\n" + gateway.log());
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "python/boto3",
                "python/pynamodb",
                "python/manual",
                "node/aws-sdk",
                "node/electrodb",
                "java/AwsSdk",
                "go/sdk"
            })
    void aLibraryWorks(String test) throws Exception {
        Map<String, String> environment = Map.of(
                "AWS_ENDPOINT_URL_DYNAMODB", gateway.url().toString(),
                "AWS_ACCESS_KEY_ID", DynamoProcess.ACCESS_KEY,
                "AWS_SECRET_ACCESS_KEY", DynamoProcess.SECRET);
        long before = gateway.metrics().value("requests_total");

        System.out.println(CLIENTS.run(environment, test).out());

        assertThat(gateway.metrics().value("requests_total")).isGreaterThan(before);
        assertThat(gateway.metrics().refusals())
                .as("refusals that a retry of the library has hidden")
                .extractingByKeys("failed", "malformed", "no_password", "wrong_password", "unsupported", "limit")
                .containsOnly(0L);
    }
}
