package dev.quorate.server.storage.runs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.storage.Storage.KeyRange;
import dev.quorate.core.storage.Storage.ScanBudget;
import dev.quorate.server.system.Daemons;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Readers, flushes and merges on their own threads. */
class RunStoreTest {
    @TempDir
    Path directory;

    private final SplittableRandom random = new SplittableRandom(1);
    private final List<Throwable> fatal = new CopyOnWriteArrayList<>();

    @AfterEach
    void nothingWasFatal() {
        assertThat(fatal).isEmpty();
    }

    /** The reader that the store does not know is the planted mistake against rules.md R6. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theInputsOfAMergeOutliveAReadIfTheStoreKnowsItsReader(boolean known) throws Exception {
        try (TestRuns runs = new TestRuns(directory)) {
            runs.flush(TestRuns.anyEntries(random, 10, 10));
            runs.flush(TestRuns.anyEntries(random, 10, 10));
            RunReader reader = known ? runs.reader : runs.store.unprotectedReader();
            RunRange seen = reader.enter();
            Path input = runs.store.file(seen.runs().get(0).info().id());
            Thread merge = Daemons.thread("merge", () -> {
                try {
                    runs.store.merge(new Merge(seen, seen.runs(), false), Pace.FULL_SPEED);
                } catch (IOException failure) {
                    fatal.add(failure);
                }
            });

            merge.start();
            until(() ->
                    runs.store.root() != seen && (!merge.isAlive() || merge.getState() == Thread.State.TIMED_WAITING));
            assertThat(Files.exists(input)).isEqualTo(known);

            // A read that begins after the commit holds nothing up.
            reader.exit();
            reader.enter();
            until(() -> !merge.isAlive());
            reader.exit();
            assertThat(input).doesNotExist();
        }
    }

    @Test
    @Tag("full")
    void readersNeverSeeAnOlderValueWhileMergesRunAtAllDepths() throws Exception {
        try (TestRuns runs = new TestRuns(directory)) {
            List<Bytes> keys = List.copyOf(TestRuns.anyEntries(random, 400, 0).keySet());
            Map<Bytes, Bytes> flushed = new ConcurrentHashMap<>();
            AtomicBoolean done = new AtomicBoolean();
            List<CompletableFuture<Void>> readers = Stream.generate(runs.store::newReader)
                    .limit(2)
                    .map(reader -> CompletableFuture.runAsync(
                            () -> readUntil(done, reader, flushed), task -> new Thread(task).start()))
                    .toList();
            Merger merger = start(runs);
            try {
                for (int round = 1000; round < 1100; round++) {
                    Map<Bytes, Bytes> table = new TreeMap<>();
                    for (int i = 0; i < 30; i++) {
                        table.put(
                                keys.get(random.nextInt(keys.size())),
                                Bytes.utf8(round + "x".repeat(i == 0 ? 3000 : 200)));
                    }
                    runs.flush(table);
                    flushed.putAll(table);
                    runs.store.valueGarbage().estimate(false);
                    merger.wake();
                    if (round % 10 == 9) {
                        until(() -> merger.awaitingBytes() == 0);
                    }
                }
            } finally {
                done.set(true);
                merger.stop();
                CompletableFuture.allOf(readers.toArray(CompletableFuture<?>[]::new))
                        .join();
            }

            assertThat(runs.scan(KeyRange.ALL)).isEqualTo(flushed);
            assertThat(runs.store.root().ranges()).anyMatch(range -> range.id().depth() >= 2);
        }
    }

    private static void readUntil(AtomicBoolean done, RunReader reader, Map<Bytes, Bytes> flushed) {
        while (!done.get()) {
            flushed.forEach((key, least) -> {
                assertThat(reader.get(key)).isBetween(least, Bytes.utf8("2"));
                assertThat(reader.scan(new KeyRange(key, null), new ScanBudget(1, 1))
                                .entries()
                                .get(0)
                                .value())
                        .isBetween(least, Bytes.utf8("2"));
                // The readers must not take the cores from the merges that they wait for.
                Thread.yield();
            });
        }
    }

    @Test
    void aMergeThatFailsEndsTheNodeAndKeepsTheFilesThatMayBeListed() throws Exception {
        try (TestRuns runs = new TestRuns(directory) {
            @Override
            public void commit(List<RunInfo> removed, List<RunInfo> added) throws IOException {
                if (!removed.isEmpty()) {
                    throw new IOException("outcome unknown");
                }
            }
        }) {
            runs.flush(TestRuns.anyEntries(random, 10, 10));
            runs.flush(TestRuns.anyEntries(random, 10, 10));

            Merger merger = start(runs);
            until(() -> !fatal.isEmpty());
            merger.stop();

            assertThat(fatal.remove(0)).hasMessage("outcome unknown");
            assertThat(directory.resolve(RunFolder.NAME).toFile().list()).hasSize(3);
            assertThat(runs.scan(KeyRange.ALL)).hasSize(20);
        }
    }

    @Test
    void noMergeTakesADamagedRunThatWasReplacedWhileTheMergerChose() throws Exception {
        CompletableFuture<Thread> replacing = new CompletableFuture<>();
        CompletableFuture<Boolean> choosing = new CompletableFuture<>();
        try (TestRuns runs = new TestRuns(directory) {
            @Override
            public void commit(List<RunInfo> removed, List<RunInfo> added) {
                if (!removed.isEmpty()) {
                    replacing.complete(Thread.currentThread());
                    choosing.join();
                }
            }
        }) {
            runs.flush(TestRuns.anyEntries(random, 10, 10));
            RunFile run = (RunFile) runs.store.root().runs().get(0);
            Merger merger = start(runs);
            DamagedRuns damaged = new DamagedRuns(runs.store, merger, (what, cause) -> fatal.add(cause));
            AtomicBoolean repaired = new AtomicBoolean();
            damaged.on(Runnable::run).watch(() -> repaired.set(true));
            merger.advise(new MergeAdvisor() {
                @Override
                public @Nullable Merge propose(RunRange range, MergePolicy policy) {
                    if (!replacing.isDone() || !choosing.complete(true)) {
                        return null;
                    }
                    until(() -> repaired.get() || replacing.join().getState() == Thread.State.BLOCKED);
                    return policy.whole(range);
                }
            });

            runs.store.foundDamage(run);
            until(replacing::isDone);
            merger.wake();
            until(repaired::get);
            merger.stop();
            damaged.close();

            assertThat(run.file()).doesNotExist();
            assertThat(runs.scan(KeyRange.ALL)).hasSize(10);
        }
    }

    @Test
    void theEndsOfAScanMayHaveAnyLength() throws IOException {
        try (TestRuns runs = new TestRuns(directory)) {
            Map<Bytes, Bytes> entries = TestRuns.anyEntries(random, 4, 1);
            Stream.of(KeyHash.LOWEST, KeyHash.firstOf(1, 1), KeyHash.HIGHEST)
                    .forEach(edge -> entries.put(edge.toBytes(), Bytes.EMPTY));
            runs.flush(entries);
            List<Bytes> ends = entries.keySet().stream()
                    .flatMap(key -> Stream.of(0, 1, 16, 17)
                            .map(length -> Bytes.owning(Arrays.copyOf(key.unsafeArray(), length))))
                    .toList();

            for (Bytes from : ends) {
                for (Bytes end : ends) {
                    KeyRange range = new KeyRange(from, end);
                    assertThat(runs.scan(range).keySet())
                            .containsExactlyElementsOf(entries.keySet().stream()
                                    .filter(range::contains)
                                    .toList());
                }
            }
        }
    }

    private Merger start(TestRuns runs) {
        Merger merger = new Merger(runs.store, MergePolicy.of(128, 1L << 30, 1), (what, cause) -> fatal.add(cause));
        merger.start();
        return merger;
    }

    private static void until(Callable<Boolean> holds) {
        await().pollInterval(Duration.ofMillis(2)).until(holds);
    }
}
