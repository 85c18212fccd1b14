package dev.quorate.cli.cluster;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** What a new cluster takes from the configuration of a founding node of another one. Other settings are neither read nor checked. */
public record FoundingFile(Family family, int number, int replicas, int slots) {
    static final int DEFAULT_REPLICAS = 3;
    static final int DEFAULT_SLOTS = 1024;

    private static final List<String> QUORUMS = List.of("n", "r", "w");

    /** @throws CommandFailure with the line and the cause, if the file is no such configuration */
    public static FoundingFile read(Path file, Map<String, String> environment) {
        SettingsSection root = SettingsSection.read(file, environment);
        if (root.keys().contains("join")) {
            throw root.problem(
                    "join",
                    "shows that this is the file of a node that joins, which has no hash seed, cluster key or buckets");
        }
        String seed = root.required("hashSeed");
        if (!seed.matches("\\p{XDigit}{32}")) {
            throw root.problem("hashSeed", "must be 16 bytes, as two hexadecimal digits each");
        }
        String key = root.secret("clusterKey");
        if (!key.matches("(\\p{XDigit}{2}){16,64}")) {
            throw root.problem("clusterKey", "must be 16 to 64 bytes, as two hexadecimal digits each");
        }
        List<Family.BucketSettings> buckets =
                root.list("buckets").stream().map(FoundingFile::bucket).toList();
        if (buckets.stream().map(Family.BucketSettings::id).distinct().count() < buckets.size()) {
            throw root.problem("buckets", "has an id twice");
        }
        return new FoundingFile(
                new Family(
                        seed,
                        key,
                        buckets,
                        root.section("replication").texts(List.of("maxRecord", "maxSiblings")),
                        root.section("storage").texts(List.of("logSegment", "logQueue"))),
                root.section("cluster").number("number").orElse(1),
                root.number("replicas").orElse(DEFAULT_REPLICAS),
                root.number("slots").orElse(DEFAULT_SLOTS));
    }

    private static Family.BucketSettings bucket(SettingsSection item) {
        Map<String, Integer> quorums = new LinkedHashMap<>();
        QUORUMS.forEach(key -> item.number(key).ifPresent(number -> quorums.put(key, number)));
        List<String> others = new ArrayList<>(item.keys());
        others.removeAll(QUORUMS);
        others.removeAll(List.of("name", "id", "compression"));
        return new Family.BucketSettings(
                item.required("name"),
                item.number("id").orElseThrow(() -> item.problem("id", "is missing")),
                quorums,
                item.texts(others),
                item.keys().contains("compression")
                        ? item.section("compression").dictionary("dictionary")
                        : ByteString.EMPTY);
    }
}
