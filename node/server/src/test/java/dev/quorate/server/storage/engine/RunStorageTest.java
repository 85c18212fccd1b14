package dev.quorate.server.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.Storage.WriteKind;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import dev.quorate.server.storage.StorageConfig.ReadMode;
import dev.quorate.server.storage.memtable.MemoryTables;
import dev.quorate.server.storage.runs.MergePolicy;
import dev.quorate.server.storage.runs.RunStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What the whole storage does with runs, beyond the contract of its port. */
class RunStorageTest {
    private static final Bytes RECORD = Bytes.owning(new byte[1000]);

    private final SplittableRandom random = new SplittableRandom(1);

    @Test
    void writesAreRefusedWhileTheRootIsFullAndTakenAgainAfterAMerge() throws InterruptedException {
        try (RealStorageHost host = host(ReadMode.LOOP)) {
            SharedStorage shared = host.storage().shared();
            RunStore runs = shared.tables.runs();
            List<Bytes> written = new ArrayList<>();
            shared.merger.stop();

            until(() -> {
                boolean stalled = runs.counts().flushStalls.sum() > 0;
                if (refusal(host) != null) {
                    return stalled;
                }
                Bytes key = anyHash();
                host.commit(WriteBatch.put(Table.DATA, key, RECORD));
                written.add(key);
                return false;
            });
            assertThat(refusal(host)).isEqualTo(Storage.Pressure.OVERLOADED);
            assertThat(runs.root().runs()).hasSize(MergePolicy.MOST_RUNS);

            shared.merger.start();
            until(() -> refusal(host) == null);
            assertThat(written).allMatch(key -> RECORD.equals(get(host, key)));
        }
    }

    @Test
    void beyondMemoryOnlyAbsentKeysAreAnsweredOnTheLoop() {
        try (RealStorageHost host = host(ReadMode.POOL)) {
            Bytes present = anyHash();
            host.commit(WriteBatch.put(Table.DATA, present, RECORD));
            host.restart();
            assertThat(get(host, present)).isEqualTo(RECORD);

            assertThat(isAnsweredAtOnce(host, anyHash())).isTrue();
            assertThat(isAnsweredAtOnce(host, present)).isFalse();
        }
    }

    @Test
    void runsCountAsWarmOnlyAfterTheyWereRead() {
        try (RealStorageHost host = host(ReadMode.AUTO)) {
            Bytes present = anyHash();
            host.commit(WriteBatch.put(Table.DATA, present, RECORD));
            host.restart();

            CacheWarmer warmer = new CacheWarmer(host.storage().shared().tables.runs(), 0);

            assertThat(isAnsweredAtOnce(host, present)).as("little data").isTrue();
            for (int timesShrunk = 0; timesShrunk < 2; timesShrunk++) {
                assertThat(warmer.isWarm(true, 0, 0)).isFalse();
                until(() -> warmer.isWarm(true, 0, 0));
                assertThat(warmer.isWarm(false, 0, 0)).isFalse();
            }
        }
    }

    @Test
    void evictedRunsAreReadAgainAfterARest() {
        try (RealStorageHost host = host(ReadMode.AUTO)) {
            host.commit(WriteBatch.put(Table.DATA, anyHash(), RECORD));
            host.restart();
            CacheWarmer warmer = new CacheWarmer(host.storage().shared().tables.runs(), 0);
            assertThat(warmer.isWarm(true, 0, 0)).isFalse();
            until(() -> warmer.isWarm(true, 500, 1));
            long many = 500 + CacheWarmer.FEWEST_FAULTS;
            long rested = 1 + CacheWarmer.REST_FACTOR;

            assertThat(warmer.isWarm(true, many, rested - 1))
                    .as("during the rest")
                    .isTrue();
            assertThat(warmer.isWarm(true, many - 1, rested))
                    .as("after few faults")
                    .isTrue();
            assertThat(warmer.isWarm(true, many, rested)).isFalse();

            until(() -> warmer.isWarm(true, many, rested));
            assertThat(warmer.isWarm(true, many, 100 * rested))
                    .as("without new faults")
                    .isTrue();
        }
    }

    @Test
    void memoryTablesEndAtDifferentSharesOfTheirSizeAndAge() {
        MemoryTables tables = new MemoryTables(100_000);
        Set<Long> sizes = new TreeSet<>();
        Set<Long> ages = new TreeSet<>();
        for (long lsn = 1; lsn <= 40; lsn++) {
            ages.add(tables.nanosUntilOld(Duration.ofNanos(100_000)));
            while (!tables.activeIsFull()) {
                tables.apply(lsn, WriteBatch.put(Table.DATA, anyHash(), RECORD));
            }
            sizes.add(tables.freeze(lsn).bytes());
            tables.flushedUpTo(lsn);
        }

        assertThat(sizes).hasSizeGreaterThan(3).allMatch(bytes -> bytes >= 60_000 && bytes < 102_000);
        assertThat(ages).hasSizeGreaterThan(3).allMatch(nanos -> nanos >= 60_000 && nanos <= 100_000);
    }

    private static RealStorageHost host(ReadMode reads) {
        return new RealStorageHost(directory -> LmdbStorageContractTest.small(directory, reads));
    }

    private Bytes anyHash() {
        return new KeyHash(random.nextLong(), random.nextLong()).toBytes();
    }

    private static Storage.@Nullable Pressure refusal(RealStorageHost host) {
        return host.<Storage.@Nullable Pressure>onLoop(() -> host.storage().refusal(WriteKind.CLIENT_PUT));
    }

    private static @Nullable Bytes get(RealStorageHost host, Bytes key) {
        return host.<@Nullable Bytes>await(host.<CompletionStage<@Nullable Bytes>>onLoop(
                () -> host.storage().get(Table.DATA, key)));
    }

    private static boolean isAnsweredAtOnce(RealStorageHost host, Bytes key) {
        return host.<Boolean>onLoop(
                () -> host.storage().get(Table.DATA, key).toCompletableFuture().isDone());
    }

    private static void until(Callable<Boolean> holds) {
        await().pollInSameThread().pollInterval(Duration.ofMillis(2)).until(holds);
    }
}
