package dev.quorate.sdk;

import dev.quorate.proto.kv.v1.GetResponse;
import dev.quorate.sdk.routing.BucketType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** What several keys held at one moment; see {@link QuorateClient#transactGet}. Thread-safe. */
public final class ItemValues {
    private final Map<Item<?>, GetResponse> responses = new HashMap<>();

    ItemValues(List<Item<?>> items, List<GetResponse> responses) {
        for (int index = 0; index < items.size(); index++) {
            this.responses.put(items.get(index), responses.get(index));
        }
    }

    /**
     * An absent key is an answer with the version 0.
     *
     * @throws IllegalArgumentException if the item was not read
     */
    public <T> Versioned<T> get(Item<T> item) {
        GetResponse response = responses.get(Objects.requireNonNull(item, "item"));
        if (response == null) {
            throw new IllegalArgumentException(
                    item + " is not among the " + responses.size() + " items that were read");
        }
        return Versioned.read(item.shape, item.key, response, BucketType.LINEARIZABLE);
    }
}
