package dev.quorate.gateway;

import dev.quorate.gateway.store.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Keeps the calls to a store until the test lets them go on. */
public final class HeldNetwork implements MemoryStore.Network {
    private final boolean onlyWrites;
    private final List<Runnable> held = new ArrayList<>();
    private boolean open;

    public HeldNetwork(boolean onlyWrites) {
        this.onlyWrites = onlyWrites;
    }

    @Override
    public synchronized <T> CompletableFuture<T> carry(boolean isWrite, List<Key> keys, Supplier<T> effect) {
        if (open || (onlyWrites && !isWrite)) {
            return CompletableFuture.completedFuture(effect.get());
        }
        return CompletableFuture.supplyAsync(effect, held::add);
    }

    public synchronized int held() {
        return held.size();
    }

    /** Also for all later calls. */
    public synchronized void open() {
        open = true;
        held.forEach(Runnable::run);
        held.clear();
    }
}
