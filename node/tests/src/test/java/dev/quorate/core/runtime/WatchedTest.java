package dev.quorate.core.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class WatchedTest {
    private final List<Runnable> defects = new ArrayList<>();
    private final EventLoop loop = new EventLoop() {
        @Override
        public void execute(Runnable task) {
            defects.add(task);
        }

        @Override
        public Timer after(Duration delay, Runnable task) {
            throw new AssertionError("a reaction needs no timer");
        }
    };

    @Test
    void reactsAtOnceToEveryKindOfStageThatIsComplete() {
        IllegalStateException failure = new IllegalStateException("failed");
        List<CompletionStage<String>> stages = List.of(
                CompletableFuture.completedFuture("future"),
                CompletableFuture.completedStage("stage"),
                CompletableFuture.failedFuture(failure),
                CompletableFuture.failedStage(failure));
        List<Object> seen = new ArrayList<>();
        for (CompletionStage<String> stage : stages) {
            Watched.whenComplete(stage, loop, (value, failed) -> seen.add(failed == null ? value : failed));
        }
        assertThat(seen).containsExactly("future", "stage", failure, failure);
        assertThat(defects).isEmpty();
    }
}
