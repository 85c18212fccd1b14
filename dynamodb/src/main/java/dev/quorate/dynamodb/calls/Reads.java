package dev.quorate.dynamodb.calls;

import dev.quorate.dynamodb.items.ConsumedCapacity;
import dev.quorate.gateway.steps.Drafts;
import dev.quorate.gateway.steps.Unit;
import dev.quorate.gateway.store.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Reads items at one moment. It waits for no write of this gateway, since the nodes give it every write that has been acknowledged.
 *
 * @param keys in the order of the gets
 */
record Reads(Set<Key> keys, List<Get> gets, ConsumedCapacity.Detail detail)
        implements Unit<ItemState, List<Get.Found>> {
    @Override
    public List<Get.Found> apply(Drafts<ItemState> drafts) {
        List<Get.Found> found = new ArrayList<>(gets.size());
        for (Key key : keys) {
            found.add(gets.get(found.size()).foundIn(drafts.get(key), detail));
        }
        return found;
    }

    @Override
    public long weightBytes(List<Get.Found> answer) {
        long bytes = 0;
        for (Get.Found found : answer) {
            bytes += StoredItem.lengthOf(found.item());
        }
        return bytes;
    }

    @Override
    public boolean passesQueues() {
        return true;
    }
}
