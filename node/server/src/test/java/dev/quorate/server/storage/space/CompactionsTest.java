package dev.quorate.server.storage.space;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.quorate.core.model.KeyHash;
import dev.quorate.server.storage.engine.ModelledRuns;
import dev.quorate.server.storage.runs.Merge;
import dev.quorate.server.storage.runs.MergePolicy;
import dev.quorate.server.storage.runs.RangeId;
import dev.quorate.server.storage.runs.RunDisk;
import dev.quorate.server.storage.runs.RunRange;
import dev.quorate.server.storage.runs.RunReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The decisions about space, on real runs and on virtual time. */
class CompactionsTest {
    private static final int KEYS = 8000;
    private static final long MINUTE = TimeUnit.MINUTES.toNanos(1);
    private static final RangeId THIRD = RangeId.ROOT.quarter(2);

    @TempDir
    Path directory;

    private ModelledRuns runs;
    private Compactions compactions;
    private long nanos;

    @BeforeEach
    void fillFourQuarters() throws IOException {
        runs = new ModelledRuns(directory, RunDisk.REAL);
        runs.flush(IntStream.range(0, KEYS), 100, 0);
        runs.merge(RangeId.ROOT, true);
        compactions = new Compactions(runs::root, nanos);
    }

    @AfterEach
    void noAnswerHasChanged() {
        runs.check();
        runs.close();
    }

    @Test
    @Tag("full")
    void newKeysAreLiveAndOverwritesAreNot() throws IOException {
        runs.flush(IntStream.range(KEYS, 2 * KEYS), 100, 0);
        assertThat(liveShare()).isEqualTo(1);
        runs.flush(IntStream.range(0, KEYS), 100, 0);
        assertThat(liveShare()).isBetween(0.63, 0.70);
        runs.flushDeletes(IntStream.range(0, 2 * KEYS), 0);
        assertThat(liveShare()).isZero();
    }

    @Test
    @Tag("full")
    void theGarbageOfOneDominantGroupIsFound() throws IOException {
        runs.flush(group(3 * KEYS), 100, 0);
        assertThat(liveShare()).isEqualTo(1);
        runs.flush(group(3 * KEYS), 100, 0);
        assertThat(liveShare()).isCloseTo(4.0 / 7, within(0.05));
        runs.merge(RangeId.ROOT, true);
        runs.flushDeletes(group(3 * KEYS), 0);
        assertThat(liveShare()).isCloseTo(120.0 / (4 * 120 + 3 * 20), within(0.05));
    }

    @Test
    @Tag("full")
    void theSpareCoversTheQuarterOfADominantGroup() throws IOException {
        runs.flush(group(3 * KEYS), 100, 0);
        runs.merge(RangeId.ROOT, true);
        runs.flush(group(4 * KEYS).skip(3 * KEYS), 100, 0);
        long spare = SpaceKeeper.spareBytes(runs.root(), 256 << 10, 0, 1L << 40);
        runs.merge(RangeId.ROOT, true);
        assertThat(spare - (2 * 256 << 10)).isGreaterThanOrEqualTo(CompactionPass.largestMergeBytes(runs.root(), 0));
    }

    private static IntStream group(int keys) {
        return IntStream.range(ModelledRuns.FIRST_OF_GROUP, ModelledRuns.FIRST_OF_GROUP + keys);
    }

    @Test
    void aRequestWaitsForItsFlushAndEndsAlthoughFlushesGoOn() throws IOException {
        compactions.request(2);
        look(false, false);
        assertThat(compactions.awaitedLsn(nanos)).isEqualTo(2);
        assertThat(compactions.isAtEnd()).isFalse();
        assertThat(compactions.progress()).isNotNull();
        remove(100);
        look(false, false);
        compactions.merged(runs.merge(Objects.requireNonNull(compactions.current()), false));
        remove(1);
        assertThat(finish()).hasSize(4).doesNotContain(RangeId.ROOT);
        assertThat(runs.root().entries()).isEqualTo(KEYS - 100 + 1);
        assertThat(compactions.progress()).isNull();
    }

