package dev.quorate.core;

import static dev.quorate.core.FeedWorld.KEY;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.operation.ClientChanges.ChangesAnswer;
import dev.quorate.core.operation.Result;
import dev.quorate.core.peer.ChangeFilter;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.WakeUpNotes;
import dev.quorate.core.runtime.Cancellation;
import dev.quorate.simulation.world.SimMessage;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Orders of events for the calls of a feed that wait to be woken (changes.md X18 to X20). */
class WakeUpTracesTest {
    private static final Duration WAIT = Duration.ofSeconds(2);
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final String WAKE_UPS = "changes_wake_ups_total";

    /** For a few syncs, and less than any timer of a feed. */
    private static final int AT_ONCE_MILLIS = 40;

    private final FeedWorld world = idle(new FeedWorld());
    private int delivered;

    private static FeedWorld idle(FeedWorld world) {
        world.pass(2);
        world.catchUp();
        return world;
    }

    private void pass(long millis) {
        world.cluster.pass(Duration.ofMillis(millis));
    }

    private CompletableFuture<Result<ChangesAnswer>> asleep(Duration wait) {
        var call = world.ask(wait, LONG);
        pass(AT_ONCE_MILLIS);
        assertThat(call).isNotDone();
        return call;
    }

    private ChangesAnswer take(CompletableFuture<Result<ChangesAnswer>> call) {
        assertThat(call).as("expected an answer").isDone();
        ChangesAnswer page = ((Result.Answered<ChangesAnswer>) call.join()).answer();
        world.cursor = page.cursor();
        delivered += page.keys().size();
        return page;
    }

    /** The consumer makes one call after the other from now on. */
    private void consume() {
        var call = world.ask(WAIT, LONG, false);
        var unused = call.thenRun(() -> {
            take(call);
            consume();
        });
    }

    private long count(String counter) {
        return world.cluster.nodes().stream()
                .filter(CoreNode::isUp)
                .mapToLong(node -> node.count(counter))
                .sum();
    }

    private long rounds() {
        return count("changes_first_rounds_total")
                + count("changes_woken_rounds_total")
                + count("changes_polled_rounds_total");
    }

    private static boolean isWakeUp(SimMessage message) {
        return message.isRequest() && message.request() instanceof PeerRequest.WakeUp;
    }

    @Test
    void anIdleCallMakesOneRoundAndEndsWithItsCompletePage() {
        long before = rounds();
        var call = asleep(WAIT);
        pass(WAIT.toMillis() - AT_ONCE_MILLIS - 1);
        assertThat(call).isNotDone();
        pass(AT_ONCE_MILLIS);

        assertThat(take(call).complete()).isTrue();
        assertThat(rounds() - before).isOne();
    }

    @Test
    void aLoneWriteIsDeliveredWithoutATimer() {
        var call = asleep(WAIT);
        world.put(KEY, "1");
        pass(AT_ONCE_MILLIS);

        assertThat(take(call).keys()).hasSize(1);
        assertThat(count(WAKE_UPS)).isBetween(1L, 3L);
    }

    @Test
    void alsoIfItArrivesDuringARound() {
        world.cluster.hold(message -> message.reply() instanceof PeerReply.ChangesListed);
        var call = asleep(WAIT);
        world.put(KEY, "1");
        pass(AT_ONCE_MILLIS);
        world.cluster.releaseAll();
        pass(AT_ONCE_MILLIS);

        assertThat(take(call).keys()).hasSize(1);
    }

    @Test
    void alsoAfterTheFirstNotesWouldHaveLapsed() {
        var call = asleep(Duration.ofSeconds(20));
        pass(PeerRequest.WakeUp.ASKED_FOR.toMillis() * 2);
        world.put(KEY, "1");
        pass(AT_ONCE_MILLIS);

        assertThat(take(call).keys()).hasSize(1);
    }

    @Test
    void theNextCallFindsWhatALostWakeUpHasMissed() {
        world.cluster.lose(WakeUpTracesTest::isWakeUp);
        var call = asleep(WAIT);
        world.put(KEY, "1");
        pass(WAIT.toMillis());
        assertThat(take(call).keys()).isEmpty();

        assertThat(world.page().keys()).hasSize(1);
    }

    @Test
    void aLateWakeUpForADeliveredWriteCausesNoRound() {
        world.cluster.hold(message -> isWakeUp(message) && !message.from().equals(world.a.id));
        var call = asleep(WAIT);
        world.put(KEY, "1");
        pass(AT_ONCE_MILLIS);
        take(call);
        var next = asleep(WAIT);
        long before = rounds();
        world.cluster.releaseAll();
        pass(AT_ONCE_MILLIS);

        assertThat(rounds()).isEqualTo(before);
        assertThat(next).isNotDone();
    }

