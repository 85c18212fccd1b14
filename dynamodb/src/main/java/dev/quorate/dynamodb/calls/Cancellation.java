package dev.quorate.dynamodb.calls;

import dev.quorate.dynamodb.requests.CancellationReason;
import dev.quorate.dynamodb.requests.DynamoException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Does something for each action of a transaction, and cancels it with a reason for each if any fails. */
final class Cancellation {
    static final int MAX_ACTIONS = 100;

    private Cancellation() {}

    /**
     * @param reasons gives the reason for an action's error, or throws if that is an error of the whole request
     * @throws DynamoException if any action has failed
     */
    static <T, R> List<R> unlessAnyFails(
            List<T> actions, Function<T, R> work, Function<DynamoException, CancellationReason> reasons) {
        List<R> results = new ArrayList<>(actions.size());
        List<CancellationReason> all = new ArrayList<>(actions.size());
        for (T action : actions) {
            try {
                results.add(work.apply(action));
                all.add(CancellationReason.NONE);
            } catch (DynamoException error) {
                all.add(reasons.apply(error));
            }
        }
        if (results.size() < actions.size()) {
            throw DynamoException.transactionCanceled(all);
        }
        return results;
    }
}
