package dev.quorate.server.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.storage.LeafDelta;
import dev.quorate.core.storage.ShardEntries;
import dev.quorate.core.storage.Storage.Entry;
import dev.quorate.core.storage.Storage.KeyRange;
import dev.quorate.core.storage.Storage.Page;
import dev.quorate.core.storage.Storage.ScanBudget;
import dev.quorate.core.storage.Storage.WriteKind;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import dev.quorate.server.TestSize;
import dev.quorate.server.storage.StorageConfig;
import dev.quorate.server.storage.TestLoop;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Loops that write at the same time, over real files, with memory tables so small that checkpoints follow each other without a pause. */
class SeveralLoopsStorageTest {
    private static final long SEED = Long.getLong("seed", System.nanoTime());
    private static final int LIVES = Integer.getInteger("lives", TestSize.of(4, 12));
    private static final int IN_FLIGHT = 8;

    private final List<TestLoop> loops = Stream.generate(TestLoop::new).limit(4).toList();
    private final List<Throwable> fatal = new CopyOnWriteArrayList<>();
    private final Set<Bytes> acknowledged = ConcurrentHashMap.newKeySet();

    @TempDir
    Path directory;

    @AfterEach
    void stopLoops() {
        loops.forEach(TestLoop::close);
        assertThat(fatal).isEmpty();
    }

    /** Each batch has a new key, and adds 1 to a leaf. So a batch that is flushed and also replayed, or neither, shows in the sum. */
    @Test
    @Tag("full")
    void everyBatchCountsOnceWhateverTheLoopsOfTheNextStart() throws Exception {
        SplittableRandom random = new SplittableRandom(SEED);
        for (int life = 0; life < LIVES; life++) {
            List<LmdbStorage> storages = open(1 + random.nextInt(loops.size()));
            for (int loop = 0; loop < storages.size(); loop++) {
                List<Entry> records = scan(storages, loop, Table.DATA);
                String where = "loop " + loop + " in life " + life + " of -Dseed=" + SEED;
                assertThat(Set.copyOf(records.stream().map(Entry::key).toList()).containsAll(acknowledged))
                        .as(where)
                        .isTrue();
                assertThat(scan(storages, loop, Table.MERKLE).stream()
                                .mapToLong(leaf ->
                                        LeafDelta.of(leaf.key(), leaf.value()).count())
                                .sum())
                        .as(where)
                        .isEqualTo(records.size());
            }
            CountDownLatch enough = new CountDownLatch(1 + random.nextInt(1_500));
            for (int writer = 0; writer < IN_FLIGHT * storages.size(); writer++) {
                int loop = writer % storages.size();
                String name = life + "-" + writer + "-";
                loops.get(loop).execute(() -> keepWriting(storages.get(loop), loop, name, 0, enough));
            }
            assertThat(enough.await(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
            if (random.nextInt(4) == 0) {
                storages.get(0).close();
            } else {
                storages.get(0).halt();
            }
        }
    }

    private void keepWriting(LmdbStorage storage, int loop, String name, int number, CountDownLatch enough) {
        if (storage.refusal(WriteKind.CLIENT_PUT) != null) {
            if (enough.getCount() > 0) {
                loops.get(loop).after(Duration.ofMillis(1), () -> keepWriting(storage, loop, name, number, enough));
            }
            return;
        }
        Bytes key = Bytes.utf8("%-16s".formatted(name + number));
        storage.commit(counted(key, loop)).thenRun(() -> {
            acknowledged.add(key);
            enough.countDown();
            keepWriting(storage, loop, name, number + 1, enough);
        });
    }

    private static WriteBatch counted(Bytes key, int leaf) {
        LeafDelta one = new LeafDelta(leaf, key.hashCode(), 1);
        return WriteBatch.put(Table.DATA, key, key).andPut(Table.MERKLE, one.key(), one.value());
    }

    @Test
    void aLoopThatHangsSlowsTheOthersDownInsteadOfFillingTheirMemory() throws Exception {
        List<LmdbStorage> storages = open(2);
        LmdbStorage first = storages.get(0);
        CompletableFuture<Void> released = new CompletableFuture<>();
        loops.get(1).execute(released::join);

        long taken = loops.get(0)
                .call(() -> IntStream.range(0, 5_000)
                        .takeWhile(number -> first.refusal(WriteKind.REPLICA_MERGE) == null)
                        .mapToObj(number -> first.commit(counted(ModelledRuns.key(number), 0)))
                        .toList()
                        .size());
        released.complete(null);

        assertThat(taken).isBetween(1L, 500L);
        first.close();
        List<LmdbStorage> again = open(1);
        assertThat(scan(again, 0, Table.DATA)).hasSize((int) taken);
        again.get(0).close();
    }

    @Test
    void theMarkOfSeveralLoopsStaysUntilAnOrderlyStopFindsTheirEntriesMerged() throws Exception {
        Bytes ofLoop = ShardEntries.OF_LOOPS.key(7);
        List<LmdbStorage> storages = open(2);
        TestLoop second = loops.get(1);
        second.await(second.<CompletionStage<?>>call(
                () -> storages.get(1).commit(WriteBatch.put(Table.META, ofLoop, ofLoop))));
        storages.get(0).halt();

        LmdbStorage afterCrash = open(1).get(0);
        assertThat(afterCrash.hadSeveralLoops()).isTrue();
        afterCrash.close();

        LmdbStorage unmerged = open(1).get(0);
        assertThat(unmerged.hadSeveralLoops()).isTrue();
        TestLoop first = loops.get(0);
        first.await(first.<CompletionStage<?>>call(() -> unmerged.commit(
                WriteBatch.put(Table.META, Bytes.utf8("merged"), ofLoop).andDelete(Table.META, ofLoop))));
        unmerged.close();

        List<LmdbStorage> merged = open(1);
        assertThat(merged.get(0).hadSeveralLoops()).isFalse();
        assertThat(scan(merged, 0, Table.META)).containsExactly(new Entry(Bytes.utf8("merged"), ofLoop));
        merged.get(0).close();
    }

    private List<LmdbStorage> open(int loopCount) throws IOException {
        return RealStorageHost.open(
                LmdbStorageContractTest.small(directory, StorageConfig.ReadMode.LOOP),
                loops.subList(0, loopCount),
                (what, cause) -> fatal.add(cause));
    }

    private List<Entry> scan(List<LmdbStorage> storages, int loop, Table table) {
        TestLoop on = loops.get(loop);
        ScanBudget all = new ScanBudget(1_000_000, 1 << 30);
        return on.await(on.<CompletionStage<Page>>call(() -> storages.get(loop).scan(table, KeyRange.ALL, all)))
                .entries();
    }
}
