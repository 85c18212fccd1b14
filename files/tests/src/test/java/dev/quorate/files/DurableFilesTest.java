package dev.quorate.files;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DurableFilesTest {
    private static final byte[] NEW = "new".getBytes(UTF_8);

    @TempDir
    Path temporary;

    private Path desk;
    private Path file;

    @BeforeEach
    void createDesk() throws IOException {
        desk = Files.createDirectory(temporary.toRealPath().resolve("desk"));
        file = desk.resolve("file");
    }

    @Test
    void aReplacementIsSyncedUnderItsTemporaryNameAndThenItsFolder() throws IOException {
        Files.writeString(file, "former");
        Files.writeString(DurableFiles.temporary(file), "left by a crash");

        assertThat(syncsOf(() -> DurableFiles.replace(file, NEW))).containsExactly("desk/file.tmp", "desk");

        assertThat(file).hasContent("new");
        assertThat(modeOf(file)).isEqualTo("rw-------");
        assertThat(names()).containsExactly("file");
    }

    @Test
    void aNewFileIsSyncedUnderItsTemporaryNameAndThenItsFolder() throws IOException {
        assertThat(syncsOf(() -> DurableFiles.create(file, NEW, FileMode.OWNER_ONLY)))
                .containsExactly("desk/quorate-N.tmp", "desk");

        assertThat(file).hasContent("new");
        assertThat(names()).containsExactly("file");
    }

    @Test
    void aNewFileDoesNotReplaceOneThatAppearedMeanwhile() throws IOException {
        try (DurableFiles.Draft draft =
                DurableFiles.begin(file, DurableFiles.uniqueTemporary(file), FileMode.OWNER_ONLY)) {
            Files.writeString(file, "of another command");
            assertThatThrownBy(draft::create)
                    .isInstanceOf(FileAlreadyExistsException.class)
                    .hasMessage(file.toString());
        }

        assertThat(file).hasContent("of another command");
        assertThat(names()).containsExactly("file");
    }

    @Test
    void anErrorNamesTheFileThatTheUserKnows() {
        Path lost = desk.resolve("absent/file");

        assertThatThrownBy(() -> DurableFiles.create(lost, NEW, FileMode.OWNER_ONLY))
                .isInstanceOf(NoSuchFileException.class)
                .hasMessage(lost.toString());
    }

    @Test
    void aUsersFileKeepsItsModeAndItsLink() throws IOException {
        Files.setPosixFilePermissions(Files.writeString(file, "former"), PosixFilePermissions.fromString("r--r-----"));
        Path link = Files.createSymbolicLink(temporary.resolve("link"), file);

        assertThat(syncsOf(() -> DurableFiles.replaceKeepingAccess(link, NEW)))
                .containsExactly("desk/quorate-N.tmp", "desk");

        assertThat(link).isSymbolicLink().hasContent("new");
        assertThat(modeOf(file)).isEqualTo("r--r-----");
    }

    @Test
    void aFileInItsOwnBlockHasOnlyItsContentAndCanBeOverwritten() throws IOException {
        DurableFiles.replaceInOwnBlock(file, "former".getBytes(UTF_8));
        assertThat(file).hasBinaryContent("former".getBytes(UTF_8));

        assertThat(syncsOf(() -> DurableFiles.overwrite(file, NEW))).containsExactly("desk/file");
        assertThat(file).hasBinaryContent(NEW);
    }

    @Test
    void theParentOfEachNewFolderIsSynced() throws IOException {
        Path deepest = desk.resolve("backups/of/friday");

        assertThat(syncsOf(() -> DurableFiles.createPrivateFolder(deepest)))
                .containsExactlyInAnyOrder("desk", "desk/backups", "desk/backups/of");

        assertThat(modeOf(deepest)).isEqualTo("rwx------");
        assertThat(syncsOf(() -> DurableFiles.createFolders(deepest, FileMode.ALL_READ)))
                .isEmpty();
        assertThat(modeOf(deepest)).isEqualTo("rwx------");
    }

    @Test
    void eachAppendIsSyncedAndTheFirstOneWithItsFolder() throws IOException {
        assertThat(syncsOf(() -> DurableFiles.append(file, NEW, FileMode.GROUP_READS)))
                .containsExactly("desk/file", "desk");
        assertThat(syncsOf(() -> DurableFiles.append(file, NEW, FileMode.GROUP_READS)))
                .containsExactly("desk/file");

        assertThat(file).hasContent("newnew");
    }

    @Test
    void aDeviceIsAppendedToWithoutASync() throws IOException {
        Files.createSymbolicLink(file, Path.of("/dev/null"));

        assertThat(syncsOf(() -> DurableFiles.append(file, NEW, FileMode.GROUP_READS)))
                .isEmpty();
    }

    @Test
    void theFirstAppendThroughALinkSyncsTheFolderOfTheRealFile() throws IOException {
        Path logs = Files.createDirectory(desk.resolve("logs"));
        Files.createSymbolicLink(file, logs.resolve("audit"));

        assertThat(syncsOf(() -> DurableFiles.append(file, NEW, FileMode.GROUP_READS)))
                .containsExactly("desk/file", "desk/logs");
    }

    @ParameterizedTest
    @CsvSource({
        "Invalid argument, true",
        "Operation not supported, true",
        "Not supported, true",
        "Function not implemented, true",
        "Input/output error, false",
        "No space left on device, false"
    })
    void onlyAFolderThatSupportsNoSyncIsTolerated(String reason, boolean tolerated) {
        assertThat(DurableFiles.meansNoSyncOfFolders(new IOException(reason))).isEqualTo(tolerated);
        assertThat(DurableFiles.meansNoSyncOfFolders(new FileSystemException("not supported", null, reason)))
                .isEqualTo(tolerated);
    }

    @Test
    void aFailedSyncOfTheFolderSaysThatTheFileWasWritten() throws IOException {
        // The new name leads through the former one, so its folder cannot be opened after the rename.
        Path former = Files.createDirectory(desk.resolve("former"));

        assertThatThrownBy(() -> DurableFiles.rename(former, former.resolve("../renamed")))
                .isInstanceOf(NotSyncedException.class)
                .hasMessageContaining("renamed was written, but its folder could not be synced");

        assertThat(names()).containsExactly("renamed");
    }

    private interface Write {
        void run() throws IOException;
    }

    /** What the write has synced, in order, as the JVM's flight recorder saw it. */
    private List<String> syncsOf(Write write) throws IOException {
        Path events = Files.createTempFile(temporary, "syncs", ".jfr");
        try (Recording recording = new Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold();
            recording.start();
            write.run();
            recording.stop();
            recording.dump(events);
        }
        Path top = temporary.toRealPath();
        return RecordingFile.readAllEvents(events).stream()
                .filter(event -> event.getEventType().getName().equals("jdk.FileForce"))
                .sorted(Comparator.comparing(RecordedEvent::getStartTime))
                .map(event -> Path.of(event.getString("path")))
                .filter(path -> path.startsWith(top))
                .map(path -> top.relativize(path).toString().replaceAll("quorate-\\w+", "quorate-N"))
                .toList();
    }

    private List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(desk)) {
            return files.map(each -> desk.relativize(each).toString()).toList();
        }
    }

    private static String modeOf(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }
}
