package dev.quorate.integration.dev;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import dev.quorate.cli.local.ProcessIdentity;
import dev.quorate.integration.dynamodb.DynamoClient;
import dev.quorate.integration.process.Programs;
import dev.quorate.integration.process.Programs.Ended;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;

/** The gateways of local clusters. */
@EnabledOnOs(OS.LINUX)
final class DevGatewaysIT {
    @TempDir
    private Path folder;

    private DevFolder project;

    @BeforeEach
    void createProject() throws IOException {
        project = DevFolder.create(folder);
        DevFolder.program(folder.resolve("bin/kvctl"), "exec " + DevFolder.line(Programs.kvctl()) + " \"$@\"");
    }

    @Test
    void aSecureClusterKeepsBothGatewaysAndTheirSecretsUntilItIsWiped() throws Exception {
        try (DevFolder dev = project) {
            Ended up = dev.succeeds("dev up --nodes 1 --secure --dynamodb --redis");
            JsonObject first = dev.status();
            DynamoClient client = clientOf(first);
            assertThat(up.out()).contains("DynamoDB clients use " + client.url(), "Redis clients use redis://");
            assertThat(up.err()).contains(client.secret()).doesNotContain("the cluster takes at most");
            assertThat(new DynamoClient(client.url(), client.accessKey(), "guessed")
                            .call("ListTables", "{}")
                            .outcome())
                    .isEqualTo("InvalidSignatureException");
            client.createTable("pages");
            client.succeed(
                    "PutItem",
                    "{'TableName': 'pages', 'Item': {'id': {'S': 'home'}, 'text': {'S': '" + "x".repeat(400_000)
                            + "'}}}");
            try (Jedis redis = new Jedis(URI.create(first.get("redisUrl").getAsString()), 60_000)) {
                assertThat(redis.incr("visits")).isOne();
            }
            for (String secret : List.of("dynamodb.keys", "dynamodb.token")) {
                assertThat(Files.getPosixFilePermissions(dev.cluster().resolve(secret)))
                        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
            }

            dev.succeeds("dev down");
            assertThat(List.of("redisPid", "dynamodbPid"))
                    .allSatisfy(
                            pid -> assertThat(ProcessIdentity.of(first.get(pid).getAsLong()))
                                    .isEmpty());
            assertThat(dev.kvctl("dev status").err()).contains("the gateway for DynamoDB clients does not run");

            dev.succeeds("dev up");
            JsonObject second = dev.status();
            dev.succeeds("dev up --dynamodb");
            assertThat(dev.status().get("dynamodbPid")).isNotNull().isEqualTo(second.get("dynamodbPid"));
            assertThat(clientOf(second).secret()).isEqualTo(client.secret());
            assertThat(clientOf(second)
                            .succeed("GetItem", "{'TableName': 'pages', 'Key': {'id': {'S': 'home'}}}")
                            .at("/Item/text/S")
                            .asString())
                    .hasSize(400_000);
        }
        assertThat(project.cluster()).doesNotExist();
    }

    @Test
    void aRunGivesItsCommandAGatewayAndNoCredentialsOfAws() throws Exception {
        String script =
                "curl -sS --noproxy '*' -H 'X-Amz-Target: DynamoDB_20120810.ListTables' -d '{}' \"$AWS_ENDPOINT_URL_DYNAMODB\"; echo;"
                        + " echo \"$AWS_ACCESS_KEY_ID $AWS_SECRET_ACCESS_KEY ${AWS_SESSION_TOKEN-none} $AWS_REGION $AWS_DEFAULT_REGION\";"
                        + " \"$KVCTL_HOME/kvctl\" dev status -o json | sed -n 's/.*\"dynamodbPid\": *\\([0-9]*\\).*/\\1/p'";
        List<String> command = new ArrayList<>(Programs.kvctl());
        command.addAll(List.of(
                "dev",
                "run",
                "--dynamodb",
                "--wait",
                DevFolder.PATIENCE,
                "--timeout",
                "30s",
                "--",
                "sh",
                "-c",
                script));

        Ended ended = Programs.run(
                command,
                Map.of(
                        "KVCTL_HOME", folder.resolve("bin").toString(),
                        "TMPDIR", folder.toString(),
                        "AWS_ACCESS_KEY_ID", "mine",
                        "AWS_SESSION_TOKEN", "mine",
                        "AWS_REGION", "eu-north-1"));

        assertThat(ended.exitCode()).as("%s", ended).isZero();
        List<String> lines = ended.out().lines().toList();
        assertThat(lines).hasSize(3).startsWith("{\"TableNames\":[]}", "dev dev none eu-north-1 eu-north-1");
        assertThat(ProcessIdentity.of(Long.parseLong(lines.get(2)))).isEmpty();
        assertThat(folder).isDirectoryNotContaining("glob:**/quorate-run-*");
    }

    private static DynamoClient clientOf(JsonObject status) {
        return new DynamoClient(
                URI.create(status.get("dynamodbUrl").getAsString()),
                status.get("dynamodbAccessKey").getAsString(),
                status.get("dynamodbSecret").getAsString());
    }
}
