package dev.quorate.cli.key;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.quorate.cli.connect.NodeError;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.Key;
import dev.quorate.proto.kv.v1.TransactWriteRequest.Action;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** A node's refusal of a transaction, completed with the keys of the request. The node names actions only by their indexes. */
final class TransactionRefusal {
    private final CommandFailure failure;
    private final List<Action> actions;

    /** The conditions that did not hold, by the index of their action. */
    private final SortedMap<Integer, String> failed = new TreeMap<>();

    TransactionRefusal(CommandFailure failure, List<Action> actions) {
        this.failure = failure;
        this.actions = actions;
        // The list has the form "if_version:0,3 at_least:2". A node of level 11 sends none, and names one action.
        String list = detail("failed").isEmpty() && !detail("condition").isEmpty()
                ? detail("condition") + ":" + detail("action")
                : detail("failed");
        for (String group : list.split(" ", -1)) {
            String[] words = group.split("[:,]", -1);
            for (int word = 1; word < words.length; word++) {
                failed.put(Integer.parseInt(words[word]), words[0]);
            }
        }
    }

    private String detail(String name) {
        return NodeError.detail(failure, name);
    }

    /** The failure with a line for each action that has caused it. */
    CommandFailure withKeys() {
        StringBuilder text = new StringBuilder(failure.text());
        failed.forEach((index, condition) ->
                text.append(line(index)).append(": ").append(condition).append(" does not hold"));
        if (failed.isEmpty() && !detail("action").isEmpty()) {
            text.append(line(Integer.parseInt(detail("action"))));
        }
        return new CommandFailure(failure.exitCode(), text.toString(), failure.nextStep(), failure, true);
    }

    private String line(int index) {
        Action action = actions.get(index);
        return "\naction " + index + ", key " + new Key(action.getKey()) + " in bucket " + action.getBucket();
    }

    /** Empty unless conditions have failed, or the request id is that of another transaction. */
    Optional<JsonObject> json() {
        JsonObject json = new JsonObject();
        if (!detail("first_outcome").isEmpty()) {
            // Without "committed": false, which a script could take for the outcome of the id.
            json.addProperty("firstOutcome", detail("first_outcome"));
            return Optional.of(json);
        }
        if (failed.isEmpty()) {
            return Optional.empty();
        }
        json.addProperty("committed", false);
        json.addProperty("action", failed.firstKey());
        json.addProperty("condition", failed.get(failed.firstKey()));
        if (!detail("number").isEmpty()) {
            json.addProperty("number", detail("number"));
        }
        JsonArray all = new JsonArray();
        failed.forEach((index, condition) -> {
            JsonObject one = new JsonObject();
            one.addProperty("index", index);
            one.addProperty("bucket", actions.get(index).getBucket());
            new Key(actions.get(index).getKey()).addTo(one, "key");
            one.addProperty("condition", condition);
            all.add(one);
        });
        json.add("failed", all);
        return Optional.of(json);
    }
}
