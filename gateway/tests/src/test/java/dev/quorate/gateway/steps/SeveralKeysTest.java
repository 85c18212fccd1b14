package dev.quorate.gateway.steps;

import static dev.quorate.core.Seeds.forEachSeed;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.gateway.HeldNetwork;
import dev.quorate.gateway.MemoryStore;
import dev.quorate.gateway.RefusingNetwork;
import dev.quorate.gateway.Request;
import dev.quorate.gateway.VirtualLoop;
import dev.quorate.gateway.Waiter;
import dev.quorate.gateway.store.Key;
import dev.quorate.sdk.QuorateException;
import dev.quorate.sdk.QuorateException.Reason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a history does not show of steps on several keys: their order, their cost, their limits, and whom a failure hits. */
class SeveralKeysTest {
    private static final Duration DEADLINE = Duration.ofSeconds(2);

    private final VirtualLoop loop = new VirtualLoop();
    private final MemoryStore store = new MemoryStore(loop::wallMillis);
    private final Steps<Request.Cell> steps =
            new Steps<>(store, Request.Cell::of, loop, loop, new SplittableRandom(1), DEADLINE, 64 << 20);

    private Waiter<String> submit(String line) {
        Waiter<String> waiter = new Waiter<>(outcome -> {});
        steps.submit(Request.of(line, false), waiter);
        return waiter;
    }

    /** The answers, or the kinds of the refusals. */
    private List<String> run(String... lines) {
        return outcomesOf(Stream.of(lines).map(this::submit).toList());
    }

    private List<String> outcomesOf(List<Waiter<String>> waiters) {
        loop.runFor(Duration.ofMinutes(1));
        assertThat(steps.running() + steps.waiting() + steps.valueBytes()).isZero();
        return waiters.stream()
                .map(Waiter::outcome)
                .map(outcome -> outcome.refusal() == null
                        ? outcome.answer()
                        : outcome.refusal().kind().name())
                .toList();
    }

    private static String names(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(n -> prefix + n).collect(Collectors.joining(" "));
    }

    /** Runs a task before each call takes effect, and delays the effect and the answer. */
    private void carryAfter(Duration delay, BiConsumer<Boolean, List<Key>> before) {
        store.network = new MemoryStore.Network() {
            @Override
            public <T> CompletableFuture<T> carry(boolean isWrite, List<Key> keys, Supplier<T> effect) {
                return CompletableFuture.supplyAsync(
                        () -> {
                            before.accept(isWrite, keys);
                            return effect.get();
                        },
                        task -> loop.after(delay.toNanos(), task));
            }
        };
    }

    /** One transaction after the other would take 16 times 400 ms. */
    @Test
    void sixteenClientsThatAllChangeOneKeyShareCommitsAndNoneFails() {
        carryAfter(Duration.ofMillis(200), (isWrite, keys) -> {});
        IntStream.range(0, 16).forEach(client -> addAgainAndAgain(client, 20));
        loop.runFor(Duration.ofMinutes(1));

        assertThat(store.get("total")).isEqualTo("320");
        assertThat(steps.counts().conflicts()).isZero();
        assertThat(store.writes).hasValue(20);
    }

    private void addAgainAndAgain(int client, int left) {
        steps.submit(Request.of("add 1 own" + client + " total", false), new Waiter<>(outcome -> {
            assertThat(outcome.refusal()).isNull();
            if (left > 1) {
                addAgainAndAgain(client, left - 1);
            }
        }));
    }

    @Test
    void unitsThatShareKeysInAnyOrderRunAsTheyHaveArrived() {
        forEachSeed(50, seed -> {
            Random random = new Random(seed);
            carryAfter(Duration.ofMillis(1), (isWrite, keys) -> {});
            List<String> names = new ArrayList<>(List.of(names(seed + "k", 60).split(" ")));
            Map<String, Long> model = new HashMap<>();
            List<String> expected = new ArrayList<>();
            List<Waiter<String>> waiters = new ArrayList<>();
            for (int n = 0; n < 60; n++) {
                Collections.shuffle(names, random);
                String line = "add 1 " + String.join(" ", names.subList(0, 1 + random.nextInt(n % 10 == 0 ? 60 : 4)));
                expected.add(Request.of(line, false).applyTo(model));
                waiters.add(submit(line));
                loop.runFor(Duration.ofNanos(random.nextInt(500_000)));
            }

            assertThat(outcomesOf(waiters)).isEqualTo(expected);
            assertThat(steps.counts().conflicts()).isZero();
        });
    }

