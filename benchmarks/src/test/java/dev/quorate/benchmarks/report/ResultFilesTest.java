package dev.quorate.benchmarks.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ResultFilesTest {
    @TempDir
    Path folder;

    @Test
    void aFormerResultIsReplacedAsAWhole() throws IOException {
        Path file = folder.resolve("timeline.csv");
        ResultFiles.write(file, "former");
        Path former = Files.createLink(folder.resolve("former"), file);

        ResultFiles.write(file, List.of("header"));
        ResultFiles.append(file, List.of("1", "2"));

        assertThat(Files.readString(file)).isEqualTo("header\n1\n2\n");
        assertThat(former).hasContent("former");
    }

    @Test
    void aFileBehindALinkIsWrittenInPlace() throws IOException {
        Path file = Files.writeString(folder.resolve("output"), "a longer former text");
        Path heldOpen = Files.createLink(folder.resolve("held"), file);

        ResultFiles.write(Files.createSymbolicLink(folder.resolve("stdout"), file), "new");

        assertThat(heldOpen).hasContent("new");
    }

    @Test
    void aDeviceIsOnlyWritten() throws IOException {
        Path device = Files.createSymbolicLink(folder.resolve("device"), Path.of("/dev/null"));

        ResultFiles.write(device, "new");

        assertThat(device).isSymbolicLink();
    }
}
