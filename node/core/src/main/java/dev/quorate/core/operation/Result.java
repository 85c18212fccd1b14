package dev.quorate.core.operation;

import java.util.function.Function;

/** The result of an operation: an answer, or a failure that is reported to the client. */
public sealed interface Result<A> {
    /** The operation reached its quorum. */
    record Answered<A>(A answer) implements Result<A> {
        @Override
        public <T> T match(Function<? super A, ? extends T> answered, Function<? super Failure, ? extends T> failed) {
            return answered.apply(answer);
        }
    }

    /** The operation failed. */
    record Failed<A>(Failure failure) implements Result<A> {
        @Override
        public <T> T match(Function<? super A, ? extends T> answered, Function<? super Failure, ? extends T> failed) {
            return failed.apply(failure);
        }
    }

    <T> T match(Function<? super A, ? extends T> answered, Function<? super Failure, ? extends T> failed);

    /** The same failure as the result of another operation. Call it only on a failure. */
    default <B> Result<B> failedAlike() {
        if (this instanceof Failed<A> own) {
            return failed(own.failure());
        }
        throw new IllegalStateException("an answer is no failure");
    }

    static <A> Result<A> of(A answer) {
        return new Answered<>(answer);
    }

    static <A> Result<A> failed(Failure failure) {
        return new Failed<>(failure);
    }
}