    @Test
    void aMergeFromBeforeTheRequestDoesNotCount() throws IOException {
        remove(10);
        Merge earlier = runs.merge(RangeId.ROOT, true);
        remove(100);
        compactions.request(3);
        look(false, false);
        assertThat(compactions.current()).isEqualTo(RangeId.ROOT);
        compactions.merged(earlier);
        assertThat(finish()).startsWith(RangeId.ROOT);
    }

    @Test
    void aRangeWithoutRoomIsTriedAgain() throws IOException {
        remove(100);
        compactions.request(0);
        look(false, false);
        compactions.skip(runs.root(), "no room");
        assertThat(finish()).isEmpty();
        assertThat(Objects.requireNonNull(compactions.progress()).waitsFor()).isEqualTo("no room");
        look(false, false);
        assertThat(finish()).hasSize(5);
        assertThat(compactions.progress()).isNull();
    }

    @Test
    void aPurgeMergesOnlyItsRangesAndATinyDropNone() throws IOException {
        remove(100);
        compactions.removed(THIRD.first(), THIRD.last(), 10_000, 2, nanos);
        look(false, false);
        assertThat(finish()).containsExactly(RangeId.ROOT, THIRD);
        compactions.removed(KeyHash.LOWEST, KeyHash.HIGHEST, 1000, 2, nanos);
        look(false, false);
        assertThat(compactions.progress()).isNull();
    }

    @Test
    void aFewLargeDeletedValuesAreMergedWhenIdle() throws IOException {
        runs.flush(IntStream.range(0, 200), 1900, 0);
        compactions.request(0);
        look(false, false);
        finish();
        remove(200);
        assertThat(new MergePolicy(1 << 20, 8 << 20, 16, 1).awaitingBytes(runs.root()))
                .isZero();
        look(false, false);
        assertThat(compactions.progress()).isNull();
        look(false, true);
        finish();
        assertThat(runs.root().entries()).isEqualTo(KEYS - 200);
    }

    @Test
    void aShortageMergesHoweverLittleItGainsButOnlyOnce() throws IOException {
        remove(1);
        look(false, true);
        assertThat(compactions.progress()).isNull();
        look(true, false);
        assertThat(finish()).hasSize(2);
        look(true, false);
        assertThat(compactions.progress()).isNull();
    }

    @Test
    void theSpareCoversAQuarterWithWhatComesDownToIt() throws IOException {
        runs.flush(IntStream.range(KEYS, KEYS + 1500), 100, 0);
        long spare = SpaceKeeper.spareBytes(runs.root(), 16 << 10, 0, 1L << 40);
        runs.merge(RangeId.ROOT, true);
        assertThat(spare)
                .isBetween(
                        CompactionPass.largestMergeBytes(runs.root(), 0),
                        runs.root().fileBytes() / 3);
        assertThat(SpaceKeeper.spareBytes(RunRange.EMPTY, 32 << 20, 0, 1L << 40))
                .isZero();
    }

    @Test
    void garbageGetsHalfOfTheRoomThatIsLeft() {
        assertThat(IntStream.of(0, 50, 70, 90, 120).map(live -> SpaceKeeper.stalePart(live, 100)))
                .containsExactly(2, 2, 5, 16, 16);
    }

    private void remove(int keys) throws IOException {
        runs.flushDeletes(IntStream.range(0, keys), 0);
    }

    private void look(boolean isShort, boolean isIdle) {
        nanos += MINUTE;
        compactions.beginIfDue(
                new Compactions.StoreCondition(nanos, runs.tables().checkpoint(), isShort, isIdle, 1 - liveShare()));
    }

    /** Returns the ranges that the pass merged. */
    private List<RangeId> finish() throws IOException {
        List<RangeId> merged = new ArrayList<>();
        for (RangeId id = compactions.current(); id != null; id = compactions.current()) {
            compactions.merged(runs.merge(id, false));
            merged.add(id);
        }
        assertThat(compactions.isAtEnd()).isTrue();
        compactions.end(nanos);
        return merged;
    }

    private double liveShare() {
        RunReader reader = runs.tables().runs().newReader();
        return reader.read(root -> LiveShare.of(root, reader));
    }
}
