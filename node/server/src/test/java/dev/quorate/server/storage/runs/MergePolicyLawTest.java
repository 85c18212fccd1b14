package dev.quorate.server.storage.runs;

import static dev.quorate.core.Seeds.forEachSeed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The policy on sizes alone, which lets a test hold a terabyte. */
class MergePolicyLawTest {
    private static final long TABLE_BYTES = 32 << 20;
    private static final long TERABYTE = 1L << 40;

    /** Carries out each merge as soon as it is due. No range holds more than its share of the distinct data. */
    private static final class Tree {
        final MergePolicy policy;
        final SplittableRandom random;
        final long distinctBytes;
        RunRange root = RunRange.EMPTY;
        long lastId;
        long flushedBytes;
        long mergedBytes;
        long largestMerge;
        long mostBytes;
        int mostFiles;

        Tree(long seed, long diskBytes, long distinctBytes) {
            this.policy = MergePolicy.of(TABLE_BYTES, diskBytes, seed);
            this.random = new SplittableRandom(seed);
            this.distinctBytes = distinctBytes;
        }

        Tree write(long totalBytes) {
            while (flushedBytes < totalBytes) {
                // Runs are denser than memory tables, which end at 60 to 100 % of their size.
                long bytes = random.nextLong(TABLE_BYTES * 45 / 100, TABLE_BYTES * 75 / 100);
                flushedBytes += bytes;
                lastId++;
                root = root.replaced(List.of(), List.of(SizedRun.of(lastId, RangeId.ROOT, lastId, bytes)));
                settle(RangeId.ROOT);
                mostFiles = Math.max(mostFiles, root.runCount());
                mostBytes = Math.max(mostBytes, root.bytes());
                assertThat(root.mostRuns()).isLessThanOrEqualTo(MergePolicy.USUAL_RUNS + 1);
            }
            return this;
        }

        private void settle(RangeId id) {
            Merge merge = policy.due(Objects.requireNonNull(root.find(id)));
            if (merge != null) {
                long bytes = Math.min(merge.inputBytes(), distinctBytes >> (2 * id.depth()));
                List<RangeId> targets = merge.intoQuarters()
                        ? IntStream.range(0, RangeId.QUARTERS)
                                .mapToObj(id::quarter)
                                .toList()
                        : List.of(id);
                root = root.replaced(
                        merge.inputs(),
                        targets.stream()
                                .map(target -> SizedRun.of(++lastId, target, merge.outputLsn(), bytes / targets.size()))
                                .toList());
                mergedBytes += bytes;
                largestMerge = Math.max(largestMerge, bytes);
                targets.forEach(this::settle);
            }
        }

        double writesPerRecord() {
            return 1 + (double) mergedBytes / flushedBytes;
        }
    }

    @Test
    @Tag("full")
    void theDataOf32768TablesIsWrittenAtMostTenTimesIntoAtMost2000FilesLaw() {
        forEachSeed(1, seed -> {
            Tree tree = new Tree(seed, 2 * TERABYTE, Long.MAX_VALUE).write(32_768 * TABLE_BYTES);

            System.out.printf(
                    Locale.ROOT,
                    "1 TiB: %.1f writes of each record, at most %d files, largest merge %d MiB%n",
                    tree.writesPerRecord(),
                    tree.mostFiles,
                    tree.largestMerge >> 20);
            assertThat(tree.writesPerRecord()).isLessThan(10);
            assertThat(tree.mostFiles).isLessThan(2_000);
            assertThat(tree.largestMerge).isLessThan(TERABYTE / 100);
            assertThat(tree.policy.awaitingBytes(tree.root)).isZero();
        });
    }

    @Test
    void overwritesTakeLessThanTwiceTheLiveDataLaw() {
        forEachSeed(12, seed -> {
            long live = new SplittableRandom(seed).nextLong(4, 400) * TABLE_BYTES;

            assertThat(new Tree(seed, TERABYTE, live).write(5 * live).mostBytes).isLessThan(2 * live);
        });
    }

    @Test
    void aSmallDiskBoundsTheLargestMergeLaw() {
        forEachSeed(5, seed -> {
            long disk = 8L << 30;

            assertThat(new Tree(seed, disk, Long.MAX_VALUE).write(disk / 2).largestMerge)
                    .isLessThan(disk / 40);
        });
    }

    @Test
    void replicasWithTheSameRunsMergeAtDifferentSizes() {
        RunRange root = rootOf(SizedRun.of(1, RangeId.ROOT, 1, 100 << 20), SizedRun.of(2, RangeId.ROOT, 2, 40 << 20));

        assertThat(LongStream.range(0, 20)
                        .mapToObj(seed ->
                                MergePolicy.of(TABLE_BYTES, TERABYTE, seed).due(root) == null))
                .contains(true, false);
    }

    @Test
    void manySmallMarkersCauseAMergeByTheirNumber() {
        Run large = new SizedRun(new RunInfo(1, RangeId.ROOT, 1, 100 << 20, 100_000, 0, 0));
        Run markers = new SizedRun(new RunInfo(2, RangeId.ROOT, 2, 1 << 20, 50_000, 50_000, 0));
        RunRange root = rootOf(large, markers);

        assertThat(MergePolicy.of(TABLE_BYTES, TERABYTE, 1).due(root))
                .isEqualTo(new Merge(root, List.of(markers, large), false));
    }

    @Test
    void runsAreOrderedByCheckpointAndMergedOnlyWithTheirNeighbours() {
        Run oldest = SizedRun.of(9, RangeId.ROOT, 1, 1000);
        Run middle = SizedRun.of(3, RangeId.ROOT, 2, 1000);
        Run newest = SizedRun.of(5, RangeId.ROOT, 3, 1000);
        RunRange root = rootOf(middle, newest, oldest);

        assertThat(root.runs()).containsExactly(newest, middle, oldest);
        assertThatThrownBy(() -> new Merge(root, List.of(newest, oldest), false))
                .hasMessageContaining("consecutive");
        assertThatThrownBy(() -> new Merge(root, List.of(newest, middle), true)).hasMessageContaining("oldest");
        assertThat(new Merge(root, List.of(newest, middle), false).hasNothingOlder(RangeId.ROOT))
                .isFalse();
        assertThat(new Merge(root, List.of(middle, oldest), false).hasNothingOlder(RangeId.ROOT))
                .isTrue();
    }

    @Test
    void aFullQuarterHoldsBackTheMergeOfItsParent() {
        RunRange root = rootOf(SizedRun.of(100, RangeId.ROOT, 100, 1000));
        for (int run = 1; run <= MergePolicy.MOST_RUNS; run++) {
            assertThat(new Merge(root, root.runs(), true).isBlocked()).isFalse();
            root = root.replaced(List.of(), List.of(SizedRun.of(run, RangeId.ROOT.quarter(3), run, 1000)));
        }

        assertThat(new Merge(root, root.runs(), true).isBlocked()).isTrue();
    }

    private static RunRange rootOf(Run... runs) {
        return RunRange.EMPTY.replaced(List.of(), List.of(runs));
    }
}
