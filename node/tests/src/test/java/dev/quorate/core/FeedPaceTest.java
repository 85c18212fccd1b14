package dev.quorate.core;

import static dev.quorate.core.FeedWorld.KEY;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.operation.ClientChanges.ChangesAnswer;
import dev.quorate.core.operation.Result;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.Feature;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How often a waiting call of a feed asks the members if it has to poll. */
class FeedPaceTest {
    private static final int MANY = 30;

    /** The members answer after their next sync. */
    private static final int ROUND_MILLIS = 20;

    private static final Duration LONG = Duration.ofMinutes(1);

    private FeedWorld world;
    private int rounds;

    private void idleFeedOf(int members) {
        world = new FeedWorld(members, Feature.OLDEST_LEVEL);
        world.pass(2);
        world.page();
        world.cluster.lose(message -> {
            boolean asksForChanges = message.isRequest() && message.request() instanceof PeerRequest.ChangePage;
            rounds += asksForChanges && message.to().equals(world.a.id) ? 1 : 0;
            return false;
        });
    }

    private CompletableFuture<Result<ChangesAnswer>> ask(long waitMillis) {
        return world.ask(Duration.ofMillis(waitMillis), LONG);
    }

    private void pass(long millis) {
        world.cluster.pass(Duration.ofMillis(millis));
    }

    /** The number of keys in the page of a call whose last round has begun. The next call continues after it. */
    private int take(CompletableFuture<Result<ChangesAnswer>> call) {
        for (int millis = 0; millis < ROUND_MILLIS && !call.isDone(); millis++) {
            pass(1);
        }
        assertThat(call).isDone();
        ChangesAnswer page = ((Result.Answered<ChangesAnswer>) call.join()).answer();
        world.cursor = page.cursor();
        return page.keys().size();
    }

    @ParameterizedTest
    @CsvSource({"4, 100", "30, 300"})
    void anIdleFeedPollsLessOftenInALargerCluster(int members, int intervalMillis) {
        idleFeedOf(members);
        for (int calls = 0; calls < 2; calls++) {
            rounds = 0;
            var call = ask(3 * intervalMillis - ROUND_MILLIS);
            pass(3 * intervalMillis - ROUND_MILLIS);

            assertThat(take(call)).isZero();
            assertThat(rounds).isEqualTo(3);
        }
    }

    @Test
    void callsThatWaitForOneIntervalMakeOneRoundEach() {
        idleFeedOf(MANY);
        for (int calls = 0; calls < 3; calls++) {
            pass(1);
            var call = ask(300);
            pass(300);
            assertThat(take(call)).isZero();
        }

        assertThat(rounds).isEqualTo(3);
    }

    @Test
    void aWaitEndsInTimeAndWithTheChangesMadeDuringIt() {
        idleFeedOf(MANY);
        var call = ask(150);
        pass(50);
        world.put(KEY, "1");

        pass(100);

        assertThat(take(call)).isOne();
    }

    @Test
    void aConsumerThatReturnsLaterGetsItsChangesAtOnce() {
        idleFeedOf(MANY);
        world.put(KEY, "1");
        world.pass(1);

        assertThat(take(ask(5_000))).isOne();
    }

    @Test
    void aShortGapDoesNotSlowABusyConsumer() {
        idleFeedOf(MANY);
        world.put(KEY, "1");
        assertThat(take(ask(0))).isOne();

        var call = ask(5_000);
        pass(150);
        assertThat(call).as("after an empty round").isNotDone();
        world.put(KEY, "2");
        pass(50);

        assertThat(take(call)).isOne();
    }

    @Test
    void aStopEndsAnIdleCallAtOnce() {
        idleFeedOf(MANY);
        var call = ask(5_000);

        world.d.core().shard().drain();

        assertThat(take(call)).isZero();
        pass(1_000);
        assertThat(rounds).isOne();
    }
}
