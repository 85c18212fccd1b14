package dev.quorate.core.storage;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The marks for one linked cluster: the keys whose records this node has to send there. A key has one mark however often it is written, so the table
 * needs no limit. Its keys have the form of those in {@link HintTable}.
 */
public record MarkTable(Storage storage, int cluster) {
    private static final Storage.ScanBudget PAGE = new Storage.ScanBudget(2048, 1 << 20);

    /**
     * @param sinceMillis Unix time of the first write that the other cluster lacks, or {@link #UNDATED}
     * @param bytes of the record when it was marked
     */
    public record Mark(KeyHash hash, long sinceMillis, int bytes) {
        /** A comparison made the mark; it does not count for the lag. */
        public static final long UNDATED = Long.MAX_VALUE;
    }

    /** @param last the place to continue; null at the end */
    public record MarkPage(List<Mark> marks, @Nullable KeyHash last) {}

    public void put(WriteBatch batch, Mark mark) {
        ByteBuffer value = ByteBuffer.allocate(Long.BYTES + Integer.BYTES)
                .putLong(mark.sinceMillis)
                .putInt(mark.bytes);
        batch.andPut(Table.MARKS, keyOf(mark.hash), Bytes.owning(value.array()));
    }

    public void delete(WriteBatch batch, KeyHash hash) {
        batch.andDelete(Table.MARKS, keyOf(hash));
    }

    /** In the order of the hashes. {@code after} null begins. */
    public CompletionStage<MarkPage> page(@Nullable KeyHash after) {
        Storage.KeyRange all = new Storage.KeyRange(HintTable.prefix(cluster), HintTable.prefix(cluster + 1));
        return storage.scan(Table.MARKS, after == null ? all : all.after(keyOf(after)), PAGE)
                .thenApply(page -> {
                    Bytes last = page.resumeAfter();
                    return new MarkPage(
                            page.entries().stream().map(MarkTable::decode).toList(),
                            last == null ? null : HintTable.hashIn(last));
                });
    }

    private static Mark decode(Storage.Entry entry) {
        ByteBuffer value = entry.value().asReadOnlyBuffer();
        return new Mark(HintTable.hashIn(entry.key()), value.getLong(), value.getInt());
    }

    private Bytes keyOf(KeyHash hash) {
        return HintTable.prefix(cluster).concat(hash.toBytes());
    }
}
