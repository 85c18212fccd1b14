package dev.quorate.server.app;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ring.Feature;
import dev.quorate.core.ring.NodeStatus;
import dev.quorate.core.ring.RingState;
import dev.quorate.server.config.ConfigFile;
import dev.quorate.server.config.NodeSettings;
import dev.quorate.server.grpc.Comeback;
import dev.quorate.server.grpc.peer.PeerFixture;
import dev.quorate.server.storage.FormerData;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Whether a node with seeds starts over, and what becomes of its data. */
class DismissalTest {
    private static final RingState RING =
            PeerFixture.ring(2).edit().level(Feature.LATEST_LEVEL).build();

    @TempDir
    private Path folder;

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            vacant                          | true  |         | DATA_EXPENDABLE | true  | REPLACED
            vacant, and told not to         | false |         | DATA_EXPENDABLE | false |
            another disk has its place      | true  |         | NONE            | false |
            replaced by the cluster         | true  | REMOVED | DATA_EXPENDABLE | true  | REPLACED
            replaced by an operator         | true  | REMOVED | KEEPING_DATA    | true  | REMOVED
            the same without replace-after  | true  | REMOVED | NONE            | true  |
            and at its next start           | true  | REMOVED | NONE            | false | REMOVED
            it has just left                | true  | LEFT    | NONE            | true  |
            and at its next start           | true  | LEFT    | NONE            | false | LEFT
            """)
    void table(
            String situation,
            boolean again,
            NodeStatus status,
            Comeback comeback,
            boolean hasTakenPart,
            FormerData.Fate expected)
            throws Exception {
        Path file = Files.writeString(
                folder.resolve("kvnode.yaml"),
                "join: {seeds: ['127.0.0.1:7411'], token: a-token-of-this-test, again: " + again + "}\n"
                        + "storage: {dir: data}\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        NodeSettings settings = ConfigFile.read(file, Map.of(), warning -> {});

        Dismissal dismissal = new Dismissal(status, comeback, hasTakenPart, true);
        assertThat(dismissal.startsOverAs(settings, RING).orElse(null)).isEqualTo(expected);
    }
}
