package dev.quorate.integration.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Damages the files in which a node keeps its records. */
final class RecordFiles {
    private static final int PAGE_BYTES = 4096;

    private RecordFiles() {}

    /** The runs and LMDB's main file. */
    static List<Path> of(Path data) throws IOException {
        try (Stream<Path> files = Files.walk(data.resolve("lmdb"))) {
            return files.filter(
                            file -> file.endsWith("data.mdb") || file.toString().endsWith(".run"))
                    .toList();
        }
    }

    private static List<Path> runs(Path data) throws IOException {
        return of(data).stream()
                .filter(file -> file.toString().endsWith(".run"))
                .toList();
    }

    static void shortenRuns(Path data) throws IOException {
        assertThat(runs(data)).isNotEmpty();
        for (Path file : runs(data)) {
            try (RandomAccessFile content = new RandomAccessFile(file.toFile(), "rw")) {
                content.setLength(PAGE_BYTES);
            }
        }
    }

    /** Fails unless a run has the value. */
    static void zeroPagesOfRunsWith(Path data, String value) throws IOException {
        int zeroed = 0;
        for (Path file : runs(data)) {
            try (RandomAccessFile content = new RandomAccessFile(file.toFile(), "rw")) {
                byte[] page = new byte[PAGE_BYTES];
                while (content.read(page) == PAGE_BYTES) {
                    if (new String(page, StandardCharsets.ISO_8859_1).contains(value)) {
                        content.seek(content.getFilePointer() - PAGE_BYTES);
                        content.write(new byte[PAGE_BYTES]);
                        zeroed++;
                    }
                }
            }
        }
        assertThat(zeroed).as("pages with '%s'", value).isPositive();
    }
}
