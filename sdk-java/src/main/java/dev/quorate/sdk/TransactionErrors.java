package dev.quorate.sdk;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Completes the errors of one commit or atomic read. A node names actions only by their indexes, since the trailers of gRPC have no room for keys.
 *
 * @param items in the order of the request
 * @param leases by the index of the action that checks each
 * @param requestId null for a read
 */
record TransactionErrors(
        List<Item<?>> items,
        Map<Integer, Lease> leases,
        @Nullable String requestId) {
    /** A key that is refused for its size must not fill a log. */
    private static final int SHOWN_KEY_CHARS = 200;

    QuorateException complete(QuorateException failure) {
        Map<String, String> details = failure.details();
        int index = indexOf(details.getOrDefault("action", ""));
        List<FailedAction> failed =
                failure.reason() == QuorateException.Reason.PRECONDITION_FAILED ? failedIn(details) : List.of();
        String key = index < 0 ? null : items.get(index).key.toStringUtf8();
        TransactionFacts facts = new TransactionFacts(failed, key, requestId);
        String message = (key == null ? "" : describe(items.get(index).bucket(), key) + ": ") + failure.getMessage();
        List<String> losses = new ArrayList<>();
        for (FailedAction action : failed) {
            Lease lease = leases.get(action.index());
            if (lease != null) {
                losses.add(lease.refused());
            }
        }
        return losses.isEmpty()
                ? new QuorateException(failure, message, details, facts)
                : new LeaseLostException(failure, "the transaction wrote nothing, because " + losses.get(0), facts);
    }

    static String describe(String bucket, String key) {
        String shown = key.length() > SHOWN_KEY_CHARS ? key.substring(0, SHOWN_KEY_CHARS) + "..." : key;
        return "the key '" + shown + "' in bucket " + bucket;
    }

    /** The list has the form {@code if_version:0,3 at_least:2}. A node of level 11 sends none, and names one action. */
    private List<FailedAction> failedIn(Map<String, String> details) {
        String list = details.getOrDefault("failed", details.get("condition") + ":" + details.get("action"));
        List<FailedAction> failed = new ArrayList<>();
        for (String group : list.split(" ", -1)) {
            String[] words = group.split("[:,]", -1);
            for (int word = 1; word < words.length; word++) {
                int index = indexOf(words[word]);
                if (index >= 0) {
                    Item<?> item = items.get(index);
                    failed.add(new FailedAction(index, item.bucket(), item.key.toStringUtf8(), words[0]));
                }
            }
        }
        return failed.stream()
                .sorted(Comparator.comparingInt(FailedAction::index))
                .toList();
    }

    /** Negative unless the text names an action of the request. */
    private int indexOf(String text) {
        int index = text.matches("[0-9]{1,9}") ? Integer.parseInt(text) : -1;
        return index < items.size() ? index : -1;
    }
}
