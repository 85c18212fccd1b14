package dev.quorate.core.coordination.write;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.node.BootRenewal;
import dev.quorate.core.ring.ShardRange;
import dev.quorate.core.runtime.BootSource;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.version.Actor;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

class DotMintTest {
    private final List<CompletableFuture<Long>> drawn = new ArrayList<>();
    private final DotMint mint = new DotMint(new Actor(1, 1, 7), ShardRange.ALL);
    private final BootRenewal boots = new BootRenewal(
            new Boots(),
            boot -> {
                mint.use(boot);
                return CompletableFuture.completedFuture(null);
            },
            new Silent());

    @Test
    void concurrentWritesShareOneRenewalOfTheBootNumber() {
        // Otherwise each write would choose and sync a boot number; if two got the same one, its dots would be minted
        // twice.
        CompletionStage<Long> first = boots.renewAbove(0);
        CompletionStage<Long> second = boots.renewAbove(0);
        assertThat(drawn).hasSize(1);
        drawn.get(0).complete(8L);
        assertThat(first.toCompletableFuture()).isCompleted();
        assertThat(second.toCompletableFuture()).isCompleted();
        assertThat(mint.mint().toString()).isEqualTo("1.1.8.1");
        assertThat(mint.mint().toString()).isEqualTo("1.1.8.2");
    }

    @Test
    void aRenewalThatFailedMayBeTriedAgain() {
        CompletionStage<Long> failed = boots.renewAbove(0);
        drawn.get(0).completeExceptionally(new IllegalStateException("no disk"));
        assertThat(failed.toCompletableFuture()).isCompletedExceptionally();
        CompletionStage<Long> renewed = boots.renewAbove(0);
        drawn.get(1).complete(9L);
        assertThat(renewed.toCompletableFuture()).isCompleted();
        assertThat(mint.boot()).isEqualTo(9);
    }

    private final class Boots implements BootSource {
        @Override
        public long current() {
            return 7;
        }

        @Override
        public CompletionStage<Long> renewAbove(long startNo) {
            CompletableFuture<Long> stage = new CompletableFuture<>();
            drawn.add(stage);
            return stage;
        }
    }

    private static final class Silent implements Metrics {
        @Override
        public Counter counter(String name, String help) {
            return amount -> {};
        }

        @Override
        public void gauge(String name, String help, LongSupplier value) {}

        @Override
        public Histogram histogram(String name, String help) {
            return value -> {};
        }
    }
}
