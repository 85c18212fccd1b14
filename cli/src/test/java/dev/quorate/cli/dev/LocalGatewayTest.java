package dev.quorate.cli.dev;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.gson.JsonObject;
import dev.quorate.cli.StartsProcesses;
import dev.quorate.cli.local.ClusterFile;
import dev.quorate.cli.local.ClusterFolder;
import dev.quorate.cli.local.CompanionFile;
import dev.quorate.cli.local.GatewayKind;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every {@code dev up} starts the gateway that the folder records, so one that cannot start must not trap the cluster. */
@StartsProcesses
class LocalGatewayTest {
    @TempDir
    private Path temporary;

    @Test
    void aFirstGatewayThatFailsIsForgotten() throws IOException {
        ClusterFolder folder = new ClusterFolder(temporary);

        CommandFailure failure = failToStart(folder);

        assertThat(failure.text()).contains("wrong type of bucket");
        assertThat(failure.nextStep()).contains("kvctl dev up --redis");
        assertThat(GatewayKind.REDIS.file(folder)).doesNotExist();
    }

    @Test
    void aKnownGatewayThatFailsStaysAndTheErrorSaysHowToDropIt() throws IOException {
        ClusterFolder folder = new ClusterFolder(temporary);
        new CompanionFile(List.of(), temporary.toString(), null).write(folder, GatewayKind.REDIS.file(folder));

        assertThat(failToStart(folder).nextStep()).contains("delete " + GatewayKind.REDIS.file(folder));
        assertThat(GatewayKind.REDIS.file(folder)).exists();
    }

    @Test
    void theGatewayOfASecureClusterGetsAPasswordThatOnlyItsOwnerCanRead() throws IOException {
        ClusterFolder folder = new ClusterFolder(temporary);
        Files.createFile(folder.authority());
        new CompanionFile(List.of(), temporary.toString(), null).write(folder, folder.gateway());
        failToStart(folder);
        JsonObject status = new JsonObject();
        LocalGateway.addTo(status, folder);

        assertThat(CompanionFile.ofGateway(folder).orElseThrow().options())
                .contains("--password-file=" + folder.gatewayPassword());
        assertThat(Files.getPosixFilePermissions(folder.gatewayPassword()))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(status.get("redisUrl").getAsString())
                .startsWith("redis://default:"
                        + Files.readString(folder.gatewayPassword()).strip() + "@127.0.0.1:");
    }

    private CommandFailure failToStart(ClusterFolder folder) throws IOException {
        Path launcher = Files.writeString(temporary.resolve("kvctl"), "#!/bin/sh\necho wrong type of bucket\nexit 2\n");
        Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwx------"));
        ClusterFile cluster = new ClusterFile("id", 1, List.of(), Optional.empty());
        return catchThrowableOfType(
                CommandFailure.class,
                () -> new LocalGateway(folder, GatewayKind.REDIS, launcher, line -> {})
                        .start(cluster, Patience.LIMIT, Patience.LIMIT));
    }
}
