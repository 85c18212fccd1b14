package dev.quorate.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.quorate.integration.Programs.Ended;
import dev.quorate.proto.admin.v1.InspectKeyRequest;
import dev.quorate.proto.admin.v1.InspectKeyResponse;
import dev.quorate.proto.admin.v1.InspectServiceGrpc;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.QuorateException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Fills buckets for the tests of imports, copies and restores, and reads them back without kvctl. */
final class BulkData {
    static final List<String> TYPES = List.of("siblings", "latest", "linearizable", "counter", "set");

    private static final Duration PATIENCE = Duration.ofMinutes(3);

    /**
     * One value, or one item of a set. It is a number, so that it fits every type.
     *
     * @param endSeconds since the epoch; 0 if it does not expire
     */
    record Value(int number, long endSeconds) {}

    private final Cluster cluster;
    private final QuorateClient client;
    private final Path folder;
    private final long tomorrowSeconds = Instant.now().getEpochSecond() + 86_400;

    BulkData(Cluster cluster, QuorateClient client, Path folder) throws IOException {
        this.cluster = cluster;
        this.client = client;
        this.folder = Files.createDirectories(folder);
    }

    static boolean holdsSeveral(String type) {
        return type.equals("siblings") || type.equals("set");
    }

    /** A value that expires so long after this time tomorrow. */
    Value dated(int number, int seconds) {
        return new Value(number, tomorrowSeconds + seconds);
    }

    /** Gives these keys exactly these values, and checks that. A key without values is deleted. */
    void fill(String bucket, Map<String, List<Value>> keys) throws IOException {
        write("fill.jsonl", keys);
        succeeds("import @fill.jsonl --bucket " + bucket);
        Map<String, List<Value>> stored = content(bucket);
        keys.forEach((key, values) -> assertThat(stored.getOrDefault(key, List.of()))
                .as("%s in %s", key, bucket)
                .isEqualTo(values));
    }

    /** Writes the rows of an import. */
    void write(String file, Map<String, List<Value>> keys) throws IOException {
        List<String> rows = new ArrayList<>();
        keys.forEach((key, values) -> rows.add((values.isEmpty() ? List.of(new Value(0, 1_600_000_000)) : values)
                .stream()
                        .map(value -> "{\"value\":\"" + value.number() + "\""
                                + (value.endSeconds() == 0 ? "" : ",\"expires\":" + value.endSeconds()) + "}")
                        .collect(Collectors.joining(",", "{\"key\":\"" + key + "\",\"siblings\":[", "]}"))));
        Files.write(folder.resolve(file), rows);
    }

    /** The values of each key in ascending order. One that is stored twice appears twice. */
    Map<String, List<Value>> content(String bucket) {
        return await().atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .ignoreExceptionsInstanceOf(QuorateException.class)
                .until(() -> scan(bucket), content -> true);
    }

    private Map<String, List<Value>> scan(String bucket) {
        Map<String, List<Value>> content = new TreeMap<>();
        client.bucket(bucket, Codec.utf8()).scan().stream()
                .forEach(entry -> content.put(
                        entry.key(),
                        entry.versioned().siblings().stream()
                                .map(value -> new Value(
                                        Integer.parseInt(value.value()),
                                        value.expireTime() == null
                                                ? 0
                                                : value.expireTime().getEpochSecond()))
                                .sorted(Comparator.comparingInt(Value::number))
                                .toList()));
        return content;
    }

    /** How many owners have these values of the key in their own records. Unlike a read, asking repairs nothing. */
    long holders(ClusterNode asked, String bucket, String key, List<Value> values) {
        InspectKeyRequest request = InspectKeyRequest.newBuilder()
                .setBucket(bucket)
                .setKey(ByteString.copyFromUtf8(key))
                .build();
        InspectKeyResponse seen = asked.askAdmin(channel -> InspectServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(30, TimeUnit.SECONDS)
                .inspectKey(request));
        return seen.getReplicasList().stream()
                .filter(replica -> replica.getOwner()
                        && replica.getSiblingsList().stream()
                                .filter(value -> value.hasValue())
                                .map(value -> new Value(
                                        Integer.parseInt(value.getValue().toStringUtf8()),
                                        value.getExpireTime().getSeconds()))
                                .collect(Collectors.toSet())
                                .equals(Set.copyOf(values)))
                .count();
    }

    /** A word that begins with {@code @} names a file or folder of the test. */
    Ended kvctl(String command) {
        return cluster.kvctl(Stream.of(command.split(" ", -1))
                .map(word ->
                        word.startsWith("@") ? folder.resolve(word.substring(1)).toString() : word)
                .toArray(String[]::new));
    }

    void succeeds(String command) {
        Ended ended = kvctl(command);
        assertThat(ended.exitCode()).as("%s", ended).isZero();
    }
}
