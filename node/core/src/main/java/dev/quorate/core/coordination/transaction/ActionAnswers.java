package dev.quorate.core.coordination.transaction;

import dev.quorate.core.coordination.request.ClientGate;
import dev.quorate.core.model.Key;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientTransaction;
import dev.quorate.core.operation.ClientTransaction.ActionResult;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.GetCommand.GetAnswer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What the keys of one run have answered, by the indexes of their actions. Its values count in the capacity until they are released. Confined to the event loop. */
final class ActionAnswers {
    private final TransactionCoordinator coordinator;
    private final CheckedTransaction transaction;
    private final ActionResult[] results;
    private final SortedMap<Integer, Failure> refusals = new TreeMap<>();
    private final SortedMap<Integer, ClientAnswer> values = new TreeMap<>();
    private long heldBytes;
    private boolean released;

    ActionAnswers(TransactionCoordinator coordinator, CheckedTransaction transaction) {
        this.coordinator = coordinator;
        this.transaction = transaction;
        this.results = new ActionResult[transaction.actions().size()];
    }

    /** Whether the action itself is refused, and not only this try. */
    static boolean isRefusal(Failure failure) {
        return failure.kind() == Failure.Kind.PRECONDITION_FAILED || failure.kind() == Failure.Kind.REQUEST_INVALID;
    }

    /** It replaces an earlier answer. Returns why the run cannot go on; null if it can. */
    @Nullable
    Failure accepted(int index, ActionResult result, @Nullable GetAnswer read) {
        results[index] = result;
        refusals.remove(index);
        if (read == null || released) {
            return null;
        }
        Key key = transaction.actions().get(index).key();
        Failure failure = coordinator
                .gate
                .answer(key, coordinator.local.keyspace().hash(key), read)
                .match(value -> hold(index, value), failed -> failed);
        return failure == null ? null : failure.with(ClientTransaction.ACTION, index);
    }

    /** Returns why the run cannot go on; null after a refusal, since the other keys may be refused too. */
    @Nullable
    Failure failed(int index, Failure failure) {
        Failure named = failure.with(ClientTransaction.ACTION, index);
        if (!isRefusal(failure)) {
            return named;
        }
        refusals.put(index, named);
        return null;
    }

    private @Nullable Failure hold(int index, ClientAnswer value) {
        long bytes = value.valueBytes() + value.contextToken().length();
        int limit = ClientTransaction.maxAnswerBytes(results.length);
        if (heldBytes + bytes > limit) {
            return ClientGate.invalid(
                            "items",
                            "the values have more than " + limit
                                    + " bytes together, which is the limit of an answer: read fewer keys at once")
                    .failure();
        }
        if (!coordinator.capacity.hasRoomFor(bytes, heldBytes)) {
            return Failure.of(Failure.Kind.OVERLOADED).with("cause", coordinator.capacity.account());
        }
        values.put(index, value);
        heldBytes += bytes;
        coordinator.capacity.hold(bytes);
        return null;
    }

    /**
     * Call when all keys have answered. A failed condition goes before an invalid action, which a stale read may have caused (transactions.md M8).
     *
     * @return null if no action was refused
     */
    @Nullable
    Failure refusal() {
        Failure first = null;
        Map<String, StringJoiner> indexes = new LinkedHashMap<>();
        for (Map.Entry<Integer, Failure> refusal : refusals.entrySet()) {
            String condition = refusal.getValue().details().get(ClientTransaction.CONDITION);
            if (condition != null) {
                first = first == null ? refusal.getValue() : first;
                indexes.computeIfAbsent(condition, name -> new StringJoiner(",", name + ":", ""))
                        .add(refusal.getKey().toString());
            }
        }
        if (first == null) {
            return refusals.isEmpty() ? null : refusals.get(refusals.firstKey());
        }
        return first.with(
                ClientTransaction.FAILED,
                indexes.values().stream().map(StringJoiner::toString).collect(Collectors.joining(" ")));
    }

    List<ActionResult> results() {
        return List.of(results);
    }

    /** They count only once they are known to be of one moment (transactions.md M10). */
    List<ClientAnswer> values() {
        return List.copyOf(values.values());
    }

    /** Later values are not kept either. */
    void releaseValues() {
        released = true;
        values.clear();
        coordinator.capacity.hold(-heldBytes);
        heldBytes = 0;
    }
}
