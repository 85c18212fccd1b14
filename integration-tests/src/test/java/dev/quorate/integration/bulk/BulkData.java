package dev.quorate.integration.bulk;

import static dev.quorate.integration.cluster.Polls.sparingly;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.process.Programs.Ended;
import dev.quorate.integration.process.StalledPeers;
import dev.quorate.proto.admin.v1.InspectKeyRequest;
import dev.quorate.proto.admin.v1.InspectKeyResponse;
import dev.quorate.proto.admin.v1.InspectServiceGrpc;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.QuorateException;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
import org.awaitility.core.ConditionFactory;

/** Fills buckets for the tests of imports, copies and restores, and reads them back without kvctl. */
final class BulkData {
    static final List<String> TYPES = List.of("siblings", "latest", "linearizable", "counter", "set");

    private static final Value EXPIRED = new Value(0, 1_600_000_000_000L);

    /**
     * One value, or one item of a set. It is a number, so that it fits every type.
     *
     * @param endMillis since the epoch; 0 if it does not expire
     */
    record Value(int number, long endMillis) {}

    private final Cluster cluster;
    private final QuorateClient client;
    private final Path folder;
    private final long tomorrowMillis = 1000 * (Instant.now().getEpochSecond() + 86_400);

    BulkData(Cluster cluster, QuorateClient client, Path folder) throws IOException {
        this.cluster = cluster;
        this.client = client;
        this.folder = Files.createDirectories(folder);
    }

    /** Waits may be nested, and commands on other threads may be interrupted meanwhile. */
    static ConditionFactory patiently() {
        return sparingly("the progress of a bulk command").pollInSameThread().dontCatchUncaughtExceptions();
    }

    static boolean holdsSeveral(String type) {
        return type.equals("siblings") || type.equals("set");
    }

    /** A value that expires after this time tomorrow, by so many of the smallest steps that the type keeps. */
    Value dated(String type, int number, long steps) {
        return new Value(number, tomorrowMillis + steps * (type.equals("linearizable") ? 1 : 1000));
    }

    /** The option that names one bucket of each type. */
    static String allTypes(String prefix) {
        return " --bucket " + prefix + String.join("," + prefix, TYPES);
    }

    /** A linearizable target needs versions above those of its source, which a copy of the empty source gives it. */
    void createTarget(String type, String sourcePrefix, String targetPrefix) {
        succeeds(
                type.equals("linearizable")
                        ? "bucket copy " + sourcePrefix + type + " " + targetPrefix + type
                        : "bucket create " + targetPrefix + type + " --type " + type);
    }

    /**
     * Gives keys exactly these values, and checks that. A key without values is deleted.
     *
     * @param byType the keys of each bucket, whose name is the prefix and its type
     */
    void fill(String prefix, Map<String, Map<String, List<Value>>> byType) throws IOException {
        List<String> rows = new ArrayList<>();
        byType.forEach((type, keys) -> keys.forEach((key, values) -> rows.add(row(prefix + type, key, values))));
        Files.write(folder.resolve("fill.jsonl"), rows);
        succeeds("import @fill.jsonl --parallel 1");
        byType.forEach((type, keys) -> {
            Map<String, List<Value>> stored = content(prefix + type);
            keys.forEach((key, values) -> assertThat(stored.getOrDefault(key, List.of()))
                    .as("%s in %s", key, prefix + type)
                    .isEqualTo(values));
        });
    }

    private static String row(String bucket, String key, List<Value> values) {
        List<Value> written = values.isEmpty() ? List.of(EXPIRED) : values;
        return written.stream()
                .map(BulkData::json)
                .collect(Collectors.joining(
                        ",", "{\"bucket\":\"" + bucket + "\",\"key\":\"" + key + "\",\"siblings\":[", "]}"));
    }

    private static String json(Value value) {
        String expires = ",\"expires\":\"" + Instant.ofEpochMilli(value.endMillis()) + "\"";
        return "{\"value\":\"" + value.number() + "\"" + (value.endMillis() == 0 ? "" : expires) + "}";
    }

    /** The values of each key in ascending order. One that is stored twice appears twice. */
    Map<String, List<Value>> content(String bucket) {
        return patiently()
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
                                                : value.expireTime().toEpochMilli()))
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
        long running = cluster.nodes().stream().filter(ClusterNode::alive).count();
        // On a busy machine, an owner may answer too late.
        InspectKeyResponse seen = patiently()
                .ignoreExceptionsInstanceOf(StatusRuntimeException.class)
                .until(
                        () -> asked.askAdmin(channel -> InspectServiceGrpc.newBlockingStub(channel)
                                .withDeadlineAfter(30, TimeUnit.SECONDS)
                                .inspectKey(request)),
                        answer -> answer.getReplicasList().stream()
                                        .filter(replica -> replica.getError().isEmpty())
                                        .count()
                                >= running);
        return seen.getReplicasList().stream()
                .filter(replica -> replica.getOwner()
                        && replica.getSiblingsList().stream()
                                .filter(value -> value.hasValue())
                                .map(value -> new Value(
                                        Integer.parseInt(value.getValue().toStringUtf8()),
                                        1000 * value.getExpireTime().getSeconds()
                                                + value.getExpireTime().getNanos() / 1_000_000))
                                .collect(Collectors.toSet())
                                .equals(Set.copyOf(values)))
                .count();
    }

    void createFolder(String name) throws IOException {
        Files.createDirectory(folder.resolve(name));
    }

    boolean hasFile(String inFolder, String prefix) {
        String[] names = folder.resolve(inFolder).toFile().list();
        return names != null && Stream.of(names).anyMatch(name -> name.startsWith(prefix));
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
        if (command.startsWith("bucket create")) {
            StalledPeers.awaitChanges(cluster);
        }
    }
}
