package dev.quorate.core;

import static dev.quorate.core.ClientCalls.answer;
import static dev.quorate.core.ClientCalls.failure;
import static dev.quorate.core.ConsensusWorld.A;
import static dev.quorate.core.ConsensusWorld.B;
import static dev.quorate.core.ConsensusWorld.C;
import static dev.quorate.core.ConsensusWorld.D;
import static dev.quorate.core.ConsensusWorld.E;
import static dev.quorate.core.ConsensusWorld.KEY;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientGet;
import dev.quorate.core.operation.ClientScan;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.FixedExpiry;
import dev.quorate.core.operation.Mutation;
import dev.quorate.core.operation.Result;
import dev.quorate.core.version.ExpiryTimes;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** Linearizable values end at their millisecond, through whichever node they are written and read. Messages take no time here. */
class ExactExpiryTest {
    private static final OptionalInt NONE = OptionalInt.empty();
    private static final Duration SECOND = Duration.ofSeconds(1);

    private ConsensusWorld world = new ConsensusWorld(3);

    @Test
    void readsScansAndConditionsFindAValueUntilItsLastMillisecond() {
        Random random = new Random(1);
        for (int round = 0; round < 60; round++) {
            Duration life = Duration.ofMillis(1 + random.nextInt(1500));
            long end = now() + 1 + life.toMillis();
            answer(write(1 + random.nextInt(E), put(life, null, Bytes.EMPTY)));
            world.pass(life);
            assertThat(expiryOf(get(1 + random.nextInt(E), null))).isEqualTo(end);
            assertThat(scan().get(0).siblings().get(0).expiryMillis()).isEqualTo(end);
            failure(write(D, ClientCalls.ifAbsent(KEY, "next")));
            world.pass(Duration.ofMillis(1));

            switch (round % 3) {
                case 0 ->
                    assertThat(get(1 + random.nextInt(E), null).siblings()).isEmpty();
                case 1 -> assertThat(scan()).isEmpty();
                default -> answer(write(D, ClientCalls.ifAbsent(KEY, "next")));
            }
        }
    }

    @Test
    void aLimiterOfTenASecondAdmitsTenInEachSecond() {
        int admitted = 0;
        for (int call = 0; call < 1200; call++) {
            admitted += answer(write(1 + call % E, increment(1, SECOND, true))).number() <= 10 ? 1 : 0;
            world.pass(Duration.ofMillis(10));
        }
        assertThat(admitted).isEqualTo(120);
    }

    @Test
    void aValueDoesNotReturnWithinItsLastSecond() {
        assertThat(returnsOnASlowerClock()).isFalse();
    }

    @Test
    @WithMistakes
    void aValueReturnsIfItsExpiryIsOnlyHidden() {
        Planted.during(ConsensusMistake.P10_EXPIRED_VALUES_ARE_ONLY_HIDDEN.name(), () -> {
            world = new ConsensusWorld(3);
            assertThat(returnsOnASlowerClock()).isTrue();
        });
    }

    private boolean returnsOnASlowerClock() {
        world.makeRivals();
        world.pass(Duration.ofMillis(1000 - now() % 1000));
        answer(write(A, put(Duration.ofMillis(300), null, Bytes.EMPTY)));
        world.node(B).clockAhead = Duration.ofMillis(400);
        assertThat(get(B, null).siblings()).isEmpty();
        return !get(A, null).siblings().isEmpty();
    }

    @Test
    void aReadGivesTheClockOfTheOwnerThatDecidedIt() {
        for (int owner = A; owner <= C; owner++) {
            world.node(owner).clockAhead = Duration.ofMillis(70);
        }
        long owners = now();

        assertThat(get(D, null).timeMillis()).as("of an absent key").isEqualTo(owners);
        answer(write(D, put(SECOND, null, Bytes.EMPTY)));
        assertThat(get(D, null).timeMillis()).isEqualTo(owners);
        assertThat(get(D, Duration.ofMinutes(1)).timeMillis()).as("of a touch").isEqualTo(owners);
    }

    @Test
    void aTouchCountsMillisecondsAndSkipsLessThanATenth() {
        answer(write(D, put(Duration.ofMillis(500), null, Bytes.EMPTY)));
        long first = expiryOf(get(D, null));

        world.pass(Duration.ofMillis(49));
        assertThat(expiryOf(get(D, Duration.ofMillis(500)))).isEqualTo(first);
        world.pass(Duration.ofMillis(1));
        assertThat(expiryOf(get(D, Duration.ofMillis(500)))).isEqualTo(first + 50);
    }

