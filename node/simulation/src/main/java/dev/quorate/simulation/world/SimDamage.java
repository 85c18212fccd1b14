package dev.quorate.simulation.world;

import dev.quorate.core.storage.HashSpans;
import dev.quorate.core.storage.StorageDamage;
import dev.quorate.core.storage.Table;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** What one process knows of the damaged blocks of its disk. */
final class SimDamage implements StorageDamage {
    private static final Duration ERASURE = Duration.ofMillis(20);

    private final SimWorld world;
    private final SimEventLoop loop;
    private final SimDisk disk;
    private final Consumer<SimDamagedBlock> eraser;
    private final List<SimDamagedBlock> met = new ArrayList<>();
    private final List<SimDamagedBlock> erased = new ArrayList<>();
    private Runnable listener = () -> {};

    SimDamage(SimWorld world, SimEventLoop loop, SimDisk disk, Consumer<SimDamagedBlock> eraser) {
        this.world = world;
        this.loop = loop;
        this.disk = disk;
        this.eraser = eraser;
    }

    /** Whether a read that needs these blocks fails. If so, they count as found. */
    boolean meets(Predicate<SimDamagedBlock> needed) {
        boolean fails = false;
        for (SimDamagedBlock block : disk.damagedBlocks()) {
            if (needed.test(block)) {
                fails = true;
                if (!met.contains(block)) {
                    met.add(block);
                    loop.execute(() -> listener.run());
                }
            }
        }
        return fails;
    }

    <T extends @Nullable Object> CompletionStage<T> failure() {
        SimFuture<T> failed = new SimFuture<>(world);
        failed.completeExceptionally(new IOException("a block is damaged"));
        return failed;
    }

    /** A simulated replay begins with the disk as it was at the start of the process. */
    void repeatErasures() {
        erased.forEach(block -> block.eraseFrom(disk.table(Table.DATA)));
    }

    @Override
    public void watch(Runnable next) {
        listener = next;
    }

    @Override
    public HashSpans found() {
        return new HashSpans(met.stream().map(SimDamagedBlock::span).toList());
    }

    /** The records go some time after the call, and some time before the node learns of it. */
    @Override
    public CompletionStage<Void> erase(HashSpans permitted) {
        List<SimDamagedBlock> blocks = met.stream()
                .filter(block -> HashSpans.of(block.span()).minus(permitted).isEmpty())
                .toList();
        SimFuture<Void> done = new SimFuture<>(world);
        loop.after(ERASURE, () -> {
            for (SimDamagedBlock block : blocks) {
                met.remove(block);
                disk.damagedBlocks().remove(block);
                erased.add(block);
                eraser.accept(block);
            }
            loop.after(ERASURE, () -> done.complete(null));
        });
        return done;
    }
}
