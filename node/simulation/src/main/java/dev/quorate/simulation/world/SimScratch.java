package dev.quorate.simulation.world;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Check;
import dev.quorate.core.storage.Scratch;
import dev.quorate.core.storage.StorageFailedException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** A scratch file in memory, whose writes and reads take time and may fail. */
final class SimScratch implements Scratch {
    private final ArrayDeque<List<Bytes>> entries = new ArrayDeque<>();
    private final Supplier<CompletionStage<Boolean>> access;
    private boolean discarded;

    /** @param access completes when the disk has answered, with whether it has worked */
    SimScratch(Supplier<CompletionStage<Boolean>> access) {
        this.access = access;
    }

    @Override
    public CompletionStage<Boolean> append(List<Bytes> entry) {
        return access().thenApply(worked -> worked && entries.add(entry));
    }

    @Override
    public CompletionStage<List<Bytes>> take() {
        List<Bytes> oldest = entries.remove();
        return access().thenCompose(worked -> worked
                ? CompletableFuture.completedFuture(oldest)
                : CompletableFuture.failedFuture(
                        new StorageFailedException("a scratch file is damaged", new IOException("simulated"))));
    }

    @Override
    public void discard() {
        discarded = true;
    }

    private CompletionStage<Boolean> access() {
        Check.state(!discarded, "a discarded scratch file is used");
        return access.get();
    }
}