    @Test
    void aTimeOfExpiryShortensALifeAndAKeptExpiryDoesNot() {
        long soon = now() + 1234;
        Bytes context =
                answer(write(D, put(Duration.ofMinutes(1), null, Bytes.EMPTY))).contextToken();
        long late = expiryOf(get(D, null));

        context = answer(write(D, put(null, new FixedExpiry(soon, true), context)))
                .contextToken();
        assertThat(expiryOf(get(D, null))).isEqualTo(late);
        context = answer(write(D, put(SECOND, new FixedExpiry(soon, false), context)))
                .contextToken();
        assertThat(expiryOf(get(D, null))).isEqualTo(soon);
        answer(write(D, put(null, new FixedExpiry(0, false), context)));
        assertThat(get(D, null).siblings()).isEmpty();

        FixedExpiry tooLate = new FixedExpiry(now() + Duration.ofDays(3651).toMillis(), false);
        assertThat(failure(write(D, put(null, tooLate, Bytes.EMPTY))).details()).containsEntry("field", "expire_time");
    }

    @Test
    void anIncrementTellsTheExpiryAndGivesOneOnlyIfAskedTo() {
        assertThat(answer(write(D, increment(-1, null, false))).expiryMillis()).isZero();
        assertThat(answer(write(D, increment(1, SECOND, false))).expiryMillis()).isZero();
        assertThat(failure(write(D, increment(1, null, true))).details()).containsEntry("field", "ensure_expiry");

        ClientAnswer first = answer(write(D, increment(1, SECOND, true)));
        assertThat(first.expiryMillis() - first.timeMillis()).isEqualTo(1000);
        world.pass(Duration.ofMillis(300));
        ClientWrite second = request(SECOND, null, Bytes.EMPTY, "id").with(new Mutation.Increment(1, true));
        for (ClientWrite attempt : List.of(second, second.inLaterAttempt())) {
            ClientAnswer later = answer(write(D, attempt));
            assertThat(later.number()).isEqualTo(2);
            assertThat(later.expiryMillis()).isEqualTo(first.expiryMillis());
            assertThat(later.expiryMillis() - later.timeMillis()).isEqualTo(700);
        }
    }

    @Test
    void aKeptExpiryWithoutATimeNeverEnds() {
        answer(write(D, put(SECOND, new FixedExpiry(ExpiryTimes.NEVER, true), Bytes.EMPTY)));

        assertThat(expiryOf(get(D, SECOND))).isEqualTo(ExpiryTimes.NEVER);
    }

    private long now() {
        return world.node(A).core().shard().replica().lifetimes().nowMillis();
    }

    private static long expiryOf(ClientAnswer read) {
        return read.siblings().get(0).expiryMillis();
    }

    private static ClientWrite increment(long amount, Duration life, boolean ensuresExpiry) {
        return put(life, null, Bytes.EMPTY).with(new Mutation.Increment(amount, ensuresExpiry));
    }

    private static ClientWrite put(Duration life, FixedExpiry fixed, Bytes context) {
        return request(life, fixed, context, "");
    }

    private static ClientWrite request(Duration life, FixedExpiry fixed, Bytes context, String id) {
        return new ClientWrite(
                "",
                Bytes.utf8(KEY),
                Bytes.utf8("v"),
                context,
                Consistency.DEFAULT,
                NONE,
                NONE,
                false,
                false,
                Bytes.utf8(id),
                1,
                null,
                false,
                life,
                false,
                null,
                fixed);
    }

    private CompletableFuture<Result<ClientAnswer>> write(int node, ClientWrite write) {
        return atOnce(world.router(node).write(write, SECOND));
    }

    private ClientAnswer get(int node, Duration touch) {
        ClientGet get = new ClientGet("", Bytes.utf8(KEY), Consistency.DEFAULT, NONE, NONE, null, touch);
        return answer(atOnce(world.router(node).get(get, SECOND)));
    }

    private List<ClientScan.ScannedKey> scan() {
        return atOnce(world.router(D).scan(ConsensusWorld.scanOf(Consistency.DEFAULT, Bytes.EMPTY), SECOND))
                .join()
                .match(ClientScan.ScanAnswer::keys, failure -> {
                    throw new AssertionError(failure);
                });
    }

    private <T> CompletableFuture<T> atOnce(CompletionStage<T> stage) {
        world.deliver();
        assertThat(stage).isCompleted();
        return stage.toCompletableFuture();
    }
}
