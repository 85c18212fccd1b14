package dev.quorate.benchmarks.features;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.benchmarks.features.TransactionStore.Kind;
import dev.quorate.benchmarks.load.RangeTarget;
import dev.quorate.benchmarks.load.ServerProcesses;
import dev.quorate.benchmarks.load.Target;
import dev.quorate.cli.terminal.CommandFailure;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RangeTrialTest {
    private final SortedKeys store = new SortedKeys();

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"event", "idle"})
    void aCorrectStorePassesInBothDirections(RangeCase each) throws InterruptedException {
        for (boolean reverse : List.of(false, true)) {
            store.keys.clear();
            RangeTrial trial = filled(each, reverse);

            assertThat(List.of(trial.take(each), trial.take(each))).allMatch(cost -> cost.calls() == 1);
        }
    }

    @Test
    void aDeletedKeyInAPageEndsTheRun() throws InterruptedException {
        store.ignoresDeletes = true;
        RangeTrial trial = filled(RangeCase.deleted, false);

        assertThatThrownBy(() -> trial.take(RangeCase.deleted))
                .isInstanceOf(CommandFailure.class)
                .hasMessageContaining(
                        "the case deleted (this build) gave the key k0000002/0000000 instead of k0000002/0000030");
    }

    @ParameterizedTest
    @EnumSource(names = {"query", "count", "scan"})
    void aMissingKeyEndsTheRun(RangeCase each) throws InterruptedException {
        RangeTrial trial = filled(each, false);
        store.keys.removeIf(key -> key.endsWith("/0000029"));

        assertThatThrownBy(() -> trial.take(each))
                .isInstanceOf(CommandFailure.class)
                .hasMessageContaining(each == RangeCase.scan ? "instead of k0000004/0000029" : "29 keys instead of 30");
    }

    @Test
    void aWatchThatMissesAPutEndsTheRun() throws InterruptedException {
        RangeCalls calls = new RangeCalls("the case", ServerProcesses.none());
        try (RangeWatches watches = new RangeWatches(store, new RangeKeys(7, false), calls, Duration.ofMillis(1))) {
            watches.open(1);

            assertThatThrownBy(() -> watches.deliver(0)).hasMessageContaining("no event of k0000007/0000000");
        }
    }

    /** Each turn makes one call. */
    private RangeTrial filled(RangeCase each, boolean reverse) throws InterruptedException {
        RangeTrial.Plan plan = new RangeTrial.Plan(30, reverse, Duration.ZERO, Duration.ZERO);
        RangeTrial trial = new RangeTrial(Kind.THIS_BUILD, store, ServerProcesses.none(), plan);
        trial.fill(Set.of(each));
        return trial;
    }

    /** A store in memory, whose watches deliver nothing. */
    private static final class SortedKeys implements RangeTarget, Target {
        final NavigableSet<String> keys = new ConcurrentSkipListSet<>();
        volatile boolean ignoresDeletes;

        @Override
        public void start(Operation operation, byte[] key, Completion completion) {
            String text = new String(key, StandardCharsets.UTF_8);
            if (operation == Operation.PUT) {
                keys.add(text);
            } else if (operation == Operation.DELETE && !ignoresDeletes) {
                keys.remove(text);
            }
            completion.completed(null);
        }

        @Override
        public Target writer(Space space) {
            return this;
        }

        @Override
        public List<String> query(String prefix, int limit, boolean reverse) {
            return (reverse ? keys.descendingSet() : keys)
                    .stream().filter(key -> key.startsWith(prefix)).limit(limit).toList();
        }

        @Override
        public long count(String prefix) {
            return scan(prefix).size();
        }

        @Override
        public List<String> scan(String prefix) {
            return query(prefix, Integer.MAX_VALUE, true);
        }

        @Override
        public Subscription watch(String prefix, Consumer<String> changedKeys, Consumer<String> failures) {
            return () -> {};
        }

        @Override
        public void close() {}
    }
}
