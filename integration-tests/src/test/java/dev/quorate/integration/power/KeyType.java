package dev.quorate.integration.power;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.Item;
import dev.quorate.sdk.Mode;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.ReadOptions;
import dev.quorate.sdk.Sibling;
import dev.quorate.sdk.WriteOptions;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** How a key of each bucket type is written and read. The state of a key is a text, which is empty if the key is absent. */
enum KeyType {
    SIBLINGS("default") {
        @Override
        Write next(QuorateClient client, String key, String state, Random random) {
            Bucket<String> bucket = in(client);
            return deletes(state, random)
                    ? new Write(ABSENT, () -> bucket.delete(key, STRICT))
                    : withValue(random, value -> bucket.put(key, bucket.get(key).with(value), STRICT));
        }
    },
    LATEST("latest"),
    LINEARIZABLE("linearizable"),
    COUNTER("counter") {
        @Override
        Write next(QuorateClient client, String key, String state, Random random) {
            long amount = random.nextInt(1, 1000);
            long before = state.equals(ABSENT) ? 0 : Long.parseLong(state);
            return new Write(Long.toString(before + amount), () -> in(client).increment(key, amount, STRICT));
        }
    },
    SET("set") {
        @Override
        Write next(QuorateClient client, String key, String state, Random random) {
            List<String> items = new ArrayList<>(state.lines().toList());
            List<String> removed = deletes(state, random) ? List.of(items.remove(0)) : List.of();
            List<String> added = removed.isEmpty() ? List.of(Long.toHexString(random.nextLong())) : List.of();
            items.addAll(added);
            return new Write(stateOf(items), () -> in(client).updateSet(key, added, removed, STRICT));
        }

        @Override
        CompletableFuture<List<String>> read(QuorateClient client, String key) {
            return in(client)
                    .itemsAsync(key.getBytes(UTF_8), ReadOptions.DEFAULT)
                    .thenApply(items -> List.of(stateOf(items)));
        }

        private String stateOf(List<String> items) {
            return items.stream().sorted().collect(Collectors.joining("\n"));
        }
    },
    /** Two linearizable keys that are only written together, with the same value. */
    TRANSACTION("linearizable") {
        @Override
        Write next(QuorateClient client, String key, String state, Random random) {
            List<Item<String>> pair = pair(client, key);
            return withValue(
                    random,
                    value -> client.transaction()
                            .put(pair.get(0), value)
                            .put(pair.get(1), value)
                            .commit());
        }

        @Override
        CompletableFuture<List<String>> read(QuorateClient client, String key) {
            List<Item<String>> pair = pair(client, key);
            return client.transactGetAsync(pair, null).thenApply(values -> {
                String first = values.get(pair.get(0)).orElse(ABSENT);
                String second = values.get(pair.get(1)).orElse(ABSENT);
                return List.of(first.equals(second) ? first : "half of a transaction");
            });
        }

        private List<Item<String>> pair(QuorateClient client, String key) {
            return List.of(in(client).item(key + "-first"), in(client).item(key + "-second"));
        }
    };

    static final String ABSENT = "";

    private static final WriteOptions STRICT = WriteOptions.DEFAULT.withMode(Mode.STRICT);

    /** The largest spans several blocks of the log, and goes to a value file. */
    private static final List<Integer> VALUE_BYTES = List.of(20, 20, 200, 1200, 9000);

    /** @param call returns when the write is acknowledged */
    record Write(String stateAfter, Runnable call) {}

    private final String bucket;

    KeyType(String bucket) {
        this.bucket = bucket;
    }

    static void createBuckets(Cluster cluster) {
        cluster.createBucket(LATEST.bucket, "--type", "latest", "--separator", "/", "--changes", "1d");
        Stream.of(LINEARIZABLE, COUNTER, SET).forEach(type -> cluster.createBucket(type.bucket, "--type", type.bucket));
    }

    /** Chooses a write of a key that has this state. */
    Write next(QuorateClient client, String key, String state, Random random) {
        return deletes(state, random)
                ? new Write(ABSENT, () -> in(client).delete(key, STRICT))
                : withValue(random, value -> in(client).put(key, value, STRICT));
    }

    /** Only a key with siblings has several states. */
    CompletableFuture<List<String>> read(QuorateClient client, String key) {
        return in(client)
                .getAsync(key)
                .thenApply(found -> found.isPresent()
                        ? found.siblings().stream().map(Sibling::value).toList()
                        : List.of(ABSENT));
    }

    Bucket<String> in(QuorateClient client) {
        return client.bucket(bucket, Codec.utf8());
    }

    private static boolean deletes(String state, Random random) {
        return !state.equals(ABSENT) && random.nextInt(5) < 2;
    }

    private static Write withValue(Random random, Consumer<String> put) {
        byte[] bytes = new byte[VALUE_BYTES.get(random.nextInt(VALUE_BYTES.size())) / 2];
        random.nextBytes(bytes);
        String value = HexFormat.of().formatHex(bytes);
        return new Write(value, () -> put.accept(value));
    }
}
