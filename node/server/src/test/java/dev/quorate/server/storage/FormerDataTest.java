package dev.quorate.server.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FormerDataTest {
    private static final NodeId NODE = new NodeId(4);

    @TempDir
    Path directory;

    @BeforeEach
    void fill() throws IOException {
        Files.writeString(Files.createDirectories(directory.resolve("lmdb")).resolve("data.mdb"), "records");
        Files.writeString(directory.resolve("joined"), "settings");
        Files.createDirectories(directory.resolve("lost+found"));
    }

    @Test
    void deletingTheDataOfLeaversKeepsThatOfRemovedNodes() throws IOException {
        FormerData.moveAside(directory, NODE, FormerData.Fate.REMOVED);
        fill();
        FormerData.moveAside(directory, NODE, FormerData.Fate.REMOVED);
        fill();
        FormerData.moveAside(directory, NODE, FormerData.Fate.LEFT);
        assertThat(directory.resolve("left-n4/joined")).exists();

        FormerData.delete(directory, FormerData.Fate.LEFT);

        assertThat(directory.toFile().list())
                .containsExactlyInAnyOrder("LOCK", "lost+found", "removed-n4", "removed-n4.2");
        assertThat(directory.resolve("removed-n4/lmdb/data.mdb")).hasContent("records");
    }

    @Test
    void snapshotsGoWithTheDataWhoseRunsTheyShare() throws IOException {
        Path part = Files.createDirectories(directory.resolve("snapshots/friday"));
        Files.createLink(part.resolve("1.run"), directory.resolve("lmdb/data.mdb"));

        FormerData.moveAside(directory, NODE, FormerData.Fate.REPLACED);

        assertThat(directory.resolve("replaced-n4/snapshots/friday/1.run")).exists();
        assertThat(FormerData.bytes(directory, FormerData.Fate.REPLACED))
                .isEqualTo("records".length() + "settings".length());
    }

    @Test
    void theDataOfANodeThatLeftGoesAtOnceIfItsSuccessorNeedsTheRoom() throws IOException {
        FormerData.moveAside(directory, NODE, FormerData.Fate.REPLACED);
        fill();
        FormerData.moveAside(directory, NODE, FormerData.Fate.REMOVED);
        fill();
        FormerData.moveAside(directory, NODE, FormerData.Fate.LEFT);
        long bytes = "records".length() + "settings".length();

        FormerData.makeRoom(directory, 1 << 20);
        assertThat(directory.resolve("left-n4")).exists();

        FormerData.makeRoom(directory, bytes - 1);
        assertThat(directory.resolve("left-n4")).doesNotExist();
        assertThat(FormerData.bytes(directory, FormerData.Fate.REPLACED)).isEqualTo(bytes);
        assertThat(directory.resolve("removed-n4/lmdb/data.mdb")).hasContent("records");
    }

    @Test
    void aStartCompletesAMoveThatACrashInterrupted() throws IOException {
        Files.writeString(directory.resolve("moving-aside"), "removed-n4");
        Files.move(
                directory.resolve("lmdb"),
                Files.createDirectory(directory.resolve("removed-n4")).resolve("lmdb"));

        FormerData.complete(directory);

        assertThat(directory.resolve("removed-n4").toFile().list()).containsExactlyInAnyOrder("lmdb", "joined");
        assertThat(directory.toFile().list()).containsExactlyInAnyOrder("LOCK", "lost+found", "removed-n4");
    }
}
