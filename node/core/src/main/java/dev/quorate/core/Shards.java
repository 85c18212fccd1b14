package dev.quorate.core;

import dev.quorate.core.node.Loops;
import dev.quorate.core.ring.ShardRange;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/** The shards of a node as the {@link WholeNode} reaches them: each on its own loop, by values. Confined to the first event loop. */
final class Shards {
    private final Loops loops;
    private final List<Shard> all = new ArrayList<>();

    Shards(Loops loops) {
        this.loops = loops;
    }

    /** In the order of the loops, before the node starts. */
    void add(Shard shard) {
        all.add(shard);
    }

    void tell(Consumer<Shard> message) {
        for (int loop = 0; loop < all.size(); loop++) {
            Shard shard = all.get(loop);
            loops.send(loop, () -> message.accept(shard));
        }
    }

    /** {@code then} receives the answers in the order of the loops. */
    <T> void ask(Function<Shard, T> question, Consumer<List<T>> then) {
        loops.ask(loop -> question.apply(all.get(loop)), then);
    }

    /** Completes when all have done the work, with their results in the order of the loops. */
    <T> CompletionStage<List<T>> call(Function<Shard, CompletionStage<T>> work) {
        CompletionStage<List<T>> done = CompletableFuture.completedFuture(new ArrayList<>());
        for (int loop = 0; loop < all.size(); loop++) {
            Shard shard = all.get(loop);
            done = loops.call(loop, () -> work.apply(shard)).thenCombine(done, (result, results) -> {
                results.add(result);
                return results;
            });
        }
        return done;
    }

    List<ShardRange> ranges() {
        return all.stream().map(shard -> shard.replica().range()).toList();
    }
}
