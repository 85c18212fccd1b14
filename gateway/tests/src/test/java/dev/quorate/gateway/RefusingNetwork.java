package dev.quorate.gateway;

import dev.quorate.gateway.store.Key;
import dev.quorate.sdk.QuorateException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.function.Supplier;

/**
 * Fails some calls at once, and carries the others.
 *
 * @param refuses gets whether the call writes, and its keys
 */
public record RefusingNetwork(QuorateException failure, BiPredicate<Boolean, List<Key>> refuses)
        implements MemoryStore.Network {
    public static RefusingNetwork ofWrites(Key key, QuorateException failure) {
        return new RefusingNetwork(failure, (isWrite, keys) -> isWrite && keys.contains(key));
    }

    @Override
    public <T> CompletableFuture<T> carry(boolean isWrite, List<Key> keys, Supplier<T> effect) {
        return refuses.test(isWrite, keys)
                ? CompletableFuture.failedFuture(failure)
                : CompletableFuture.completedFuture(effect.get());
    }
}
