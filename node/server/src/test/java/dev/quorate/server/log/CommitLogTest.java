package dev.quorate.server.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.runtime.EventLoop;
import dev.quorate.core.storage.Storage.Durable;
import dev.quorate.core.storage.StorageFailedException;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import dev.quorate.server.metrics.LoopMetrics;
import dev.quorate.server.storage.TestLoop;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The log with its thread, over files in memory. */
class CommitLogTest {
    private static final CommitLog.Limits LIMITS = new CommitLog.Limits(8192, 2048);

    private final RecordingLogFiles files = new RecordingLogFiles();
    private final TestLoop loop = new TestLoop();
    private final AtomicInteger tasks = new AtomicInteger();
    private final CompletableFuture<Throwable> fatal = new CompletableFuture<>();

    private final LoopMetrics metrics = new LoopMetrics();
    private volatile Runnable segmentTaken = () -> {};
    private LogAppender appender;

    @AfterEach
    void stopLoop() {
        loop.close();
    }

    @Test
    void batchesThatArriveTogetherShareOneSyncAndOneTask() throws IOException, InterruptedException {
        CommitLog log = start();
        await().until(log::sleeps);
        int forcesBefore = files.forces();

        appendInOnePass(20).forEach(loop::await);

        assertThat(files.forces() - forcesBefore).isOne();
        assertThat(tasks).as("and one that wakes the thread").hasValue(2);
        assertThat(log.close(Patience.LIMIT.toMillis())).isTrue();
    }

    @Test
    void batchesThatArriveDuringASyncShareTheNextOne() throws IOException, InterruptedException {
        CommitLog log = start();
        await().until(log::sleeps);
        int forcesBefore = files.forces();
        CompletableFuture<Boolean> syncing = new CompletableFuture<>();
        CompletableFuture<Boolean> goOn = new CompletableFuture<>();
        files.beforeEachForce(() -> {
            syncing.complete(true);
            goOn.join();
        });
        List<CompletionStage<Durable>> stages = new ArrayList<>(appendInOnePass(1));
        loop.await(syncing);

        for (int pass = 0; pass < 4; pass++) {
            stages.addAll(appendInOnePass(5));
        }
        goOn.complete(true);
        stages.forEach(loop::await);

        assertThat(files.forces() - forcesBefore).isEqualTo(2);
        assertThat(tasks).as("and one that wakes the thread").hasValue(3);
        assertThat(log.close(Patience.LIMIT.toMillis())).isTrue();
    }

    private List<CompletionStage<Durable>> appendInOnePass(int batches) {
        return loop.call(() ->
                Stream.generate(() -> appender.append(batch(10))).limit(batches).toList());
    }

    @Test
    void theLogHasSpaceWhileItMovesToItsOnlySpare() throws IOException, InterruptedException {
        CommitLog log = start();
        CompletableFuture<Boolean> hadSpace = new CompletableFuture<>();
        segmentTaken = () -> hadSpace.complete(log.hasSpace());

        while (!hadSpace.isDone()) {
            appendOne(log);
        }

        assertThat(hadSpace).isCompletedWithValue(true);
        assertThat(log.close(Patience.LIMIT.toMillis())).isTrue();
    }

    @Test
    void closeWritesWhatIsQueued() throws IOException, InterruptedException {
        CommitLog log = start();
        CompletionStage<Durable> last = loop.call(() -> {
            CompletionStage<Durable> newest = appender.append(batch(10));
            for (int i = 0; i < 10; i++) {
                newest = appender.append(batch(10));
            }
            return newest;
        });
        assertThat(log.close(Patience.LIMIT.toMillis())).isTrue();
        assertThat(loop.await(last).lsn()).isEqualTo(11);
        assertThat(ManualLog.open(files, LIMITS.segmentBytes(), 0, 2, (lsn, batch) -> {})
                        .recoveredLsn())
                .isEqualTo(11);
    }

