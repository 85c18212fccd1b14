package dev.quorate.dynamodb.calls;

import dev.quorate.dynamodb.items.ConsumedCapacity;
import dev.quorate.dynamodb.items.Item;
import dev.quorate.dynamodb.requests.CancellationReason;
import dev.quorate.dynamodb.requests.DynamoException;
import dev.quorate.dynamodb.requests.ErrorType;
import dev.quorate.dynamodb.requests.Json;
import dev.quorate.gateway.refusals.Limits;
import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.gateway.steps.Drafts;
import dev.quorate.gateway.steps.Unit;
import dev.quorate.gateway.store.Key;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The writes of a transaction and its token, as one unit (DB9). A step gives an answer without a commit only after it has read all keys at one moment. So the token
 * is read again before a false condition is reported, which the commit of another attempt may have made false.
 */
final class TransactionUnit implements Unit<ItemState, Json.Content> {
    private final List<TableWrite> writes;
    private final @Nullable RequestToken token;
    private final WriteReports reports;
    private final Set<Key> keys;
    private final Set<Key> unread = new HashSet<>();

    /** @throws DynamoException if two writes have the same item */
    TransactionUnit(List<TableWrite> writes, @Nullable RequestToken token, WriteReports reports) {
        this.writes = writes;
        this.token = token;
        this.reports = reports;
        keys = Keys.ofTransaction(writes.stream().map(TableWrite::key).toList());
        writes.stream().filter(write -> !write.reads()).forEach(write -> unread.add(write.key()));
        if (token != null) {
            keys.add(token.key());
        }
    }

    /** @throws DynamoException if DynamoDB refuses the whole request for this error, as it does for an empty key */
    static CancellationReason reasonOf(DynamoException error) {
        if (error.type() == ErrorType.CONDITIONAL_CHECK_FAILED) {
            return CancellationReason.conditionFailed(error.item());
        }
        if (error.type() != ErrorType.VALIDATION
                || error.getMessage().startsWith("One or more parameter values are not valid.")) {
            throw error;
        }
        return CancellationReason.invalid(error);
    }

    @Override
    public Set<Key> keys() {
        return keys;
    }

    @Override
    public boolean reads(Key key) {
        return !unread.contains(key);
    }

    @Override
    public Json.Content apply(Drafts<ItemState> drafts) {
        if (token != null && token.hasCommitted(drafts)) {
            return repetition(drafts);
        }
        List<TableWrite.Change> changes = evaluate(drafts);
        changes.forEach(change -> change.applyTo(drafts));
        if (token != null) {
            token.commit(drafts);
        }
        List<ConsumedCapacity> parts = changes.stream()
                .map(TableWrite.Change::capacity)
                .filter(Objects::nonNull)
                .map(ConsumedCapacity::inTransaction)
                .toList();
        return Json.object(reports.ofAll(writes, parts, ConsumedCapacity.Form.TRANSACTIONAL_WRITE));
    }

    @Override
    public long weightBytes(Json.Content answer) {
        return 0;
    }

    @Override
    public boolean needsWorker() {
        return TableWrite.areCostly(writes);
    }

    /** A short update can make a large item, so it stops as soon as the items exceed what a commit takes. */
    private List<TableWrite.Change> evaluate(Drafts<ItemState> drafts) {
        long[] bytes = {0};
        return Cancellation.unlessAnyFails(
                writes,
                write -> {
                    TableWrite.Change change = write.evaluate(drafts);
                    bytes[0] += write.changes() ? StoredItem.lengthOf(change.next()) : 0;
                    requireFits(bytes[0]);
                    return change;
                },
                TransactionUnit::reasonOf);
    }

    /** @throws Refusal if so many bytes of JSON do not fit into a commit */
    static void requireFits(long bytes) {
        Refusal excess = Limits.excess("bytes of JSON to write", bytes, Limits.MAX_TRANSACTION_BYTES);
        if (excess != null) {
            throw excess;
        }
    }

    /** As in DynamoDB, a repetition reports the capacity of reading the items. */
    private Json.Content repetition(Drafts<ItemState> drafts) {
        List<ConsumedCapacity> parts = new ArrayList<>();
        for (TableWrite write : reports.hasCapacity() ? writes : List.<TableWrite>of()) {
            Item item = StoredItem.attributesOf(drafts.get(write.key()).item());
            parts.add(ConsumedCapacity.ofTable(
                            write.table().name(), ConsumedCapacity.readUnits(item == null ? 0 : item.size(), true))
                    .inTransaction());
        }
        return Json.object(reports.ofAll(writes, parts, ConsumedCapacity.Form.TRANSACTIONAL_READ));
    }
}
