package dev.quorate.sdk;

import static java.util.Objects.requireNonNull;

import java.util.List;
import java.util.function.BinaryOperator;

/**
 * Makes one value of several that were written concurrently. Called with at least two values, deletions left out, oldest first by the clocks of
 * the nodes that took them. A value resolved with
 * itself should be the value, for siblings can be equal, and {@code update} goes on after the loss of a node only then. Must be thread-safe.
 */
@FunctionalInterface
public interface Resolver<T> {
    T resolve(List<T> siblings);

    /**
     * Keeps the last write and drops the others, so {@code update} with this resolver is not atomic: of concurrent updates by different
     * clients, all succeed and only one counts. In a linearizable bucket, {@code update} is atomic and needs no resolver.
     */
    static <T> Resolver<T> latest() {
        return new LatestResolver<>();
    }

    /** Merges pairwise, for example {@code Resolver.merging(Cart::merge)}; the function should be associative, commutative and idempotent. */
    static <T> Resolver<T> merging(BinaryOperator<T> merge) {
        requireNonNull(merge, "merge");
        return siblings -> {
            T merged = siblings.get(0);
            for (T sibling : siblings.subList(1, siblings.size())) {
                merged = merge.apply(merged, sibling);
            }
            return merged;
        };
    }
}
