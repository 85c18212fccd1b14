package dev.quorate.proto.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.quorate.proto.backup.v1.Manifest;
import dev.quorate.proto.backup.v1.Part;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckedJsonTest {
    private static final Manifest MANIFEST = Manifest.newBuilder()
            .setFormat("quorate.backup.v1")
            .addParts(Part.newBuilder().setSha256("ab").setFileBytes(7))
            .build();

    @TempDir
    Path folder;

    @Test
    void everyFlippedBitAndEveryTruncationIsFound() throws IOException {
        Path file = folder.resolve("backup.json");
        Files.write(file, CheckedJson.bytesOf(MANIFEST));
        byte[] intact = Files.readAllBytes(file);
        for (int bit = 0; bit < 8 * intact.length; bit++) {
            byte[] flipped = intact.clone();
            flipped[bit / 8] ^= (byte) (1 << bit % 8);
            assertRefused(file, flipped);
        }
        // The last byte is a line end, which carries nothing.
        for (int length = 0; length < intact.length - 1; length++) {
            assertRefused(file, Arrays.copyOf(intact, length));
        }
    }

    @Test
    void byteOrderMarkAndLineEndsOfWindowsDoNotCount() throws IOException {
        Path file = folder.resolve("backup.json");
        Files.write(file, CheckedJson.bytesOf(MANIFEST));
        Files.writeString(file, "\uFEFF" + Files.readString(file).replace("\n", "\r\n") + " \r\n");
        assertThat(CheckedJson.read(file, Manifest.newBuilder()).build()).isEqualTo(MANIFEST);
    }

    @Test
    void aLargerFileIsRefusedUnread() throws IOException {
        Path file = folder.resolve("backup.json");
        try (RandomAccessFile sparse = new RandomAccessFile(file.toFile(), "rw")) {
            sparse.setLength(CheckedJson.MOST_BYTES + 1L);
        }
        assertThatIOException()
                .isThrownBy(() -> CheckedJson.read(file, Manifest.newBuilder()))
                .withMessageContaining("more than the limit of " + CheckedJson.MOST_BYTES);
    }

    private static void assertRefused(Path file, byte[] content) throws IOException {
        // Some file systems write a file to the disk at once if it was truncated.
        Files.delete(file);
        Files.write(file, content);
        assertThatIOException()
                .isThrownBy(() -> CheckedJson.read(file, Manifest.newBuilder()))
                .withMessageContaining("SHA-256");
    }
}
