package dev.quorate.core.coordination.transaction;

import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.operation.ClientTransaction;
import dev.quorate.core.operation.TransactionStep;
import dev.quorate.core.replica.Keyspace;
import dev.quorate.core.version.Sibling;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A transaction whose actions have passed the checks.
 *
 * @param record the key of its record
 * @param digest of its actions
 */
record CheckedTransaction(List<CheckedAction> actions, boolean reads, Key record, KeyHash digest, long startMillis) {
    /** @param write null if the key is only checked or read */
    record CheckedAction(
            Key key,
            ClientTransaction.KeyCondition condition,
            TransactionStep.@Nullable KeyWrite write,
            boolean keepsExpiry) {}

    boolean writes() {
        return actions.stream().anyMatch(action -> action.write != null);
    }

    /** Of the actions that change their keys, or of the others. */
    int[] indexes(boolean writing) {
        return IntStream.range(0, actions.size())
                .filter(index -> (actions.get(index).write != null) == writing)
                .toArray();
    }

    /** A feed that only a backup holds lists the locks, and so need not wait for their end. */
    boolean writesToFeed(Keyspace keyspace) {
        return actions.stream()
                .anyMatch(action -> action.write != null
                        && keyspace.feedOf(action.key.bucketId()).isSet());
    }

    /** A full disk takes deletes, checks and reads. */
    boolean addsValue() {
        return actions.stream()
                .anyMatch(action -> action.write != null && action.write.kind() != Sibling.Content.TOMBSTONE);
    }
}