    @Test
    void keysThatNobodyWatchesWakeNobody() {
        world.prefix = "watched/";
        world.cursor = Bytes.EMPTY;
        world.catchUp();
        var call = asleep(WAIT);
        List.of("watch", "watched", "x", "a").forEach(key -> world.put(key, "1"));
        pass(AT_ONCE_MILLIS);

        assertThat(count(WAKE_UPS)).isZero();
        assertThat(call).isNotDone();
    }

    @Test
    void eightWritesASecondNeverWaitForATimer() {
        consume();
        for (int write = 1; write <= 80; write++) {
            world.put("k" + write, "1");
            pass(AT_ONCE_MILLIS);
            assertThat(delivered).isEqualTo(write);
            pass(125 - AT_ONCE_MILLIS);
        }
    }

    @Test
    void aStreamOfWritesCausesTenRoundsASecond() {
        consume();
        long before = count("changes_pages_total");
        long beganMillis = FeedWorld.replica(world.d).node().clock().wallMillis();
        for (int write = 0; write < 400; write++) {
            world.put("k" + write, "1");
            pass(10);
        }
        long intervals = (FeedWorld.replica(world.d).node().clock().wallMillis() - beganMillis) / 100;

        assertThat(count("changes_pages_total") - before).isBetween(intervals, 21 + intervals);
        pass(200);
        assertThat(delivered).isGreaterThanOrEqualTo(400);
    }

    @Test
    void aMemberThatIsAwayCausesNoPolling() {
        world.c.kill();
        world.pass(3);
        long before = rounds();
        var call = asleep(WAIT);
        pass(1000);
        assertThat(rounds() - before).isOne();

        world.put(KEY, "1");
        pass(AT_ONCE_MILLIS);
        assertThat(take(call).missing()).containsExactly(world.c.id);
    }

    @Test
    void aCallPollsIfAMemberHasNoRoomForItsNote() {
        for (int other = 0; other < WakeUpNotes.MAX_NOTES; other++) {
            var filter = new ChangeFilter(1, Bytes.utf8("other" + other), KeyHash.LOWEST, KeyHash.HIGHEST, false);
            FeedWorld.replica(world.a)
                    .node()
                    .loop()
                    .execute(() -> world.a
                            .core()
                            .shard()
                            .changePages()
                            .end(
                                    world.b.id,
                                    new PeerRequest.ChangePage(filter, 0, PeerRequest.ChangePage.AT_END, 0, 1, true)));
        }
        pass(1);
        var call = asleep(WAIT);
        world.store(1, world.a);
        pass(100 + AT_ONCE_MILLIS);

        assertThat(take(call).keys()).hasSize(1);
        assertThat(count("changes_notes_refused_total")).isPositive();
    }

    @Test
    void oneWriteWakesAThousandCalls() {
        var calls = IntStream.range(0, 1000)
                .mapToObj(call -> world.ask(WAIT, LONG, false))
                .toList();
        pass(500);
        world.put(KEY, "1");
        pass(500);

        assertThat(calls).allSatisfy(call -> assertThat(take(call).missing()).isEmpty());
        assertThat(delivered).isEqualTo(1000);
        assertThat(count("changes_pages_refused_total")).isZero();
    }

    @Test
    void aCancellationEndsASleepingCallWithoutARound() {
        Cancellation cancellation = new Cancellation();
        var call = world.ask(Duration.ofSeconds(20), LONG, true, cancellation);
        pass(AT_ONCE_MILLIS);
        assertThat(call).isNotDone();
        long before = rounds();

        cancellation.cancel();

        assertThat(take(call).keys()).isEmpty();
        world.put(KEY, "1");
        pass(PeerRequest.WakeUp.ASKED_FOR.toMillis());
        assertThat(rounds()).isEqualTo(before);
    }

    @Test
    void aCallThatIsCancelledDuringARoundEndsWithIt() {
        world.cluster.hold(message -> message.reply() instanceof PeerReply.ChangesListed);
        Cancellation cancellation = new Cancellation();
        var call = world.ask(WAIT, LONG, true, cancellation);
        pass(AT_ONCE_MILLIS);

        cancellation.cancel();
        world.cluster.releaseAll();
        pass(AT_ONCE_MILLIS);

        assertThat(take(call).keys()).isEmpty();
    }

    @Test
    void aStopEndsASleepingCall() {
        var call = asleep(WAIT);
        world.d.core().shard().drain();
        pass(AT_ONCE_MILLIS);

        assertThat(take(call).keys()).isEmpty();
    }
}
