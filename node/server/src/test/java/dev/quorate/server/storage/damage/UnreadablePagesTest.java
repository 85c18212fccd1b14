package dev.quorate.server.storage.damage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UnreadablePagesTest {
    private static final int PAGE = 4096;

    @Test
    void onlyTheBadPageAndTheMissingEndBecomeZeros(@TempDir Path folder) throws IOException {
        byte[] content = new byte[300 * PAGE + 10];
        Arrays.fill(content, (byte) 7);
        Path file = Files.write(folder.resolve("run"), content);
        int badByte = 260 * PAGE + 512;

        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            UnreadablePages.PageSource disk = (target, position) -> {
                if (position <= badByte && badByte < position + target.remaining()) {
                    throw new IOException("Input/output error");
                }
                return channel.read(target, position);
            };
            try (FileChannel copy = FileChannel.open(
                    file.resolveSibling("copy"), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
                assertThat(UnreadablePages.copyReadable(disk, content.length, copy))
                        .isEqualTo(PAGE);
            }
            assertThat(UnreadablePages.replaceByZeros(disk, channel, content.length + 90))
                    .isEqualTo(PAGE + 90);
        }

        Arrays.fill(content, 260 * PAGE, 261 * PAGE, (byte) 0);
        assertThat(Arrays.mismatch(Files.readAllBytes(file), Arrays.copyOf(content, content.length + 90)))
                .isEqualTo(-1);
        assertThat(Arrays.mismatch(Files.readAllBytes(file.resolveSibling("copy")), content))
                .isEqualTo(-1);
    }

    @Test
    void aFileThatASnapshotSharesIsRepairedInACopy(@TempDir Path both) throws IOException {
        Path run = Files.writeString(both.resolve("run"), "records");
        Path linked = Files.createLink(both.resolve("linked"), run);

        assertThat(UnreadablePages.replaceByZeros(run, 7)).isZero();
        assertThat(Files.isSameFile(run, linked)).isTrue();
        assertThat(UnreadablePages.replaceByZeros(run, 9)).isEqualTo(2);

        assertThat(run).hasContent("records\0\0");
        assertThat(linked).hasContent("records");
    }

    @Test
    void onlyAFaultInAMappedFileIsBlamedOnTheDisk() {
        Path data = Path.of("data");
        Error fault =
                new InternalError("a fault occurred in a recent unsafe memory access operation in compiled Java code");
        assertThat(UnreadablePages.explain(data, new IllegalStateException(fault)))
                .hasMessageContainingAll("runs", "check the disk", "--salvage");
        Error other = new InternalError("something else");
        assertThat(UnreadablePages.explain(data, other)).isSameAs(other);
    }
}
