package dev.quorate.server.storage.snapshot;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/** The files of one part, with paths relative to its folder. The constructor refuses a path that could lead out of that folder. */
public record PartFiles(CopiedTables tables, List<LinkedRun> runs) {
    private static final Pattern PATH = Pattern.compile("(runs/)?[A-Za-z0-9][A-Za-z0-9._-]*");

    /** The copy of {@code data.mdb}. */
    public record CopiedTables(String path, long bytes, int crc32c) {}

    /** A run or a value file. Summing it would take time in proportion to the keys, so only its own checksums protect it. */
    public record LinkedRun(String path, long bytes, long id, long entries) {}

    public PartFiles {
        runs = List.copyOf(runs);
        requirePlain(tables.path);
        runs.forEach(run -> requirePlain(run.path));
    }

    private static void requirePlain(String path) {
        if (!PATH.matcher(path).matches()) {
            throw new IllegalArgumentException("'" + path + "' is not the name of a file of a snapshot");
        }
    }

    public long bytes() {
        return tables.bytes + runs.stream().mapToLong(LinkedRun::bytes).sum();
    }

    public static int crc32c(Path file, LongConsumer summed) throws IOException {
        CRC32C crc = new CRC32C();
        ByteBuffer buffer = ByteBuffer.allocate(1 << 18);
        try (FileChannel channel = FileChannel.open(file)) {
            while (channel.read(buffer.clear()) >= 0) {
                summed.accept(buffer.position());
                crc.update(buffer.flip());
            }
        }
        return (int) crc.getValue();
    }
}
