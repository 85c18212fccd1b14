package dev.quorate.redis.steps;

import static dev.quorate.core.Seeds.forEachSeed;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.redis.MemoryStore;
import dev.quorate.redis.VirtualLoop;
import dev.quorate.redis.commands.Plan;
import dev.quorate.sdk.QuorateException;
import dev.quorate.sdk.QuorateException.Reason;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three gateways share a store that delays calls, refuses them, and leaves writes unknown that land at once, much later or never. */
class StepsLawTest {
    private static final int SEEDS = 500;
    private static final List<String> COMMANDS = List.of(
            "GET k",
            "GET k",
            "GET k",
            "SET k #",
            "SETNX k #",
            "DEL k",
            "GETDEL k",
            "INCRBY k #",
            "INCRBY k #",
            "GET k; INCRBY k #");

    @Test
    void everyHistoryIsLinearizable() {
        Set<String> seen = new TreeSet<>();
        forEachSeed(SEEDS, seed -> {
            Run run = new Run(seed);
            assertThat(run.history.isLinearizable()).as("%s", run.history).isTrue();
            seen.addAll(run.seen);
        });
        if (Long.getLong("seed") == null) {
            assertThat(seen).contains("a conflict", "a late write", "-TRYAGAIN", "-ERR", "+OK");
        }
    }

    @ParameterizedTest
    @WithMistakes
    @ValueSource(strings = {"ANSWERS_EARLY", "JOINS_A_RUNNING_READ", "REPEATS_AN_UNKNOWN_WRITE"})
    void aPlantedMistakeIsCaught(String mistake) {
        assertThat(Planted.with(
                        mistake,
                        () -> LongStream.rangeClosed(1, SEEDS)
                                .anyMatch(seed -> !new Run(seed).history.isLinearizable())))
                .isTrue();
    }

    private static final class Run implements MemoryStore.Network {
        private static final int CLIENTS = 6;
        private static final int CALLS_OF_CLIENT = 10;

        final History history = new History();
        final Set<String> seen = new TreeSet<>();
        private final VirtualLoop loop = new VirtualLoop();
        private final SplittableRandom random;
        private long events;
        private int answers;

        Run(long seed) {
            random = new SplittableRandom(seed);
            MemoryStore store = new MemoryStore(loop::wallMillis);
            store.network = this;
            List<Steps> gateways = Stream.generate(
                            () -> new Steps(store, loop, this::later, random, Duration.ofMillis(200), 1 << 20))
                    .limit(3)
                    .toList();
            for (int client = 0; client < CLIENTS; client++) {
                later(() -> call(gateways, CALLS_OF_CLIENT));
            }
            loop.runFor(Duration.ofMinutes(1));
            assertThat(answers).isEqualTo(CLIENTS * CALLS_OF_CLIENT);
            if (gateways.stream().anyMatch(steps -> steps.conflicts() > 0)) {
                seen.add("a conflict");
            }
        }

        private void call(List<Steps> gateways, int left) {
            long start = events++;
            String command =
                    COMMANDS.get(random.nextInt(COMMANDS.size())).replace("#", "" + random.nextInt(1, 1_000_000));
            Plan plan = Submitted.plan(command);
            if (random.nextInt(4) == 0) {
                // As a script, so that its step computes on a worker.
                plan = new Plan(
                        plan.parts().stream()
                                .map(part -> new Plan.Part(part.key(), part.operation(), true))
                                .toList(),
                        plan.answer());
            }
            new Submitted(new PlanJob(gateways.get(random.nextInt(gateways.size())), 0, plan), reply -> {
                answers++;
                history.add(command, start, events++, reply);
                seen.add(reply.split(" ")[0]);
                if (left > 1) {
                    later(() -> call(gateways, left - 1));
                }
            });
        }

        @Override
        public <T> CompletableFuture<T> carry(boolean isWrite, DatabaseKey key, Supplier<T> effect) {
            CompletableFuture<T> answer = new CompletableFuture<>();
            int fate = random.nextInt(40);
            if (fate < 2) {
                later(() -> answer.completeExceptionally(
                        QuorateException.of(Reason.NOT_ENOUGH_REPLICAS_ALIVE, "refused", false)));
            } else if (isWrite && fate < 5) {
                later(() -> answer.completeExceptionally(MemoryStore.unknownOutcome()));
                if (fate == 2) {
                    var unused = effect.get();
                } else if (fate == 3) {
                    loop.after(random.nextLong(40_000_000), () -> {
                        if (effect.get() == Store.Decided.STORED && answer.isDone()) {
                            seen.add("a late write");
                        }
                    });
                }
            } else {
                later(() -> {
                    T result = effect.get();
                    later(() -> answer.complete(result));
                });
            }
            return answer;
        }

        private void later(Runnable task) {
            loop.after(random.nextLong(random.nextInt(8) == 0 ? 30_000_000 : 2_000_000), task);
        }
    }
}
