package dev.quorate.sdk;

import dev.quorate.proto.kv.v1.GetResponse;
import dev.quorate.sdk.routing.BucketType;
import java.util.List;
import java.util.Objects;

/** What several keys held at one moment; see {@link QuorateClient#transactGet}. Thread-safe. */
public final class ItemValues {
    private final List<Item<?>> items;
    private final List<GetResponse> responses;

    ItemValues(List<Item<?>> items, List<GetResponse> responses) {
        this.items = items;
        this.responses = responses;
    }

    /**
     * An absent key is an answer with the version 0.
     *
     * @throws IllegalArgumentException if the item was not read
     */
    public <T> Versioned<T> get(Item<T> item) {
        int index = items.indexOf(Objects.requireNonNull(item, "item"));
        if (index < 0) {
            throw new IllegalArgumentException(item + " is not among the " + items.size() + " items that were read");
        }
        return Versioned.read(item.shape, item.key, responses.get(index), BucketType.LINEARIZABLE);
    }
}
