package dev.quorate.core.gc;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.runtime.Watched;
import dev.quorate.core.storage.DueTable;
import dev.quorate.core.storage.Scratch;
import dev.quorate.core.storage.Storage;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;

/**
 * The portions of a run between its two questions. The first ones stay in memory and the others go to the disk, so memory does not grow with the rate at
 * which keys end. Confined to the event loop.
 */
final class VouchedPortions {
    /** A third one is in memory while it is gathered, and stays there if the disk does not take it. */
    private static final int IN_MEMORY = 2;

    /** Learns of keys that wait for the next run. */
    interface Postponement {
        void postpone(int keys, int oldestSeconds);
    }

    private record Summary(int keys, int oldestSeconds) {
        static Summary of(List<VouchedBatch> portion) {
            return new Summary(
                    portion.stream()
                            .mapToInt(each -> each.positions().cardinality())
                            .sum(),
                    portion.stream()
                            .mapToInt(each -> each.batch().oldestSeconds())
                            .min()
                            .orElse(DueTable.NEVER));
        }
    }

    private final NodeContext node;
    private final Scratch scratch;
    private final CollectionCounters counters;
    private final Postponement left;
    private final ArrayDeque<List<VouchedBatch>> inMemory = new ArrayDeque<>();
    private final ArrayDeque<Summary> onDisk = new ArrayDeque<>();

    VouchedPortions(NodeContext node, CollectionCounters counters, Postponement left) {
        this.node = node;
        this.scratch = node.storage().newScratch();
        this.counters = counters;
        this.left = left;
    }

    boolean isEmpty() {
        return inMemory.isEmpty() && onDisk.isEmpty();
    }

    boolean hasRoom() {
        return inMemory.size() <= IN_MEMORY;
    }

    void add(List<VouchedBatch> portion, Runnable then) {
        if (portion.isEmpty()) {
            then.run();
        } else if (inMemory.size() < IN_MEMORY
                || node.storage().refusal(Storage.WriteKind.BACKGROUND) == Storage.Pressure.STORAGE_FULL) {
            inMemory.add(portion);
            then.run();
        } else {
            write(portion, then);
        }
    }

    private void write(List<VouchedBatch> portion, Runnable then) {
        List<Bytes> entry = portion.stream().map(VouchedBatch::encode).toList();
        Watched.whenComplete(scratch.append(entry), node.loop(), (written, failure) -> {
            if (Boolean.TRUE.equals(written)) {
                counters.scratchBytes()
                        .add(entry.stream().mapToLong(Bytes::length).sum());
                onDisk.add(Summary.of(portion));
            } else {
                counters.scratchFailures().increment();
                inMemory.add(portion);
            }
            then.run();
        });
    }

    /** Removes a portion. If it cannot be read, its keys are postponed, and {@code then} receives no batches. */
    void take(Consumer<List<VouchedBatch>> then) {
        if (!inMemory.isEmpty()) {
            then.accept(inMemory.remove());
            return;
        }
        Watched.whenComplete(scratch.take(), node.loop(), (entry, failure) -> {
            if (entry == null) {
                counters.scratchFailures().increment();
                postponeAll();
                then.accept(List.of());
            } else {
                onDisk.remove();
                then.accept(entry.stream().map(VouchedBatch::decode).toList());
            }
        });
    }

    /** Postpones the keys that were not taken, and frees the disk. */
    void close() {
        postponeAll();
        scratch.discard();
    }

    private void postponeAll() {
        inMemory.forEach(portion -> postpone(Summary.of(portion)));
        inMemory.clear();
        onDisk.forEach(this::postpone);
        onDisk.clear();
    }

    private void postpone(Summary portion) {
        left.postpone(portion.keys, portion.oldestSeconds);
    }
}
