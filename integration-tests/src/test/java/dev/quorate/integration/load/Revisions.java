package dev.quorate.integration.load;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.Sibling;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * One key of a latest value, a counter or a set, which a sequential client changes again and again with plain writes. After each acknowledged write, the
 * key must hold exactly what a single copy would. So a delete has to delete, and the put of a counter has to replace all increments.
 */
final class Revisions {
    private static final int MAX_ITEMS = 4;

    private final String type;
    private final String key;
    private final Random random;

    /** The value, the digits of the number, or the items. Empty while the key is absent. */
    private final List<String> expected = new ArrayList<>();

    private int writes;

    /** @param type also the name of the bucket */
    Revisions(String type, String key) {
        this.type = type;
        this.key = key;
        random = new Random(Trial.SEED + key.hashCode());
    }

    /** Makes the next write and checks the key. If that throws, the state of the key is unknown, and it must not be used again. */
    void revise(QuorateClient client) {
        Bucket<String> bucket = client.bucket(type, Codec.utf8());
        String number = Integer.toString(++writes);
        if (!expected.isEmpty() && random.nextInt(5) == 0) {
            bucket.delete(key);
            expected.clear();
        } else if (type.equals("set")) {
            changeItems(bucket, number);
        } else if (type.equals("counter") && random.nextBoolean()) {
            bucket.increment(key, writes);
            long before = expected.isEmpty() ? 0 : Long.parseLong(expected.remove(0));
            expected.add(Long.toString(before + writes));
        } else {
            bucket.put(key, number);
            expected.clear();
            expected.add(number);
        }
        assertHolds(client);
    }

    private void changeItems(Bucket<String> bucket, String newItem) {
        if (random.nextInt(MAX_ITEMS) < expected.size()) {
            bucket.remove(key, expected.remove(0));
        } else {
            bucket.add(key, newItem);
            expected.add(newItem);
        }
    }

    void assertHolds(QuorateClient reader) {
        assertThat(reader.bucket(type, Codec.utf8()).get(key).siblings())
                .extracting(Sibling::value)
                .as("the key %s of the bucket %s after %d writes", key, type, writes)
                .containsExactlyInAnyOrderElementsOf(expected);
    }
}
