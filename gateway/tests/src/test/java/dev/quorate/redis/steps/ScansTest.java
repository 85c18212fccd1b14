package dev.quorate.redis.steps;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.gateway.MemoryStore;
import dev.quorate.gateway.VirtualLoop;
import dev.quorate.gateway.Waiter;
import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.gateway.steps.Outcome;
import dev.quorate.gateway.store.Key;
import dev.quorate.redis.MemoryListings;
import dev.quorate.redis.Wire;
import dev.quorate.redis.commands.Glob;
import dev.quorate.redis.commands.ScanQuery;
import dev.quorate.redis.protocol.Bytes;
import dev.quorate.redis.protocol.Reply;
import dev.quorate.sdk.QuorateException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ScansTest {
    private static final Duration DEADLINE = Duration.ofSeconds(2);

    private final VirtualLoop loop = new VirtualLoop();
    private final MemoryStore store = new MemoryStore(loop::wallMillis);
    private final MemoryListings listings = new MemoryListings(store);
    private final Plans plans = Submitted.plansOver(store, loop, 64 << 20);
    private final Scans scans = new Scans(listings, plans, loop, loop, 64 << 20);

    private String run(Job job) {
        Submitted submitted = new Submitted(job);
        loop.runFor(DEADLINE);
        return submitted.reply();
    }

    private List<String> fill(int count) {
        List<String> keys = IntStream.range(0, count).mapToObj(n -> "k" + n).toList();
        keys.forEach(key -> store.put(key, ""));
        return keys;
    }

    private List<List<String>> pages(String options) {
        List<List<String>> pages = new ArrayList<>();
        long cursor = 0;
        do {
            List<String> words = Pattern.compile("\\$(\\w+)")
                    .matcher(run(scans.scan(0, ScanQuery.of(Wire.request("SCAN " + cursor + options)))))
                    .results()
                    .map(word -> word.group(1))
                    .toList();
            cursor = Long.parseLong(words.get(0));
            assertThat(cursor).isBetween(0L, (1L << 52) - 1);
            pages.add(words.subList(1, words.size()));
        } while (cursor != 0);
        return pages;
    }

    @Test
    void eachKeyComesOnceEvenIfManyShareTheirCursor() {
        List<String> keys = fill(1000);
        assertThat(pages("")).hasSize(10).flatMap(page -> page).containsExactlyInAnyOrderElementsOf(keys);

        // Four groups of 250, two of them with the highest bit.
        listings.hash = key -> {
            long number = Long.parseLong(key.toString().substring(1));
            return number % 4 << 62 | number;
        };
        assertThat(pages("")).hasSize(4).flatMap(page -> page).containsExactlyInAnyOrderElementsOf(keys);
    }

    @Test
    void patternAndTypeSelectFromThePages() {
        fill(300);
        run(plans.jobOf(0, Submitted.plan("HSET k29h a 1"), null));

        assertThat(pages(" MATCH ?29[0h]")).hasSize(3).flatMap(page -> page).containsExactlyInAnyOrder("k290", "k29h");
        assertThat(pages(" TYPE hash COUNT 5000")).containsExactly(List.of("k29h"));
    }

    @Test
    void theNodesSkipTheKeysWithoutThePatternsPrefix() {
        fill(1000);

        assertThat(pages(" MATCH k29[01]"))
                .singleElement()
                .satisfies(page -> assertThat(page).containsExactlyInAnyOrder("k290", "k291"));
        assertThat(listings.scanned).hasValue(11);
        assertThat(run(scans.keys(0, new Glob(Bytes.utf8("k99*9"))))).isEqualTo("[$k999]");
        assertThat(listings.scanned).hasValue(22);
    }

    @Test
    void oneScanReadsOnePageEvenIfAllItsKeysHaveExpired() {
        IntStream.range(0, 1000).forEach(n -> run(plans.jobOf(0, Submitted.plan("SET e" + n + " 1 PX 1"), null)));

        assertThat(run(scans.scan(0, ScanQuery.of(Wire.request("SCAN 0"))))).matches("\\[\\$[1-9]\\d+, \\[]]");
        assertThat(listings.scanned).hasValue(101);
        List<String> keys = fill(3);
        assertThat(pages("")).hasSize(11).flatMap(page -> page).containsExactlyInAnyOrderElementsOf(keys);
    }

    @Test
    void keysGoesThroughAllPagesAndHasALimit() {
        fill(2500);
        assertThat(run(scans.keys(0, new Glob(Bytes.utf8("k*")))).split(", "))
                .hasSize(2500)
                .doesNotHaveDuplicates();

        // One page, so that the store sorts only once.
        listings.hash = key -> 1L;
        fill(100_001);
        assertThat(run(scans.keys(0, new Glob(Bytes.utf8("*")))))
                .startsWith("-ERR")
                .contains("100001 keys", "use SCAN");
    }

    @Test
    @Tag("full")
    void theAnswersThatKeysStillCollectsShareALimit() {
        IntStream.range(0, 2100).forEach(n -> store.put(n + "k".repeat(2000), ""));
        List<Outcome<Reply>> outcomes = new ArrayList<>();
        Job keys = scans.keys(0, new Glob(Bytes.utf8("*")));
        listings.hash = key -> Long.parseLong(key.excerpt().replace("k", "")) << 32;
        IntStream.range(0, 10).forEach(n -> keys.start(0, new Waiter<>(outcomes::add)));
        loop.runFor(Duration.ofSeconds(1));

        assertThat(outcomes).hasSize(10);
        assertThat(outcomes.stream().map(Outcome::refusal).filter(Objects::nonNull))
                .hasSizeBetween(1, 9)
                .allMatch(refusal -> refusal.kind() == Refusal.Kind.BUSY);

        outcomes.clear();
        IntStream.range(0, 7).forEach(n -> keys.start(0, new Waiter<>(outcomes::add)));
        loop.runFor(Duration.ofSeconds(1));
        assertThat(outcomes.stream().map(Outcome::refusal)).hasSize(7).containsOnlyNulls();
    }

    @Test
    void aFlushEmptiesOnlyItsDatabases() {
        fill(2500);
        run(plans.jobOf(1, Submitted.plan("SET other 1"), null));

        assertThat(run(scans.flush(0, 0))).isEqualTo("+OK");
        assertThat(store.size()).isOne();
        assertThat(run(scans.flush(0, 1))).isEqualTo("+OK");
        assertThat(store.size()).isZero();
    }

    @Test
    void aFlushThatFailsHalfwaySaysSo() {
        fill(500);
        store.network = new MemoryStore.Network() {
            @Override
            public <T> CompletableFuture<T> carry(boolean isWrite, List<Key> keys, Supplier<T> effect) {
                return store.size() < 400
                        ? CompletableFuture.failedFuture(
                                QuorateException.of(QuorateException.Reason.OVERLOADED, "why", false))
                        : CompletableFuture.completedFuture(effect.get());
            }
        };
        assertThat(run(scans.flush(0, 0))).startsWith("-ERR outcome unknown").contains("OVERLOADED");
    }
}
