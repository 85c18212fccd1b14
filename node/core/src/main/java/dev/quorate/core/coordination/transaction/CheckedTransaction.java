package dev.quorate.core.coordination.transaction;

import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.operation.ClientTransaction;
import dev.quorate.core.operation.TransactionStep;
import dev.quorate.core.replica.Keyspace;
import dev.quorate.core.version.Sibling;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A transaction whose actions have passed the checks.
 *
 * @param record the key of its record
 * @param digest of its actions
 */
record CheckedTransaction(List<CheckedAction> actions, boolean reads, Key record, KeyHash digest, long startMillis) {
    /** @param write null if the key is only checked or read */
    record CheckedAction(Key key, ClientTransaction.KeyCondition condition, TransactionStep.@Nullable KeyWrite write) {}

    boolean writesToFeed(Keyspace keyspace) {
        return actions.stream()
                .anyMatch(action -> action.write != null
                        && keyspace.feedOf(action.key.bucketId()).isOn());
    }

    /** A full disk takes deletes, checks and reads. */
    boolean addsValue() {
        return actions.stream()
                .anyMatch(action -> action.write != null && action.write.kind() != Sibling.Content.TOMBSTONE);
    }
}