    @Test
    void aReadThatPassesTheQueuesWaitsForNoWrite() {
        HeldNetwork network = new HeldNetwork(true);
        store.network = network;
        Waiter<String> write = submit("set 1 a b");
        Waiter<String> read = submit("peek a b");
        loop.runFor(Duration.ZERO);

        assertThat(write.outcome()).isNull();
        assertThat(read.outcome().answer()).isEqualTo("[null, null]");
    }

    @Test
    void aKeyThatIsOnlyReplacedIsNotReadAndCausesNoConflict() {
        carryAfter(Duration.ZERO, (isWrite, keys) -> store.put("b", "9"));

        assertThat(run("put 1 a b")).containsExactly("[1, 1]");
        assertThat(store.reads).hasValue(1);
        assertThat(store.get("b")).isEqualTo("1");
        assertThat(run("drop a b")).containsExactly("[null, null]");
        assertThat(store.size()).isZero();
    }

    /** Another attempt of the same request commits between the reads of its token and of its item. */
    @Test
    void aFalseConditionIsReportedOnlyAfterTheTokenWasReadAgain() {
        store.put("item", "1");
        carryAfter(Duration.ZERO, (isWrite, keys) -> {
            if (keys.equals(List.of(MemoryStore.key("item")))) {
                store.put("token", "1");
                store.put(MemoryStore.key("item"), null);
            }
        });

        assertThat(run("once token item")).containsExactly("repeated");
        assertThat(store.writes).hasValue(0);
    }

    @Test
    void afterAnUnknownCommitNothingIsRepeatedAndOnlyReadsOfOneKeyAreAnswered() {
        store.network = RefusingNetwork.ofWrites(MemoryStore.key("a"), MemoryStore.unknownOutcome());

        assertThat(run("add 1 a b", "get a", "get a b"))
                .containsExactly("OUTCOME_UNKNOWN", "[null]", "OUTCOME_UNKNOWN");
        assertThat(store.writes).hasValue(1);
    }

    @ParameterizedTest
    @CsvSource({
        "RIGHT_MISSING, true, DENIED",
        "BUCKET_NOT_FOUND, false, NO_BUCKET",
        "STORAGE_FULL, true, DISK_FULL",
        "NOT_ENOUGH_REPLICAS_ALIVE, true, UNAVAILABLE"
    })
    void aRefusedKeyFailsOnlyTheUnitsThatUseIt(Reason reason, boolean onlyWrites, String kind) {
        store.network = new RefusingNetwork(
                QuorateException.of(reason, "why", false),
                (isWrite, keys) -> (isWrite || !onlyWrites) && keys.contains(Request.keyOf("other/x")));

        assertThat(run("add 1 a", "add 10 a other/x", "add 1 a b", "get a"))
                .containsExactly("[1]", kind, "[2, 1]", "[2]");
    }

    @Test
    void endlessConflictsHaveAKindOfTheirOwn() {
        carryAfter(Duration.ofMillis(5), (isWrite, keys) -> store.put("b", "7"));

        assertThat(run("copy b a")).containsExactly("CONFLICT");
        assertThat(store.get("a")).isNull();
    }

    @Test
    void unitsThatAreTooLargeOnlyTogetherRunApart() {
        List.of("a", "b", "c", "d", "e").forEach(key -> store.put(key, " ".repeat(1_000_000) + 1));

        assertThat(run("get a b c", "get c d e", "get a b c d e"))
                .containsExactly("[1, 1, 1]", "[1, 1, 1]", "NO_TRANSACTION");
    }

    @Test
    void theKeysOfAUnitHaveTheLimitsOfTheCluster() {
        assertThat(run("set 1 " + names("k", 1025), "set 1 " + names("k".repeat(2000), 132)))
                .containsOnly("NO_TRANSACTION");
        assertThat(store.reads).hasValue(0);

        store.transactionKeys = 128;
        assertThat(run("set 1 " + names("k", 129))).containsExactly("NO_TRANSACTION");
        assertThat(store.size()).isZero();
    }

    @Test
    void aStepHasOneDeadlineForEach256Keys() {
        carryAfter(Duration.ofSeconds(3), (isWrite, keys) -> {});

        assertThat(run("set 1 " + names("a", 256))).containsExactly("UNAVAILABLE");
        run("set 1 " + names("b", 257));
        assertThat(store.size()).isEqualTo(257);
    }
}
