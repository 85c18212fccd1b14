package dev.quorate.cli.backup;

import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.ExtensionRegistryLite;
import dev.quorate.proto.backup.v1.Entry;
import dev.quorate.proto.backup.v1.Part;
import dev.quorate.proto.files.CheckedJson;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads one part, and compares it with the manifest: its size and digest before the first entry, its counts after the last. */
final class PartReader implements AutoCloseable {
    /** Twice the largest answer of a node. */
    private static final int MOST_ENTRY_BYTES = 8 << 20;

    private final Path file;
    private final Part part;
    private final InputStream plain;
    private final CodedInputStream entries;
    private final Map<String, Long> keys = new HashMap<>();

    PartReader(Path folder, Part part) throws IOException {
        checkFile(folder, part);
        this.part = part;
        file = folder.resolve(part.getName());
        plain = new ZstdInputStreamNoFinalizer(Files.newInputStream(file));
        entries = CodedInputStream.newInstance(plain, 128 << 10);
        entries.setSizeLimit(MOST_ENTRY_BYTES);
    }

    /** @throws IOException if it is not the file that was written */
    static void checkFile(Path folder, Part part) throws IOException {
        Path file = folder.resolve(part.getName());
        long bytes = Files.size(file);
        if (bytes != part.getFileBytes()) {
            throw new IOException(file + " has " + bytes + " bytes instead of " + part.getFileBytes());
        }
        MessageDigest digest = CheckedJson.newDigest();
        try (InputStream in = new DigestInputStream(Files.newInputStream(file), digest)) {
            in.transferTo(OutputStream.nullOutputStream());
        }
        if (!HexFormat.of().formatHex(digest.digest()).equals(part.getSha256())) {
            throw new IOException(file + " is damaged: it does not match its SHA-256");
        }
    }

    /** Null after the last one. */
    @Nullable
    Entry next() throws IOException {
        Entry entry;
        try {
            entries.resetSizeCounter();
            entry = entries.isAtEnd()
                    ? null
                    : entries.readMessage(Entry.parser(), ExtensionRegistryLite.getEmptyRegistry());
        } catch (IOException e) {
            throw new IOException(file + " is malformed: " + e.getMessage(), e);
        }
        if (entry != null) {
            keys.merge(entry.getBucket(), 1L, Long::sum);
            return entry;
        }
        Map<String, Long> listed = Backup.keysByBucket(
                List.of(part.toBuilder().clearSupersededBuckets().build()));
        if (!keys.equals(listed)) {
            throw new IOException(file + " has the keys " + keys + " instead of " + listed);
        }
        return null;
    }

    @Override
    public void close() throws IOException {
        plain.close();
    }
}
