package dev.quorate.sdk.attempts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.quorate.sdk.SeedCount;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Gives {@link Attempts} random inputs without a network. Its nodes and routes answer each question at random too. */
class AttemptsLawTest {
    private static final long MILLI = 1_000_000;
    private static final long DEADLINE_NANOS = 5_000 * MILLI;
    private static final List<String> REASONS = List.of(
            "OVERLOADED",
            "NODE_DRAINING",
            "NOT_ENOUGH_REPLICAS_ALIVE",
            "QUORUM_NOT_MET",
            "PRECONDITION_FAILED",
            "OUTCOME_UNKNOWN",
            "CONTEXT_INVALID");

    @Test
    void aCallEndsOnceAndSendsNothingAfterThat() {
        long onlySeed = Long.getLong("seed", -1);
        long end = onlySeed >= 0 ? onlySeed + 1 : SeedCount.scaled(20_000);
        int hedged = 0;
        for (long seed = Math.max(0, onlySeed); seed < end; seed++) {
            RandomCall call = new RandomCall(seed);
            assertThatCode(call::run)
                    .as("replay with -Dtest=AttemptsLawTest -Dseed=%d", seed)
                    .doesNotThrowAnyException();
            hedged += call.made.stream().anyMatch(Attempt::isHedge) ? 1 : 0;
        }
        assertThat(onlySeed >= 0 || hedged > end / 50)
                .as("%d calls were hedged", hedged)
                .isTrue();
    }

    private static final class RandomCall implements Driver<RandomCall.RandomNode> {
        private final Random random;
        private final CallKind kind;
        private final List<RandomNode> nodes = List.of(new RandomNode(), new RandomNode(), new RandomNode());
        private final Attempts<RandomNode> attempts;
        private final List<Attempt<RandomNode>> made = new ArrayList<>();
        private final List<Attempt<RandomNode>> queued = new ArrayList<>();
        private RandomNode awaited;
        private long nowNanos;
        private int ends;

        RandomCall(long seed) {
            random = new Random(new Random(seed).nextLong());
            kind = CallKind.values()[random.nextInt(CallKind.values().length)];
            attempts = new Attempts<>(
                    this, new Attempts.Limits(new RetryBudget(random.nextInt(8)), 500 * MILLI, 5), DEADLINE_NANOS);
        }

        void run() {
            dispatch();
            while (nowNanos < DEADLINE_NANOS) {
                giveInput();
                // One coordinator recognises the repetitions of such a write, and each window follows the one before.
                long unanswered = made.stream().filter(Attempt::isUnanswered).count();
                assertThat(unanswered).isLessThanOrEqualTo(kind.mayBeHedged() ? 2 : 1);
            }
            if (ends == 0) {
                attempts.expired(nowNanos);
                ends++;
            }
            for (int late = 0; late < 20; late++) {
                giveInput();
            }
            assertThat(ends).isOne();
            assertThat(attempts.state()).isEqualTo(Attempts.State.DONE);
        }

        private void giveInput() {
            Attempt<RandomNode> attempt = made.get(Math.max(0, made.size() - 1 - random.nextInt(3)));
            switch (random.nextInt(12)) {
                case 0, 1, 2 -> leave();
                case 3 -> attempts.failed(attempt, failureOf(attempt), nowNanos);
                case 4 -> ends += attempt.sent && chance(0.1) && attempts.answered(attempt) ? 1 : 0;
                case 5 -> attempts.heard(nowNanos);
                case 6 -> greet();
                case 7 -> attempts.ruledOut(chance(0.1) ? attempt.node : new RandomNode());
                default -> {
                    nowNanos += random.nextInt(300) * MILLI;
                    attempts.tick(nowNanos);
                }
            }
        }

        private void leave() {
            if (!queued.isEmpty()) {
                Attempt<RandomNode> next = queued.remove(random.nextInt(queued.size()));
                assertThat(next.open)
                        .as("an attempt that has ended is still queued")
                        .isTrue();
                attempts.sent(next, nowNanos);
                if (kind == CallKind.WINDOWED) {
                    attempts.nextWindow(1 + nowNanos / MILLI, random.nextInt(2_000));
                }
            }
        }

        private void greet() {
            if (awaited != null && chance(0.3)) {
                attempts.didNotReturn(awaited.failure(Failure.Kind.NOT_CONNECTED, "gone"));
            } else if (awaited != null) {
                attempts.greeted(awaited, "n", chance(0.8) ? 1 : 2, nowNanos);
            }
        }

