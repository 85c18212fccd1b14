package dev.quorate.gateway.steps;

import static dev.quorate.core.Seeds.forEachSeed;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Seeds;
import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.gateway.FaultyNetwork;
import dev.quorate.gateway.History;
import dev.quorate.gateway.MemoryStore;
import dev.quorate.gateway.Request;
import dev.quorate.gateway.VirtualLoop;
import dev.quorate.gateway.Waiter;
import dev.quorate.gateway.refusals.Refusal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three gateways share a store with a {@link FaultyNetwork}. Their clients use one key, or three keys in two buckets. */
class StepsLawTest {
    private static final int SEEDS = 500;
    private static final List<String> ON_ONE_KEY =
            List.of("get X", "get X", "get X", "peek X", "set # X", "put # X", "delete X", "add # X", "add # X");
    private static final List<String> ON_SEVERAL_KEYS = List.of(
            "get X Y",
            "get X Y Z",
            "peek X Y Z",
            "set # X Y",
            "add # X Y",
            "add # X Y Z",
            "delete X Y",
            "put # X Y",
            "drop X Y",
            "move X Y",
            "copy X Y",
            "copy X Y",
            "once X Y");

    @Test
    void everyHistoryIsLinearizable() {
        Set<String> seen = new TreeSet<>();
        forEachSeed(SEEDS, seed -> {
            Run run = new Run(seed);
            assertThat(run.history.isLinearizable()).as("%s", run.history).isTrue();
            seen.addAll(run.seen);
        });
        if (Seeds.runsAllSeeds()) {
            assertThat(seen)
                    .contains(
                            "a conflict",
                            "a late write",
                            "a separation",
                            "UNAVAILABLE",
                            "OUTCOME_UNKNOWN",
                            "repeated",
                            "cancelled");
        }
    }

    @ParameterizedTest
    @WithMistakes
    @ValueSource(
            strings = {
                "ANSWERS_EARLY",
                "JOINS_A_RUNNING_READ",
                "REPEATS_AN_UNKNOWN_WRITE",
                "SEPARATES_AFTER_AN_UNKNOWN_WRITE",
                "ANSWERS_FROM_SEVERAL_MOMENTS",
                "CHECKS_ONLY_CHANGED_KEYS",
                "SKIPS_THE_DELETE_OF_AN_UNREAD_KEY"
            })
    void aPlantedMistakeIsCaught(String mistake) {
        assertThat(Planted.with(
                        mistake,
                        () -> LongStream.rangeClosed(1, SEEDS)
                                .anyMatch(seed -> !new Run(seed).history.isLinearizable())))
                .isTrue();
    }

    private static final class Run {
        private static final int CLIENTS = 6;
        private static final int CALLS_OF_CLIENT = 10;

        final History history = new History();
        final Set<String> seen = new TreeSet<>();
        private final VirtualLoop loop = new VirtualLoop();
        private final SplittableRandom random;
        private final FaultyNetwork network;
        private final boolean hasOneKey;
        private long events;
        private int answers;

        Run(long seed) {
            random = new SplittableRandom(seed);
            hasOneKey = random.nextInt(4) == 0;
            network = new FaultyNetwork(loop, random);
            MemoryStore store = new MemoryStore(loop::wallMillis);
            store.network = network;
            List<Steps<Request.Cell>> gateways = Stream.generate(() -> new Steps<>(
                            store, Request.Cell::of, loop, network::later, random, Duration.ofMillis(200), 1 << 20))
                    .limit(3)
                    .toList();
            for (int client = 0; client < CLIENTS; client++) {
                network.later(() -> call(gateways, CALLS_OF_CLIENT));
            }
            loop.runFor(Duration.ofMinutes(1));
            assertThat(answers).isEqualTo(CLIENTS * CALLS_OF_CLIENT);
            note("a late write", network.lateWrites());
            for (Steps<Request.Cell> steps : gateways) {
                assertThat(steps.running() + steps.waiting() + steps.valueBytes())
                        .isZero();
                note("a conflict", steps.counts().conflicts());
                note("a separation", steps.counts().separations());
            }
        }

        private void note(String event, long count) {
            if (count > 0) {
                seen.add(event);
            }
        }

        private void call(List<Steps<Request.Cell>> gateways, int left) {
            long start = events++;
            String line = nextLine();
            Request request = Request.of(line, random.nextInt(4) == 0);
            gateways.get(random.nextInt(gateways.size())).submit(request, new Waiter<>(outcome -> {
                answers++;
                Refusal refusal = outcome.refusal();
                if (refusal == null || refusal.kind() == Refusal.Kind.OUTCOME_UNKNOWN) {
                    history.add(line, request::applyTo, start, events++, outcome.answer());
                } else {
                    assertThat(refusal.kind()).isIn(Refusal.Kind.UNAVAILABLE, Refusal.Kind.CONFLICT, Refusal.Kind.BUSY);
                }
                seen.add(refusal == null ? outcome.answer() : refusal.kind().name());
                if (left > 1) {
                    network.later(() -> call(gateways, left - 1));
                }
            }));
        }

        private String nextLine() {
            List<String> forms = hasOneKey || random.nextInt(3) == 0 ? ON_ONE_KEY : ON_SEVERAL_KEYS;
            List<String> names = new ArrayList<>(List.of("a", "b", "other/a"));
            Collections.shuffle(names, new Random(hasOneKey ? 0 : random.nextLong()));
            return forms.get(random.nextInt(forms.size()))
                    .replace("#", "" + random.nextInt(1, 1_000_000))
                    .replace("X", names.get(0))
                    .replace("Y", names.get(1))
                    .replace("Z", names.get(2));
        }
    }
}
