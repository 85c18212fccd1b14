package dev.quorate.server.app;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.ring.Feature;
import dev.quorate.server.storage.migration.OldDirectory;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an operator sees of a start on the data of an earlier release. */
class MigratingStartTest {
    private static final int OLD = Feature.OLDEST_LEVEL - 1;

    @TempDir
    Path folder;

    private final StringWriter err = new StringWriter();

    @Test
    void aRefusalEndsWithTheCodeAfterWhichASupervisorDoesNotRestart() throws Exception {
        assertThat(runOnOldData(yaml -> yaml)).isEqualTo(Kvnode.EXIT_USAGE);

        assertThat(err.toString())
                .contains("has level " + OLD, "Nothing was changed", "storage.migrateTo")
                .doesNotContain("\tat ");
    }

    @Test
    void theMonitoringPortOpensBeforeTheMigration() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            int exitCode = runOnOldData(
                    yaml -> yaml.replace("storage: {", "storage: {migrateTo: " + Feature.LATEST_LEVEL + ", ")
                            + "metrics: {listen: '127.0.0.1:" + taken.getLocalPort() + "'}\n");

            assertThat(exitCode).isEqualTo(Kvnode.EXIT_FAILURE);
            assertThat(err.toString()).contains("metrics.listen");
        }
    }

    /** The start must fail, and leave the directory as it is. */
    private int runOnOldData(UnaryOperator<String> change) throws Exception {
        Path data = folder.resolve("data");
        var unused = OldDirectory.atLevel(data, 1, OldDirectory.Shape.TREE, OLD);
        Map<Path, Bytes> before = OldDirectory.filesOf(data);
        Thread.UncaughtExceptionHandler handler = Thread.getDefaultUncaughtExceptionHandler();
        try (LocalNodes nodes = LocalNodes.withoutStarting(folder, 1, "replicas: 1\n")) {
            Path file = Files.writeString(folder.resolve("kvnode.yaml"), change.apply(nodes.yaml(1)));
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));

            int exitCode =
                    Kvnode.commandLine().setErr(new PrintWriter(err)).execute("run", "--config", file.toString());

            assertThat(OldDirectory.filesOf(data).equals(before))
                    .as("the files are unchanged")
                    .isTrue();
            return exitCode;
        } finally {
            Thread.setDefaultUncaughtExceptionHandler(handler);
        }
    }
}
