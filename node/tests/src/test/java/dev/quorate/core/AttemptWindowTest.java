package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.AttemptWindow;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.runtime.HybridClock;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

/** No attempt of an acknowledged write of a latest value replaces a later write. */
class AttemptWindowTest {
    private MergingWorld world = new MergingWorld(BucketType.LATEST);
    private ManualCluster cluster = world.cluster;
    private long startMillis = settle();

    private void belowTheLevelOfOffers() {
        world = new MergingWorld(BucketType.LATEST, Feature.OFFERS.level() - 1);
        cluster = world.cluster;
        startMillis = settle();
    }

    /** The hybrid clocks are ahead after a start, and owners cannot tell of earlier calls. */
    private long settle() {
        cluster.pass(Duration.ofSeconds(63));
        return world.replica(world.a).node().clock().wallMillis();
    }

    /** Each has half a second, from the start of the test on. */
    private ClientWrite attempt(int number, String value) {
        long untilMillis = startMillis + 500L * number;
        return world.writing(value, null, Bytes.EMPTY, "call", number)
                .within(new AttemptWindow(number == 1 ? 0 : untilMillis - 500, untilMillis));
    }

    private void pass(long millis) {
        cluster.pass(Duration.ofMillis(millis));
    }

    private long storedMillis(NodeId node) {
        return HybridClock.millisOf(world.copyFrom(node).object().latest().hybridTime()) - startMillis;
    }

    private void putAheadWithoutA(String value) {
        cluster.node(world.b).clockAhead = Duration.ofHours(1);
        cluster.isolate(world.a.number());
        world.putAt(world.b, value);
        cluster.heal();
    }

    @ParameterizedTest
    @ValueSource(strings = "pending")
    @NullSource
    void aLateAttemptWritesNothingAlsoIfItIsForwarded(String value) {
        belowTheLevelOfOffers();
        pass(600);
        world.wrote(world.b, attempt(2, value));
        world.putAt(world.b, "paid");

        for (NodeId node : List.of(world.a, world.d)) {
            Failure missed = world.refused(node, attempt(1, value));
            assertThat(missed.kind().nothingWritten()).isTrue();
            assertThat(missed.neededMillis()).isEqualTo(startMillis + 600);
        }
        assertThat(world.values()).containsExactly("paid");
    }

    @Test
    void aRetryWaitsForItsWindow() {
        var retry = ClientCalls.write(cluster, world.b, attempt(2, "v"));
        pass(490);
        assertThat(retry).isNotDone();
        pass(60);

        ClientCalls.answer(retry);
        assertThat(storedMillis(world.b)).isBetween(501L, 550L);
    }

    @Test
    void aSlowClockDoesNotPutARetryBelowItsWindow() {
        cluster.node(world.b).clockAhead = Duration.ofSeconds(-5);
        var retry = ClientCalls.write(cluster, world.b, attempt(2, "v"));
        pass(1_100);

        ClientCalls.answer(retry);
        assertThat(storedMillis(world.b)).as("the time of the retry").isEqualTo(501);
    }

    @Test
    void aRetryIsNotAnsweredWithTheResultOfAnEarlierAttempt() {
        belowTheLevelOfOffers();
        world.wrote(world.a, attempt(1, "v"));
        pass(1_100);
        world.wrote(world.a, attempt(3, "v"));

        assertThat(storedMillis(world.a)).as("the time of the retry").isEqualTo(1_100);
    }

    @Test
    void aSecondWriteKeepsToTheWindowAndNamesTheTimeThatItNeeds() {
        belowTheLevelOfOffers();
        putAheadWithoutA("ahead");

        Failure missed = world.refused(world.a, attempt(1, "v"));
        assertThat(missed.kind().nothingWritten()).isFalse();

        pass(600);
        world.wrote(world.a, attempt(2, "v").within(new AttemptWindow(startMillis + 500, missed.neededMillis() + 500)));
        assertThat(world.values()).containsExactly("v");
    }

    @Test
    void aSecondBuildThatMissesTheWindowWritesNothing() {
        putAheadWithoutA("ahead");

        Failure missed = world.refused(world.a, attempt(1, "v"));
        assertThat(missed.kind().nothingWritten()).isTrue();
        assertThat(world.values()).containsExactly("ahead");

        world.wrote(world.a, attempt(1, "v").within(new AttemptWindow(0, missed.neededMillis() + 500)));
        assertThat(world.values()).containsExactly("v");
    }

    @ParameterizedTest
    @ValueSource(strings = "ahead")
    @NullSource
    void aWriteThatHasLostIsNotAcknowledgedWhenTheOwnersCannotBeRead(String winner) {
        belowTheLevelOfOffers();
        putAheadWithoutA(winner);
        world.holdHintsAnd(message -> message.request() instanceof PeerRequest.Read);

        var write = ClientCalls.write(cluster, world.a, attempt(1, "v"));
        pass(2_000);

        assertThat(ClientCalls.failure(write).kind()).isEqualTo(Failure.Kind.QUORUM_NOT_MET);
    }

    @Test
    void aForwarderLearnsTheTimeThatTheOwnersNeed() {
        cluster.node(world.b).clockAhead = Duration.ofSeconds(10);
        world.putAt(world.b, "ahead");

        world.refused(world.d, attempt(1, "v"));

        assertThat(world.replica(world.d).hybridClock().leadMillis(startMillis)).isEqualTo(10_000);
    }

    @ParameterizedTest
    @CsvSource({"-1, 5", "5, 5", "0, 1767225600000000", "4000000000000, 4000000000500"})
    void anImpossibleWindowIsRefused(long afterMillis, long untilMillis) {
        var write = ClientCalls.write(
                cluster, world.a, attempt(1, "v").within(new AttemptWindow(afterMillis, untilMillis)));
        pass(1_100);

        assertThat(ClientCalls.failure(write).details()).containsEntry("field", "window");
        assertThat(world.values()).isEmpty();
    }

    @Test
    @WithMistakes
    void aRetryBelowItsWindowIsCaught() {
        assertThatThrownBy(() ->
                        Planted.during("T5_A_RETRY_MAY_BE_EARLIER", this::aSlowClockDoesNotPutARetryBelowItsWindow))
                .hasMessageContaining("the time of the retry");
    }

    @Test
    @WithMistakes
    void anAnswerFromTheLedgerIsCaught() {
        assertThatThrownBy(() -> Planted.during(
                        "T5_THE_LEDGER_ANSWERS_A_RETRY", this::aRetryIsNotAnsweredWithTheResultOfAnEarlierAttempt))
                .hasMessageContaining("the time of the retry");
    }
}
