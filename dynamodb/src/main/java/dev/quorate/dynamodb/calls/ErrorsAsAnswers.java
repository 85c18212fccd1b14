package dev.quorate.dynamodb.calls;

import static java.util.Objects.requireNonNull;

import dev.quorate.dynamodb.requests.DynamoException;
import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.gateway.steps.Drafts;
import dev.quorate.gateway.steps.Unit;
import dev.quorate.gateway.store.Key;
import dev.quorate.gateway.store.Value;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** To a step, a false condition is an answer like any other: it holds only if the items were of one moment, and once the earlier units' changes are stored. */
record ErrorsAsAnswers<A>(Unit<ItemState, A> unit) implements Unit<ItemState, ErrorsAsAnswers.Answer<A>> {
    /** @param itemBytes of the old items that the error may hold */
    record Answer<T>(@Nullable T value, @Nullable DynamoException error, long itemBytes) {
        T valueOrThrow() {
            if (error != null) {
                throw error;
            }
            return requireNonNull(value);
        }
    }

    @Override
    public Set<Key> keys() {
        return unit.keys();
    }

    @Override
    public Answer<A> apply(Drafts<ItemState> drafts) {
        // Otherwise the workers would fall ever further behind, with writes that can no longer be sent.
        if (drafts.deadline().leftNanos() <= 0 && needsWorker()) {
            throw new Refusal(
                    Refusal.Kind.BUSY,
                    "the wait for a worker",
                    "the request has costly expressions, and no worker could begin with them within "
                            + TimeUnit.NANOSECONDS.toMillis(drafts.deadline().lengthNanos())
                            + " ms; nothing was written. Try again, or use fewer contains and list_append");
        }
        try {
            return new Answer<>(unit.apply(drafts), null, 0);
        } catch (DynamoException error) {
            return new Answer<>(
                    null,
                    error,
                    keys().stream()
                            .mapToLong(key -> Value.lengthOf(drafts.get(key).value()))
                            .sum());
        }
    }

    @Override
    public long weightBytes(Answer<A> answer) {
        A value = answer.value();
        return value == null ? answer.itemBytes() : unit.weightBytes(value);
    }

    @Override
    public boolean reads(Key key) {
        return unit.reads(key);
    }

    @Override
    public boolean passesQueues() {
        return unit.passesQueues();
    }

    @Override
    public boolean needsWorker() {
        return unit.needsWorker();
    }
}
