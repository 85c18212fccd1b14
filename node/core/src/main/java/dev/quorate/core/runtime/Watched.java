package dev.quorate.core.runtime;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Adds reactions to stages, without hiding the defects of these reactions. A {@link CompletionStage} keeps an exception
 * of a reaction for a dependent stage, which usually does not exist: the operation would never end, for no visible
 * reason. Here the exception is thrown again as a task of the loop, which ends the process. So is an {@link Error} by which the stage
 * itself has failed, since the reaction would take it for an ordinary failure.
 */
public final class Watched {
    private Watched() {}

    public static <T extends @Nullable Object> void whenComplete(
            CompletionStage<T> stage, EventLoop loop, BiConsumer<@Nullable T, @Nullable Throwable> reaction) {
        // Most reads of storage are complete at once, and need no dependent stage. A subclass may refuse the question,
        // as that of failedStage does.
        if (stage instanceof CompletableFuture<T> future
                && future.getClass() == CompletableFuture.class
                && future.isDone()
                && !future.isCompletedExceptionally()) {
            react(loop, reaction, future.getNow(null), null);
        } else {
            stage.whenComplete((value, failure) -> react(loop, reaction, value, failure));
        }
    }

    private static <T extends @Nullable Object> void react(
            EventLoop loop,
            BiConsumer<@Nullable T, @Nullable Throwable> reaction,
            @Nullable T value,
            @Nullable Throwable failure) {
        try {
            Error error = errorIn(failure);
            if (error != null) {
                throw error;
            }
            reaction.accept(value, failure);
        } catch (RuntimeException | Error defect) {
            loop.execute(() -> {
                throw defect;
            });
        }
    }

    /** The failure itself or the first of its causes that is an {@link Error}; null if none is. */
    public static @Nullable Error errorIn(@Nullable Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof Error error) {
                return error;
            }
        }
        return null;
    }
}
