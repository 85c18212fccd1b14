package dev.quorate.gateway;

import dev.quorate.gateway.store.Key;
import dev.quorate.gateway.store.Store;
import dev.quorate.sdk.QuorateException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** Delays calls, refuses them, and leaves writes unknown that land at once, much later or never. */
public final class FaultyNetwork implements MemoryStore.Network {
    private final VirtualLoop loop;
    private final RandomGenerator random;
    private int lateWrites;

    public FaultyNetwork(VirtualLoop loop, RandomGenerator random) {
        this.loop = loop;
        this.random = random;
    }

    /** Those that were stored after their caller had given up. */
    public int lateWrites() {
        return lateWrites;
    }

    @Override
    public <T> CompletableFuture<T> carry(boolean isWrite, List<Key> keys, Supplier<T> effect) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        int fate = random.nextInt(40);
        if (fate < 2) {
            later(() -> answer.completeExceptionally(
                    QuorateException.of(QuorateException.Reason.NOT_ENOUGH_REPLICAS_ALIVE, "refused", false)));
        } else if (isWrite && fate < 5) {
            later(() -> answer.completeExceptionally(MemoryStore.unknownOutcome()));
            if (fate == 2) {
                var unused = effect.get();
            } else if (fate == 3) {
                loop.after(
                        random.nextLong(40_000_000),
                        () -> lateWrites += effect.get() == Store.Decided.STORED && answer.isDone() ? 1 : 0);
            }
        } else {
            later(() -> {
                T result = effect.get();
                later(() -> answer.complete(result));
            });
        }
        return answer;
    }

    /** Mostly within 2 ms, and sometimes within 30. */
    public void later(Runnable task) {
        loop.after(random.nextLong(random.nextInt(8) == 0 ? 30_000_000 : 2_000_000), task);
    }
}
