package dev.quorate.sdk.attempts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.sdk.QuorateException.Reason;
import dev.quorate.sdk.attempts.RetryPolicy.Next;
import dev.quorate.sdk.attempts.RetryPolicy.Situation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RetryPolicyTest {
    private static final EnumSet<Reason> ELSEWHERE_THOUGH_A_WRITE = EnumSet.of(
            Reason.NOT_ENOUGH_REPLICAS_ALIVE,
            Reason.NODE_DRAINING,
            Reason.NODE_STARTING,
            Reason.OVERLOADED,
            Reason.RECORD_CORRUPT);

    private static Failure failure(Failure.Kind kind, String reason, long retryAfterNanos) {
        return new Failure(kind, new Failure.Target("n1", "h:1", 7), reason, "text", Map.of(), retryAfterNanos, null);
    }

    private static Failure answered(Reason reason) {
        return failure(Failure.Kind.ANSWERED, reason.name(), 0);
    }

    private static RetryPolicy.Decision decide(
            boolean write, boolean allowDuplicates, boolean before, Failure failure) {
        boolean applied = before || (write && RetryPolicy.possiblyApplied(failure));
        return RetryPolicy.decide(new Situation(write, allowDuplicates, applied, 1, RetryPolicy.MAX_ATTEMPTS), failure);
    }

    @ParameterizedTest
    @EnumSource
    void readsGoAnywhereAfterAnyFailureOfTheNode(Failure.Kind kind) {
        Next next = decide(false, true, false, failure(kind, "OVERLOADED", 0)).next();
        assertThat(next).isEqualTo(Next.OTHER_NODE);
    }

    @ParameterizedTest
    @EnumSource
    void aWriteGoesElsewhereOnlyIfNothingOfItCanHaveBeenApplied(Reason reason) {
        Next next = decide(true, false, false, answered(reason)).next();
        assertThat(next == Next.OTHER_NODE).isEqualTo(ELSEWHERE_THOUGH_A_WRITE.contains(reason));
    }

    @ParameterizedTest
    @EnumSource
    void onceAWriteMayHaveBeenAppliedItNeverGoesElsewhere(Reason reason) {
        assertThat(decide(true, false, true, answered(reason)).next()).isNotEqualTo(Next.OTHER_NODE);
    }

    @Test
    void onceAWriteMayHaveBeenAppliedNoFailureOfTheConnectionSendsItElsewhere() {
        for (Failure.Kind kind : Failure.Kind.values()) {
            assertThat(decide(true, false, true, failure(kind, "", 0)).next())
                    .as("%s", kind)
                    .isNotEqualTo(Next.OTHER_NODE);
        }
        assertThat(decide(true, false, false, failure(Failure.Kind.LOST, "", 0)).next())
                .isEqualTo(Next.SAME_BOOT);
    }

    @Test
    void duplicatesAllowedMeansElsewhere() {
        assertThat(decide(true, true, false, failure(Failure.Kind.LOST, "", 0)).next())
                .isEqualTo(Next.OTHER_NODE);
        assertThat(decide(true, true, true, answered(Reason.QUORUM_NOT_MET)).next())
                .isEqualTo(Next.OTHER_NODE);
    }

    @Test
    void aRefusedConnectionCostsNoBudget() {
        var decision = decide(true, false, false, failure(Failure.Kind.NOT_CONNECTED, "", 0));
        assertThat(decision.next()).isEqualTo(Next.OTHER_NODE);
        assertThat(decision.costsBudget()).isFalse();
    }

    @ParameterizedTest
    @EnumSource(names = {"QUORUM_NOT_MET", "DEADLINE", "INTERNAL", "UNKNOWN"})
    void answersThatDoNotVouchForNothingWrittenLeaveTheOutcomeOpen(Reason reason) {
        assertThat(RetryPolicy.possiblyApplied(answered(reason))).isTrue();
    }

    /** Authors of clients without this SDK have only the comments and docs/reference/errors.md to go by. */
    @Test
    void theCommentsAndTheGuideSayWhatThePolicyDoes() throws IOException {
        Map<String, String> published = marks("../../proto/src/main/proto/quorate/kv/v1/error_reason.proto");
        Map<String, String> own = marks("../src/main/java/dev/quorate/sdk/QuorateException.java");
        String guide = Files.readString(Path.of("../../docs/reference/errors.md"));
        assertThat(published).hasSizeGreaterThan(20);
        for (Reason reason : Reason.values()) {
            boolean written = RetryPolicy.possiblyApplied(answered(reason));
            String retry = RetryPolicy.mayPass(reason.name()) ? "yes" : "no";
            if (published.containsKey(reason.name())) {
                String marks = "Written: %s. Retry: %s.".formatted(written ? "maybe" : "no", retry);
                assertThat(published).containsEntry(reason.name(), marks);
                assertThat(own).containsEntry(reason.name(), marks);
                assertThat(guide)
                        .containsPattern("`" + reason + "` ?\\|.*\\| ?" + (written ? "\\*\\*Maybe\\*\\*" : "No")
                                + " ?\\|" + (RetryPolicy.mayPass(reason.name()) ? "Yes" : "No") + "\\|");
            } else {
                assertThat(own.get(reason.name())).as("%s", reason).endsWith("Retry: " + retry + ".");
            }
        }
    }

    /** By name of the constant, what its comment ends with. */
    private static Map<String, String> marks(String file) throws IOException {
        Map<String, String> marks = new HashMap<>();
        Matcher comments = Pattern.compile("(Written: \\w+\\. Retry: \\w+\\.)[\\s*/]*(?:ERROR_REASON_)?([A-Z_]+)")
                .matcher(Files.readString(Path.of(file)));
        while (comments.find()) {
            marks.put(comments.group(2), comments.group(1));
        }
        return marks;
    }

    @Test
    void aReasonOfANewerServerIsUnknownAndNotRetried() {
        Failure newer = failure(Failure.Kind.ANSWERED, "SOMETHING_NEW", 0);
        assertThat(RetryPolicy.possiblyApplied(newer)).isTrue();
        assertThat(decide(false, true, false, newer).next()).isEqualTo(Next.FAIL);
    }

    @Test
    void waitsAtLeastAsLongAsTheNodeAskedFor() {
        var decision = decide(false, true, false, failure(Failure.Kind.ANSWERED, "OVERLOADED", 123_000_000));
        assertThat(decision.delayNanos()).isEqualTo(123_000_000);
    }

    @Test
    void givesUpAfterABoundedNumberOfAnswers() {
        var decision = RetryPolicy.decide(
                new Situation(false, true, false, RetryPolicy.MAX_ATTEMPTS, RetryPolicy.MAX_ATTEMPTS),
                answered(Reason.OVERLOADED));
        assertThat(decision.next()).isEqualTo(Next.FAIL);
    }

    @Test
    void theBudgetLetsATenthOfTheRequestsBeRetriesBeyondItsReserve() {
        RetryBudget budget = new RetryBudget(5);
        int retries = 0;
        for (int request = 0; request < 1_000; request++) {
            budget.requestStarted();
            while (budget.tryRetry()) {
                retries++;
            }
        }
        assertThat(retries).isBetween(100, 105);
        assertThat(budget.refused()).isPositive();
    }

    @Test
    void onlyALostConnectionOverdrawsTheBudgetAndByOneReserve() {
        for (Failure.Kind kind : Failure.Kind.values()) {
            RetryBudget budget = new RetryBudget(5);
            int retries = 0;
            while (budget.tryRetryAfter(kind)) {
                retries++;
            }
            assertThat(retries).as("%s", kind).isEqualTo(kind == Failure.Kind.LOST ? 10 : 5);
            assertThat(budget.refused()).isEqualTo(1);
            assertThat(budget.tryHedge()).isFalse();
        }
    }
}