        private Failure failureOf(Attempt<RandomNode> attempt) {
            queued.remove(attempt);
            if (!attempt.sent || chance(0.3)) {
                return attempt.node.failure(attempt.sent ? Failure.Kind.LOST : Failure.Kind.NOT_CONNECTED, "broken");
            }
            Map<String, String> details = chance(0.3)
                    ? Map.of("needed_millis", "9000")
                    : Map.of("only_earlier_attempts", Boolean.toString(chance(0.5)));
            String reason = REASONS.get(random.nextInt(REASONS.size()));
            return new Failure(Failure.Kind.ANSWERED, new Failure.Target("n", "", 1), reason, reason, details, 0, null);
        }

        private boolean chance(double probability) {
            return random.nextDouble() < probability;
        }

        private void acts() {
            assertThat(ends).as("it acts after its end").isZero();
        }

        @Override
        public void dispatch() {
            acts();
            RandomNode node = attempts.chooseNode(nowNanos);
            if (node == null) {
                attempts.cancelled();
                finish();
            } else {
                attempts.send(node, nowNanos);
            }
        }

        @Override
        public void send(Attempt<RandomNode> attempt) {
            hold(attempt);
            queued.add(attempt);
        }

        @Override
        public void hold(Attempt<RandomNode> attempt) {
            acts();
            queued.remove(attempt);
            if (!made.contains(attempt)) {
                made.add(attempt);
            }
        }

        @Override
        public void withdraw(Attempt<RandomNode> attempt, boolean tooSlow) {
            queued.remove(attempt);
        }

        @Override
        public void awaitGreeting(RandomNode node) {
            acts();
            awaited = node;
        }

        @Override
        public void finish() {
            ends++;
        }

        @Override
        public void ping(RandomNode node, long atNanos) {
            acts();
        }

        @Override
        public void waits(Attempt<RandomNode> attempt, long atNanos) {
            acts();
        }

        @Override
        public void renewRequestId() {
            assertThat(attempts.mayHaveBeenApplied()).isFalse();
        }

        @Override
        public boolean dropCarriedContext() {
            return chance(0.3);
        }

        @Override
        public void retried() {
            acts();
        }

        @Override
        public void attemptFailed(Failure failure, boolean possiblyApplied) {
            acts();
        }

        @Override
        public double random() {
            return random.nextDouble();
        }

        @Override
        public CallKind kind() {
            return kind;
        }

        @Override
        public boolean isLinearizable() {
            return kind == CallKind.CONDITIONAL || kind == CallKind.LEASE || kind == CallKind.LINEARIZABLE;
        }

        @Override
        public RandomNode best(RandomNode except, long atNanos) {
            List<RandomNode> usable = nodes.stream()
                    .filter(node -> node != except && !attempts.history().avoids(node))
                    .toList();
            return usable.isEmpty() ? null : usable.get(random.nextInt(usable.size()));
        }

        @Override
        public RandomNode betterThan(Attempt<RandomNode> attempt, long atNanos) {
            return chance(0.3) ? best(attempt.node, atNanos) : null;
        }

        @Override
        public boolean hasTriedAll() {
            return chance(0.3);
        }

        @Override
        public boolean isOwner(RandomNode node) {
            return chance(0.9);
        }

        @Override
        public boolean isGateway(RandomNode node) {
            return chance(0.1);
        }

        @Override
        public boolean isQuiet(RandomNode node, long atNanos) {
            return chance(0.2);
        }

        @Override
        public long silenceNanos(Attempt<RandomNode> attempt, long atNanos) {
            return chance(0.5) ? 0 : random.nextInt(1_000) * MILLI;
        }

        @Override
        public boolean knowsLag(RandomNode node, long atNanos) {
            return chance(0.8);
        }

        @Override
        public boolean isPromptAt(Attempt<RandomNode> attempt, long thenNanos, long atNanos) {
            return chance(0.5);
        }

        @Override
        public boolean isOnFormerConnection(Attempt<RandomNode> attempt) {
            return chance(0.1);
        }

        private final class RandomNode implements Target {
            @Override
            public boolean isConnected() {
                return chance(0.9);
            }

            @Override
            public boolean isInTrouble(long atNanos) {
                return chance(0.2);
            }

            @Override
            public long lagNanos(long atNanos) {
                return random.nextInt(100) * MILLI;
            }

            @Override
            public long roundTripNanos() {
                return MILLI;
            }

            @Override
            public boolean asksForNoKeys() {
                return chance(0.1);
            }

            @Override
            public boolean isBackedUp() {
                return chance(0.2);
            }

            @Override
            public boolean isOverloaded(long atNanos) {
                return chance(0.2);
            }

            @Override
            public Failure failure(Failure.Kind failureKind, String text) {
                return Failure.local(failureKind, "n", "", 1, text, null);
            }
        }
    }
}
