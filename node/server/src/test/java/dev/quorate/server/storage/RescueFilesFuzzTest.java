package dev.quorate.server.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.Fuzzing;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.version.Actor;
import dev.quorate.core.version.CausalContext;
import dev.quorate.core.version.CorruptRecordException;
import dev.quorate.core.version.Dot;
import dev.quorate.core.version.Sibling;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.core.version.VersionRules;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Files of rescued writes may be damaged, and operators move them between directories. */
class RescueFilesFuzzTest {
    @TempDir
    private Path directory;

    private static List<StoredRecord> records(int count) {
        VersionRules rules = new VersionRules((kept, dropped) -> {});
        return IntStream.rangeClosed(1, count)
                .mapToObj(number -> rules.put(
                        null,
                        new Key(1, Bytes.utf8("key" + number)),
                        CausalContext.EMPTY,
                        new Dot(new Actor(1, 4, 7), number),
                        1,
                        Sibling.Content.VALUE,
                        Bytes.utf8("value"),
                        1))
                .toList();
    }

    @Test
    void anyBytes() throws Exception {
        RescueFiles files = new RescueFiles(directory, "one");
        Fuzzing.of(
                        bytes -> files.decode(Bytes.owning(bytes)),
                        IllegalArgumentException.class,
                        CorruptRecordException.class)
                .from(List.of(files.encode(records(3)).toByteArray()));
    }

    @Test
    void aFileThatIsIncompleteOrFromAnotherClusterIsCountedButNotUsed() throws Exception {
        RescueFiles files = new RescueFiles(directory, "one");
        files.write("full", records(RescueFiles.MOST_RECORDS));
        files.markIncomplete("n4");

        assertThat(files.counts()).isEqualTo(Map.of("n4-incomplete", 1, "full", RescueFiles.MOST_RECORDS));
        assertThat(files.read("full")).isEqualTo(records(RescueFiles.MOST_RECORDS));
        assertThatThrownBy(() -> files.read("n4-incomplete"))
                .hasMessageContaining("n4-incomplete.writes cannot be used");
        assertThatThrownBy(() -> new RescueFiles(directory, "other").read("full"))
                .hasMessageContaining("it is from cluster one");
    }

    @Test
    void theFolderMayBeALinkToAnotherVolume(@TempDir Path volume) throws Exception {
        RescueFiles files = new RescueFiles(directory, "one");
        Files.createSymbolicLink(files.folder(), volume);

        files.write("some", records(2));
        files.markIncomplete("n4");
        FormerData.moveAside(directory, new NodeId(4), FormerData.Fate.REPLACED);

        assertThat(volume.resolve("some.writes")).isRegularFile();
        assertThat(files.counts()).isEqualTo(Map.of("n4-incomplete", 1, "some", 2));
        assertThat(files.read("some")).isEqualTo(records(2));
    }
}
