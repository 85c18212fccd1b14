package dev.quorate.server.storage;

import dev.quorate.core.model.ByteReader;
import dev.quorate.core.model.ByteWriter;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Check;
import dev.quorate.core.version.CorruptRecordException;
import dev.quorate.core.version.RecordCodec;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.files.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The folder of a data directory that holds rescued writes. Each file is small, and is replaced as a whole. It has the format, the number of its records,
 * the cluster's id, and the records, each with its length and its own checksum.
 */
public final class RescueFiles {
    /** A file is full with so many records, or bytes. One call of an operator handles one file. */
    public static final int MOST_RECORDS = 256;

    public static final int MOST_BYTES = 256 << 10;

    private static final int FORMAT = 1;
    private static final int HEAD_BYTES = 3;
    private static final int LONGEST_ID = 1024;
    private static final String SUFFIX = ".writes";

    private final Path folder;
    private final String clusterId;

    public RescueFiles(Path directory, String clusterId) {
        this.folder = directory.resolve("rescued");
        this.clusterId = clusterId;
    }

    public Path folder() {
        return folder;
    }

    /** The number of records in each file, by its name. A file whose beginning is damaged counts as one. */
    public NavigableMap<String, Integer> counts() throws IOException {
        NavigableMap<String, Integer> counts = new TreeMap<>();
        if (!Files.isDirectory(folder)) {
            return counts;
        }
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, "?*" + SUFFIX)) {
            for (Path file : files) {
                String name = file.getFileName().toString();
                counts.put(name.substring(0, name.length() - SUFFIX.length()), countIn(file));
            }
        }
        return counts;
    }

    private static int countIn(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            return head(new ByteReader(Bytes.owning(in.readNBytes(HEAD_BYTES))));
        } catch (IOException | IllegalArgumentException damaged) {
            return 1;
        }
    }

    private static int head(ByteReader in) {
        in.intBetween(FORMAT, FORMAT, "format");
        return in.intBetween(1, MOST_RECORDS, "number of records");
    }

    public List<StoredRecord> read(String name) throws IOException {
        Path file = folder.resolve(name + SUFFIX);
        try {
            return decode(Bytes.owning(Files.readAllBytes(file)));
        } catch (IllegalArgumentException | CorruptRecordException unusable) {
            throw new IOException(file + " cannot be used: " + unusable.getMessage(), unusable);
        }
    }

    /** On disk when it returns. Without records, the file is deleted. */
    public void write(String name, List<StoredRecord> records) throws IOException {
        DataDirectory.create(folder);
        if (records.isEmpty()) {
            Files.deleteIfExists(folder.resolve(name + SUFFIX));
            DurableFiles.sync(folder);
        } else {
            DurableFiles.replace(folder.resolve(name + SUFFIX), encode(records).unsafeArray());
        }
    }

    /** Leaves a file that cannot be read, so that the status names it until an operator discards it. */
    public void markIncomplete(String name) throws IOException {
        DataDirectory.create(folder);
        DurableFiles.replace(folder.resolve(name + "-incomplete" + SUFFIX), new byte[0]);
    }

    Bytes encode(List<StoredRecord> records) {
        ByteWriter out = new ByteWriter(1024);
        out.varint(FORMAT);
        out.varint(records.size());
        out.text(clusterId);
        RecordCodec codec = new RecordCodec();
        records.forEach(record -> out.sized(codec.encode(record)));
        return out.bytes();
    }

    List<StoredRecord> decode(Bytes content) {
        ByteReader in = new ByteReader(content);
        int count = head(in);
        String writtenIn = in.text(LONGEST_ID, "cluster id");
        Check.argument(writtenIn.equals(clusterId), "it is from cluster %s", writtenIn);
        RecordCodec codec = new RecordCodec();
        List<StoredRecord> records = new ArrayList<>();
        while (records.size() < count) {
            records.add(codec.decode(in.sized("bytes of a record")));
        }
        in.end();
        return records;
    }
}
