package dev.quorate.cli.backup;

import com.github.luben.zstd.ZstdOutputStreamNoFinalizer;
import com.google.protobuf.CodedOutputStream;
import dev.quorate.files.DurableFiles;
import dev.quorate.files.FileMode;
import dev.quorate.proto.backup.v1.Entry;
import dev.quorate.proto.backup.v1.Part;
import dev.quorate.proto.files.CheckedJson;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Writes one part. It gets its name when it is complete and synced; closing it earlier deletes it. */
final class PartWriter implements AutoCloseable {
    private static final int BUFFER_BYTES = 128 << 10;

    private final Part.Builder part;
    private final DurableFiles.Draft draft;
    private final MessageDigest digest = CheckedJson.newDigest();
    private final OutputStream compressed;
    private final SortedMap<String, Long> keys = new TreeMap<>();

    /** @param part has its name and its range */
    PartWriter(Path folder, Part.Builder part) throws IOException {
        this.part = part;
        Path file = folder.resolve(part.getName());
        draft = DurableFiles.begin(file, DurableFiles.temporary(file), FileMode.OWNER_ONLY);
        OutputStream staysOpen = new DigestOutputStream(Channels.newOutputStream(draft.channel()), digest) {
            @Override
            public void close() {}
        };
        compressed =
                new BufferedOutputStream(new ZstdOutputStreamNoFinalizer(staysOpen).setChecksum(true), BUFFER_BYTES);
    }

    void add(Entry entry) throws IOException {
        entry.writeDelimitedTo(compressed);
        int bytes = entry.getSerializedSize();
        part.setPlainBytes(part.getPlainBytes() + CodedOutputStream.computeUInt32SizeNoTag(bytes) + bytes);
        part.setPartialKeys(part.getPartialKeys() + (entry.getPartial() ? 1 : 0));
        keys.merge(entry.getBucket(), 1L, Long::sum);
    }

    long plainBytes() {
        return part.getPlainBytes();
    }

    /** Null if it has no entries, and then no file remains. */
    @Nullable
    Part finish() throws IOException {
        if (keys.isEmpty()) {
            return null;
        }
        compressed.close();
        part.setFileBytes(draft.channel().size()).setSha256(HexFormat.of().formatHex(digest.digest()));
        keys.forEach(
                (bucket, count) -> part.addCountsBuilder().setBucket(bucket).setKeys(count));
        draft.replace();
        return part.build();
    }

    @Override
    public void close() throws IOException {
        try (draft) {
            compressed.close();
        }
    }
}
