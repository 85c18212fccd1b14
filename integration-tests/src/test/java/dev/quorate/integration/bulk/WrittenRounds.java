package dev.quorate.integration.bulk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.load.Starvation;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.Lease;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.ScanEntry;
import dev.quorate.server.zstd.ZstdDictionary;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/** Rounds of writes and deletes to buckets of every type, and the check that a restored cluster has them. */
final class WrittenRounds {
    static final String SETTINGS = "replication: {maxRecord: 64KiB, maxSiblings: 4}\n";

    private static final int ROUNDS_BEFORE = 30;

    /** Far above the size at which values go into files of their own. */
    private static final int LARGE_CHARS = 60_000;

    /** Whose keys are written with a put. */
    private static final List<String> PLAIN = List.of("default", "prices", "names", "messages", "packed");

    private final AtomicInteger rounds = new AtomicInteger();

    /** Increments that a starved node has left without an answer. */
    private final AtomicInteger doubtfulViews = new AtomicInteger();

    private static String value(int round) {
        return "{\"cart\":" + round + ",\"items\":[\"book-" + 31 * round + "\",\"pen\"],\"currency\":\"EUR\"}";
    }

    private static String large(int round) {
        byte[] bytes = new byte[LARGE_CHARS / 2];
        new Random(round).nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    private static String key(int round) {
        return "chat/" + (1_000_000 + round);
    }

    static void createBuckets(Cluster cluster, Path dictionary) throws IOException {
        List<byte[]> samples = IntStream.range(0, 1000)
                .mapToObj(round -> value(round).getBytes(StandardCharsets.UTF_8))
                .toList();
        Files.write(dictionary, ZstdDictionary.train(samples, 2048).unsafeArray());
        cluster.createBucket("prices", "--type", "latest", "--changes", "1d");
        cluster.createBucket("names", "--type", "linearizable");
        cluster.createBucket("messages", "--type", "latest", "--separator", "/");
        cluster.createBucket("packed", "--dictionary", dictionary.toString());
        cluster.createBucket("views", "--type", "counter");
        cluster.createBucket("carts", "--type", "set");
    }

    /** Returns the rounds that were acknowledged before the command began. */
    int during(QuorateClient client, Runnable command) throws Exception {
        AtomicBoolean running = new AtomicBoolean(true);
        CompletableFuture<Void> load = CompletableFuture.runAsync(
                () -> {
                    while (running.get()) {
                        write(client, rounds.get());
                        rounds.incrementAndGet();
                    }
                },
                task -> new Thread(task).start());
        try {
            await().until(() -> load.isDone() || rounds.get() >= ROUNDS_BEFORE);
            int promised = rounds.get();
            command.run();
            return promised;
        } finally {
            running.set(false);
            load.get();
        }
    }

    private void write(QuorateClient client, int round) {
        for (String name : PLAIN) {
            Bucket<String> bucket = client.bucket(name, Codec.utf8());
            Starvation.outlast(() -> bucket.put(key(round), value(round)));
            if (round % 3 == 0) {
                Starvation.outlast(() -> bucket.delete(key(round)));
            }
        }
        if (round % 10 == 0) {
            Starvation.outlast(() -> client.bucket("prices", Codec.utf8()).put("large" + round, large(round)));
        }
        if (Starvation.answerOf(client.bucket("views").incrementAsync("home", 1))
                .isEmpty()) {
            doubtfulViews.incrementAndGet();
        }
        Starvation.outlast(() -> {
            client.bucket("carts").add(key(round), "book", "pen");
            return true;
        });
        Starvation.outlast(() -> {
            client.bucket("carts").remove(key(round), "pen");
            return true;
        });
    }

    void hasAllRounds(QuorateClient client, int promised) {
        for (int round = 0; round < promised; round++) {
            for (String name : PLAIN) {
                assertThat(read(client, name, key(round)))
                        .as("%s in %s", key(round), name)
                        .isEqualTo(round % 3 == 0 ? "" : value(round));
            }
            if (round % 10 == 0) {
                assertThat(read(client, "prices", "large" + round)).isEqualTo(large(round));
            }
            assertThat(client.bucket("carts").members(key(round))).containsExactly("book");
        }
        assertThat(Integer.parseInt(read(client, "views", "home")))
                .isBetween(promised - doubtfulViews.get(), rounds.get());
        assertThat(client.bucket("messages").query("chat/").stream().map(ScanEntry::key))
                .startsWith(IntStream.range(0, promised)
                        .filter(round -> round % 3 != 0)
                        .mapToObj(WrittenRounds::key)
                        .toArray(String[]::new));
    }

    /** Empty for an absent key. */
    static String read(QuorateClient client, String bucket, String key) {
        return Starvation.outlast(
                () -> client.bucket(bucket, Codec.utf8()).get(key).orElse(""));
    }

    static long fence(QuorateClient client) {
        try (Lease lease = client.bucket("names").lease("job", Duration.ofMinutes(10))) {
            return lease.fence();
        }
    }
}
