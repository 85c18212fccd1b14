package dev.quorate.sdk;

import com.google.protobuf.ByteString;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Whether an update may be made once more although its write may have been applied. The change then meets its own result, or the key comes to
 * hold that result twice, as siblings. Adding an element to a set that the bucket's resolver unites survives both, adding one to a number
 * neither. So both are tried, and only once it matters. The client's loop asks; the answer is found where the program's own code runs.
 */
final class Repetition<T> {
    private enum Answer {
        NOT_ASKED,
        ASKED,
        HARMLESS,
        HARMFUL
    }

    private final ValueShape<T> shape;
    private final UnaryOperator<@Nullable T> change;
    private final boolean siblingsAllowed;
    private final Executor changeRunsOn;
    private volatile Answer answer = Answer.NOT_ASKED;

    /** @param siblingsAllowed whether the program has said that the key may come to hold the value twice */
    Repetition(ValueShape<T> shape, UnaryOperator<@Nullable T> change, boolean siblingsAllowed, Executor changeRunsOn) {
        this.shape = shape;
        this.change = change;
        this.siblingsAllowed = siblingsAllowed;
        this.changeRunsOn = changeRunsOn;
        if (MergedValues.JOIN.equals(shape.resolver())) {
            // Made again, a change would get a later stamp, and undo what others did in between. Its bytes may be sent
            // again.
            answer = Answer.HARMFUL;
        }
    }

    boolean isHarmless() {
        return answer == Answer.HARMLESS;
    }

    /** Asks unless that has been done, and tells whether the answer is still awaited. */
    boolean isAwaited(ByteString written) {
        if (answer == Answer.NOT_ASKED) {
            answer = Answer.ASKED;
            try {
                changeRunsOn.execute(() -> answer = find(written.toByteArray()));
            } catch (RejectedExecutionException programGone) {
                answer = Answer.HARMFUL;
            }
        }
        return answer == Answer.ASKED;
    }

    private Answer find(byte[] written) {
        try {
            boolean harmless = isSame(change.apply(shape.decode(written)), written)
                    && (siblingsAllowed || isSame(resolvedWithItself(written), written));
            return harmless ? Answer.HARMLESS : Answer.HARMFUL;
        } catch (RuntimeException | Error unable) {
            return Answer.HARMFUL;
        }
    }

    /** Null without a resolver: the program would see both siblings. */
    private @Nullable T resolvedWithItself(byte[] written) {
        Resolver<T> resolver = shape.resolver();
        return resolver == null ? null : shape.resolve(resolver, List.of(shape.decode(written), shape.decode(written)));
    }

    private boolean isSame(@Nullable T value, byte[] written) {
        return value != null && (value.equals(shape.decode(written)) || Arrays.equals(shape.encode(value), written));
    }
}
