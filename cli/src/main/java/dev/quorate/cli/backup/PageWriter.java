package dev.quorate.cli.backup;

import dev.quorate.cli.connect.Pace;
import dev.quorate.cli.terminal.Key;
import dev.quorate.proto.backup.v1.Entry;
import dev.quorate.proto.kv.v1.ScanResponse;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** Adds the pages of scans and feeds to parts, within the limit on bytes, and counts their keys. Threads may share it. */
record PageWriter(long partBytes, AtomicLong keys, Pace pace, Consumer<String> messages) {
    void write(List<ScanResponse.Entry> page, PartWriter part) throws IOException, InterruptedException {
        long bytesBefore = part.plainBytes();
        for (ScanResponse.Entry entry : page) {
            part.add(Entry.newBuilder()
                    .setBucket(entry.getBucket())
                    .setKey(entry.getKey())
                    .addAllSiblings(entry.getSiblingsList())
                    .setPartial(entry.getPartial())
                    .build());
            if (entry.getPartial()) {
                messages.accept("incomplete: " + new Key(entry.getKey()) + " in " + entry.getBucket()
                        + " has more concurrent values than one answer can carry");
            }
        }
        keys.addAndGet(page.size());
        pace.spend(part.plainBytes() - bytesBefore);
    }

    boolean hasRoom(PartWriter part) {
        return part.plainBytes() < partBytes;
    }
}