    @Test
    void failedSyncEndsTheProcessAndLeavesTheOutcomeUnknown() throws IOException, InterruptedException {
        CommitLog log = start();
        loop.await(loop.<CompletionStage<Durable>>call(() -> appender.append(batch(10))));
        files.failForce(new IOException("Input/output error"));
        List<CompletionStage<Durable>> stages =
                loop.call(() -> List.of(appender.append(batch(10)), appender.append(batch(10)), appender.barrier()));
        for (CompletionStage<Durable> stage : stages) {
            assertThatThrownBy(() -> loop.await(stage))
                    .isInstanceOf(StorageFailedException.class)
                    .hasMessageContaining("memory")
                    .hasRootCauseMessage("Input/output error");
        }
        assertThat(loop.await(fatal)).hasRootCauseMessage("Input/output error");
        int forces = files.forces();
        assertThatThrownBy(() -> loop.await(loop.<CompletionStage<Durable>>call(() -> appender.append(batch(10)))))
                .isInstanceOf(StorageFailedException.class);
        assertThatThrownBy(() -> loop.await(loop.<CompletionStage<Durable>>call(appender::barrier)))
                .isInstanceOf(StorageFailedException.class);
        assertThat(log.syncedLsn()).isEqualTo(1);
        assertThat(log.close(Patience.LIMIT.toMillis())).isTrue();
        assertThat(files.forces()).as("a failed sync is not tried again").isEqualTo(forces);
    }

    @Test
    void writesAreRefusedBeforeTheLastPreparedSegmentIsFull() throws IOException, InterruptedException {
        CommitLog log = start();
        files.makeFull(true);
        // The worst that admission lets through at once: a full queue, and then the largest batch.
        CompletionStage<Durable> last = loop.call(() -> {
            while (log.hasSpace() && log.queuePercent() < 100) {
                ignoringOutcome(appender.append(batch(300)));
            }
            return appender.append(batch(4500));
        });
        assertThat(loop.await(last).lsn()).isPositive();
        assertThat(loop.<Boolean>call(log::hasSpace)).isFalse();
        assertThatThrownBy(log::prepareSegments).isInstanceOf(IOException.class);
        files.makeFull(false);
        log.prepareSegments();
        assertThat(loop.<Boolean>call(log::hasSpace)).isTrue();
        assertThat(log.close(Patience.LIMIT.toMillis())).isTrue();
        assertThat(fatal).isNotDone();
    }

    /** Under a quota even a rename may fail. */
    @Test
    void aSegmentThatCouldNotBeUsedAgainIsUsedLater() throws IOException, InterruptedException {
        CommitLog log = start();
        for (int group = 0; group < 4; group++) {
            log.prepareSegments();
            loop.await(loop.<CompletionStage<Durable>>call(() -> appender.append(batch(4500))));
        }
        List<String> before = files.names();
        log.checkpointed(log.syncedLsn());
        files.makeFull(true);
        assertThatThrownBy(log::prepareSegments).isInstanceOf(IOException.class);
        files.makeFull(false);
        log.prepareSegments();
        assertThat(files.names()).hasSameSizeAs(before);
        assertThat(log.close(Patience.LIMIT.toMillis())).isTrue();
    }

    @Test
    void batchesLargerThanASegmentTakesAreRefused() throws IOException, InterruptedException {
        CommitLog log = start();
        assertThatThrownBy(() -> log.checkSize(batch(5000)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("4608");
        log.checkSize(batch(4500));
        assertThat(log.close(Patience.LIMIT.toMillis())).isTrue();
    }

    private void appendOne(CommitLog log) throws IOException {
        log.checkpointed(log.syncedLsn());
        log.prepareSegments();
        loop.await(loop.<CompletionStage<Durable>>call(() -> appender.append(batch(10))));
    }

    private CommitLog start() throws IOException {
        EventLoop counting = new EventLoop() {
            @Override
            public void execute(Runnable task) {
                tasks.incrementAndGet();
                loop.execute(task);
            }

            @Override
            public Timer after(Duration delay, Runnable task) {
                return loop.after(delay, task);
            }
        };
        CommitLog log = CommitLog.recover(
                        files, LIMITS, CommitLog.FormerRun.NONE, () -> segmentTaken.run(), (lsn, batch) -> {})
                .start(1L << 32, (what, cause) -> fatal.complete(cause));
        appender = log.appender(counting, metrics);
        return log;
    }

    /** For appends whose fate the test learns from a later one. */
    private static void ignoringOutcome(CompletionStage<?> stage) {
        assertThat(stage).isNotNull();
    }

    private static WriteBatch batch(int valueBytes) {
        return WriteBatch.put(Table.DATA, Bytes.utf8("k"), Bytes.owning(new byte[valueBytes]));
    }
}
