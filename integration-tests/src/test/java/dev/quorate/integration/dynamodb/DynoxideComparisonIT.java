package dev.quorate.integration.dynamodb;

import static dev.quorate.core.Seeds.forEachSeed;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import dev.quorate.dynamodb.comparison.Answer;
import dev.quorate.dynamodb.comparison.Comparison;
import dev.quorate.dynamodb.comparison.Dynoxide;
import dev.quorate.dynamodb.comparison.HttpEndpoint;
import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The seeded calls of {@code DynoxideComparisonTest} on real nodes, whose queries, indexes, scans and transactions that test has only in memory. */
@ExtendWith(NodeLogs.class)
final class DynoxideComparisonIT {
    private static final int SEEDS = 3;
    private static final int CALLS_OF_SEED = 1000;

    /** No write may end with an unknown outcome because the machine is busy. */
    private static final Duration DEADLINE = Duration.ofSeconds(20);

    @Test
    void answersAreThoseOfTheEmulator(@TempDir Path folder) throws Exception {
        try (Dynoxide emulator = new Dynoxide();
                HttpEndpoint theirs = emulator.connect();
                Cluster cluster =
                        DynamoProcess.startCluster(folder, ClusterPlan.of(3, 54).inThisJvm());
                DynamoProcess gateway = new DynamoProcess(cluster, folder, "gateway")) {
            gateway.start(DEADLINE);
            gateway.awaitServing();
            Comparison comparison = new Comparison(theirs);

            forEachSeed(
                    SEEDS,
                    seed -> comparison.run(
                            (operation, body) -> call(gateway.client(), operation, new String(body, UTF_8)),
                            seed,
                            CALLS_OF_SEED));
        }
    }

    /** As a program would, it repeats what was throttled, and waits for a new table. */
    private static Answer call(DynamoClient client, String operation, String body) {
        DynamoClient.Reply first = client.call(operation, body);
        DynamoClient.Reply reply = isThrottled(first)
                ? await(operation).until(() -> client.call(operation, body), next -> !isThrottled(next))
                : first;
        if (operation.equals("CreateTable")) {
            String table = "{'TableName': " + reply.orFail().at("/TableDescription/TableName") + "}";
            await("the table is active")
                    .until(() ->
                            !client.succeed("DescribeTable", table).toString().contains("CREATING"));
        }
        return new Answer(reply.isOk() ? 200 : reply.isUnknown() ? 500 : 400, reply.json());
    }

    private static boolean isThrottled(DynamoClient.Reply reply) {
        return reply.outcome().equals("ThrottlingException");
    }
}
