package dev.quorate.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.benchmarks.load.Target.Operation;
import dev.quorate.cli.terminal.CommandFailure;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LoopsTest {
    private static final KeyDistribution.Chooser KEYS = KeyDistribution.uniform.over(10);

    /** Answers before start() returns, like a client that refuses a request itself. */
    private static Target answering(@Nullable String failure, AtomicInteger started) {
        return new Target() {
            @Override
            public void start(Operation operation, byte[] key, Completion completion) {
                started.incrementAndGet();
                completion.completed(failure);
            }

            @Override
            public void close() {}
        };
    }

    /** Answers no operation before {@link #answerAll}. */
    private static final class Stalled implements Target {
        final ConcurrentLinkedQueue<Completion> waiting = new ConcurrentLinkedQueue<>();

        @Override
        public void start(Operation operation, byte[] key, Completion completion) {
            waiting.add(completion);
        }

        void answerAll() {
            for (Completion each = waiting.poll(); each != null; each = waiting.poll()) {
                each.completed(null);
            }
        }

        @Override
        public void close() {}
    }

    @Test
    void immediateAnswersDoNotDeepenTheStack() throws Exception {
        AtomicInteger started = new AtomicInteger();
        List<Work> work = List.of(Work.once(Operation.PUT, 0, 1, 200_000));
        ClosedLoop loop = new ClosedLoop(answering(null, started), work);
        loop.start();
        loop.awaitEnd();
        assertThat(started).hasValue(200_000);
        assertThat(loop.recording().take().service().getTotalCount()).isEqualTo(200_000);
    }

    @Test
    void aUserWaitsForItsAnswerBeforeTheNextOperation() throws Exception {
        Stalled target = new Stalled();
        ClosedLoop loop = Loads.closed(target, 5, Mix.half(), KEYS, 1);
        loop.start();
        assertThat(target.waiting).hasSize(5);
        List<Target.Completion> first = new ArrayList<>(target.waiting);
        target.waiting.clear();
        first.get(0).completed(null);
        assertThat(target.waiting).hasSize(1);
        assertThat(loop.recording().inFlight()).isEqualTo(5);
        Thread stopping = new Thread(() -> {
            try {
                loop.stop();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        stopping.start();
        first.subList(1, 5).forEach(each -> each.completed(null));
        // The loop waits for operations that are in flight when it stops.
        Awaitility.await().until(() -> {
            target.answerAll();
            return !stopping.isAlive();
        });
        assertThat(loop.recording().inFlight()).isZero();
    }

    @Test
    void failuresAreCountedByReasonAndSlowedDown() throws Exception {
        AtomicInteger started = new AtomicInteger();
        ClosedLoop loop = Loads.closed(answering("OVERLOADED", started), 2, Mix.onlyGets(), KEYS, 1);
        loop.start();
        Awaitility.await().until(() -> started.get() >= 6);
        loop.stop();
        Recording.Interval interval = loop.recording().take();
        assertThat(interval.failures()).containsOnlyKeys("OVERLOADED");
        assertThat(interval.service().getTotalCount()).isZero();
    }

    @Test
    void everyKeyIsWrittenOnce() throws Exception {
        ConcurrentHashMap<String, Integer> written = new ConcurrentHashMap<>();
        Target target = new Target() {
            @Override
            public void start(Operation operation, byte[] key, Completion completion) {
                // The first operation is a read that checks whether the target answers.
                if (operation == Operation.PUT) {
                    written.merge(new String(key, StandardCharsets.US_ASCII), 1, Integer::sum);
                }
                completion.completed(null);
            }

            @Override
            public void close() {}
        };
        Loads.fill(target, 1000);
        assertThat(written)
                .hasSize(1000)
                .allSatisfy((key, times) -> assertThat(times).isEqualTo(1));
    }

    @Test
    void keysThatCouldNotBeWrittenAreAFailure() {
        Target full = new Target() {
            @Override
            public void start(Operation operation, byte[] key, Completion completion) {
                completion.completed(operation == Operation.PUT ? "STORAGE_FULL" : null);
            }

            @Override
            public void close() {}
        };
        assertThatThrownBy(() -> Loads.fill(full, 3))
                .isInstanceOf(CommandFailure.class)
                .hasMessageContaining("STORAGE_FULL=3");
    }

    @ParameterizedTest
    @ValueSource(strings = {"OVERLOADED", "DEADLINE", "OUTCOME_UNKNOWN", "UNAVAILABLE"})
    void fillingRetriesWritesThatBusyNodesHaveFailed(String reason) throws Exception {
        AtomicInteger refusals = new AtomicInteger(2);
        ConcurrentLinkedQueue<String> written = new ConcurrentLinkedQueue<>();
        Target busy = new Target() {
            @Override
            public void start(Operation operation, byte[] key, Completion completion) {
                boolean refused = operation == Operation.PUT && refusals.getAndDecrement() > 0;
                if (operation == Operation.PUT && !refused) {
                    written.add(new String(key, StandardCharsets.US_ASCII));
                }
                completion.completed(refused ? reason : null);
            }

            @Override
            public void close() {}
        };
        Loads.fill(busy, 5, 8);
        assertThat(written).containsExactlyInAnyOrder("k000000000000005", "k000000000000006", "k000000000000007");
    }

    @Test
    void aMeasurementWithoutAnswersGoesOnUntilTheFirstSuccess() throws Exception {
        ClosedLoop loop = new ClosedLoop(new Stalled(), List.of());
        loop.recording().success(0, 0, 1);
        FutureTask<Measurement> measured = new FutureTask<>(() ->
                Measurement.takeWithASuccess(loop, new ServerProcesses(List.of()), Duration.ZERO, Duration.ofHours(1)));
        Thread measuring = new Thread(measured);
        measuring.start();

        Awaitility.await().until(() -> measured.isDone() || measuring.getState() == Thread.State.TIMED_WAITING);
        loop.recording().success(0, 0, 1);

        assertThat(measured.get().operations()).isEqualTo(1);
    }

    @Test
    void aMeasurementOfNodesThatNeverAnswerEnds() throws Exception {
        ClosedLoop loop = new ClosedLoop(new Stalled(), List.of());

        Measurement measured =
                Measurement.takeWithASuccess(loop, new ServerProcesses(List.of()), Duration.ZERO, Duration.ofMillis(1));

        assertThat(measured.operations()).isZero();
    }

    @Test
    void theWaitForAFirstAnswerEndsWithThePatienceOfItsCaller() {
        assertThatThrownBy(() -> Loads.awaitAnswer(new Stalled(), Duration.ZERO))
                .hasMessageContaining("no answer within 0 s");
    }

    /** A closed loop would count a stall as one slow operation, and not as a delay of hundreds of users. */
    @Test
    void openLoopCountsTheDelayOfOperationsThatWereDueDuringAStall() throws Exception {
        Stalled target = new Stalled();
        OpenLoop loop = new OpenLoop(target, Work.once(Operation.GET, 0, 1, 400), 2000);
        loop.start();
        Awaitility.await().until(() -> target.waiting.size() == 400);
        target.answerAll();
        loop.awaitEnd();
        Recording.Interval interval = loop.recording().take();
        assertThat(interval.response().getTotalCount()).isEqualTo(400);
        // 400 operations at 2000 per second began over 200 ms, evenly: half of them waited at least half of that.
        assertThat(interval.response().getValueAtPercentile(75)).isGreaterThan(TimeUnit.MILLISECONDS.toNanos(20));
        assertThat(interval.response().getMaxValue()).isGreaterThan(TimeUnit.MILLISECONDS.toNanos(150));
    }
}
