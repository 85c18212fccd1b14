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
 * The chunks of a run between its two probes. The first ones stay in memory and the others go to the disk, so memory does not grow with the rate at
 * which keys end. Confined to the event loop.
 */
final class ProbedChunks {
    /** A third one is in memory while it is gathered, and stays there if the disk does not take it. */
    private static final int IN_MEMORY = 2;

    private record Summary(int keys, int oldestSeconds) {
        static Summary of(List<ProbedBatch> chunk) {
            return new Summary(
                    chunk.stream()
                            .mapToInt(each -> each.positions().cardinality())
                            .sum(),
                    chunk.stream()
                            .mapToInt(each -> each.batch().oldestSeconds())
                            .min()
                            .orElse(DueTable.NEVER));
        }
    }

    private final NodeContext node;
    private final Scratch scratch;
    private final CollectionCounters counters;
    private final RunProgress progress;
    private final ArrayDeque<List<ProbedBatch>> inMemory = new ArrayDeque<>();
    private final ArrayDeque<Summary> onDisk = new ArrayDeque<>();

    ProbedChunks(NodeContext node, CollectionCounters counters, RunProgress progress) {
        this.node = node;
        this.scratch = node.storage().newScratch();
        this.counters = counters;
        this.progress = progress;
    }

    boolean isEmpty() {
        return inMemory.isEmpty() && onDisk.isEmpty();
    }

    boolean hasSpace() {
        return inMemory.size() <= IN_MEMORY;
    }

    void add(List<ProbedBatch> chunk, Runnable then) {
        if (chunk.isEmpty()) {
            then.run();
        } else if (inMemory.size() < IN_MEMORY
                || node.storage().refusal(Storage.WriteKind.BACKGROUND) == Storage.Pressure.STORAGE_FULL) {
            inMemory.add(chunk);
            then.run();
        } else {
            write(chunk, then);
        }
    }

    private void write(List<ProbedBatch> chunk, Runnable then) {
        List<Bytes> entry = chunk.stream().map(ProbedBatch::encode).toList();
        Watched.whenComplete(scratch.append(entry), node.loop(), (written, failure) -> {
            if (Boolean.TRUE.equals(written)) {
                counters.scratchBytes()
                        .add(entry.stream().mapToLong(Bytes::length).sum());
                onDisk.add(Summary.of(chunk));
            } else {
                counters.scratchFailures().increment();
                inMemory.add(chunk);
            }
            then.run();
        });
    }

    /** Removes a chunk. If it cannot be read, its keys are postponed, and {@code then} receives no batches. */
    void take(Consumer<List<ProbedBatch>> then) {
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
                then.accept(entry.stream().map(ProbedBatch::decode).toList());
            }
        });
    }

    /** Postpones the keys that were not taken, and frees the disk. */
    void close() {
        postponeAll();
        scratch.discard();
    }

    private void postponeAll() {
        inMemory.forEach(chunk -> postpone(Summary.of(chunk)));
        inMemory.clear();
        onDisk.forEach(this::postpone);
        onDisk.clear();
    }

    private void postpone(Summary chunk) {
        progress.postpone(chunk.keys, chunk.oldestSeconds);
    }
}
