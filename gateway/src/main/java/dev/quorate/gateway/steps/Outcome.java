package dev.quorate.gateway.steps;

import dev.quorate.gateway.refusals.Refusal;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What became of a unit: an answer or a refusal.
 *
 * @param changed whether it has certainly written
 */
public record Outcome<A>(@Nullable A answer, @Nullable Refusal refusal, boolean changed) {
    public static <A> Outcome<A> of(A answer) {
        return new Outcome<>(answer, null, false);
    }

    public static <A> Outcome<A> refused(Refusal refusal) {
        return new Outcome<>(null, refusal, false);
    }

    /** @throws Refusal if there is no answer */
    public A answerOrThrow() {
        if (answer == null) {
            throw Objects.requireNonNull(refusal);
        }
        return answer;
    }
}
