package dev.quorate.redis.steps;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.gateway.MemoryStore;
import dev.quorate.gateway.VirtualLoop;
import dev.quorate.gateway.store.Key;
import dev.quorate.redis.commands.Keyspace;
import dev.quorate.redis.commands.Plan;
import dev.quorate.redis.protocol.Reply;
import dev.quorate.sdk.QuorateException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Scripts that each keep their own limits cannot together hold a worker far beyond the deadline of two seconds. */
class SlowScriptsTest {
    private static final Duration SCRIPT_TIME = Duration.ofMillis(600);

    private final VirtualLoop loop = new VirtualLoop();
    private final MemoryStore store = new MemoryStore(loop::wallMillis);
    private final Plans plans = Submitted.plansOver(store, loop, 12 << 20);
    private int runs;

    @Test
    void aStepWritesWhatItHasDoneInTimeAndTheOtherScriptsAreRefused() {
        List<String> replies = run(Collections.nCopies(256, script("k", "INCR")));

        assertThat(runs).isEqualTo(4);
        assertThat(replies.subList(0, 4)).containsExactly(":1", ":2", ":3", ":4");
        assertThat(replies.subList(4, 256)).allMatch(reply -> reply.startsWith("-TRYAGAIN"));
        assertThat(store.get("k")).isEqualTo("4");
    }

    @ParameterizedTest
    @NullSource
    @ValueSource(strings = "k")
    void aTransactionEndsAtTheDeadline(String key) {
        List<String> replies = run(List.of(Plan.transaction(Collections.nCopies(1000, script(key, "INCR")))));

        assertThat(runs).isEqualTo(4);
        assertThat(replies.get(0)).startsWith("-TRYAGAIN").endsWith("nothing was written");
        assertThat(store.size()).isZero();
    }

    @Test
    void aScriptThatHasWaitedForAWorkerUntilTheDeadlineDoesNotRun() {
        List<String> replies = run(Stream.of("a", "b", "c", "d", "e", "f")
                .map(key -> script(key, "GET"))
                .toList());

        assertThat(runs).isEqualTo(4);
        assertThat(replies.get(5)).startsWith("-TRYAGAIN");
    }

    @Test
    void noScriptRunsAgainAfterAWriteThatHasUsedUpTheDeadline() {
        store.network = new MemoryStore.Network() {
            @Override
            public <T> CompletableFuture<T> carry(boolean isWrite, List<Key> keys, Supplier<T> effect) {
                if (!isWrite) {
                    return CompletableFuture.completedFuture(effect.get());
                }
                loop.spend(Duration.ofSeconds(2));
                return CompletableFuture.failedFuture(
                        QuorateException.of(QuorateException.Reason.DEADLINE, "why", true));
            }
        };
        List<String> replies = run(List.of(Submitted.plan("INCR k"), script("k", "GET")));

        assertThat(runs).isOne();
        assertThat(replies.get(0)).startsWith("-ERR outcome unknown");
        assertThat(replies.get(1)).startsWith("-TRYAGAIN");
    }

    /** @param key null for none */
    private Plan script(String key, String command) {
        Plan.Part call = Submitted.plan(key == null ? "TIME" : command + " " + key)
                .parts()
                .get(0);
        Function<Keyspace, Reply> slow = keyspace -> {
            runs++;
            loop.spend(SCRIPT_TIME);
            return call.apply(keyspace);
        };
        return Plan.of(new Plan.OnKeys(call.keys(), slow, true));
    }

    private List<String> run(List<Plan> all) {
        List<Submitted> submitted = all.stream()
                .map(plan -> new Submitted(plans.jobOf(0, plan, null)))
                .toList();
        loop.runFor(Duration.ofHours(1));
        assertThat(plans.steps().running()).isZero();
        return submitted.stream().map(Submitted::reply).toList();
    }
}
