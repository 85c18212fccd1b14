package dev.quorate.cli.cluster;

import com.google.gson.JsonPrimitive;
import com.google.protobuf.ByteString;
import dev.quorate.cli.terminal.Secrets;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The settings that clusters share so that they can be linked: keys hash alike, contexts are valid in all, and each has room for the records of the others.
 *
 * @param replication the limits of records, as written below {@code replication}
 * @param storage the settings below {@code storage} of the commit log, which limits the size of a record
 */
public record Family(
        String hashSeed,
        String clusterKey,
        List<BucketSettings> buckets,
        Map<String, String> replication,
        Map<String, String> storage) {
    private static final int SEED_BYTES = 16;
    private static final int KEY_BYTES = 32;
    private static final int DEFAULT_N = 3;

    /**
     * An entry of {@code buckets}.
     *
     * @param quorums those of n, r and w that are set
     * @param dictionary empty without compression
     */
    public record BucketSettings(
            String name, int id, Map<String, Integer> quorums, Map<String, String> others, ByteString dictionary) {
        /** Whether a cluster with this many replicas of a key can keep its n, r and w. */
        boolean fits(int replicas) {
            int n = Math.min(replicas, quorums.getOrDefault("n", DEFAULT_N));
            return quorums.values().stream().allMatch(number -> number <= n);
        }

        private String dictionaryFile() {
            return "bucket-" + id + ".dict";
        }

        private String yaml(int replicas) {
            StringBuilder yaml = new StringBuilder("  - {name: " + quoted(name) + ", id: " + id);
            (fits(replicas) ? quorums : Map.of("n", replicas))
                    .forEach((key, number) -> yaml.append(", " + key + ": " + number));
            others.forEach((key, value) -> yaml.append(", " + key + ": " + quoted(value)));
            return yaml + (dictionary.isEmpty() ? "" : ", compression: {dictionary: " + dictionaryFile() + "}") + "}\n";
        }
    }

    /** For a first cluster, with these buckets besides {@code default}. */
    public static Family random(List<String> bucketNames) {
        List<BucketSettings> buckets = new ArrayList<>();
        for (String name : new LinkedHashSet<>(bucketNames)) {
            // The bucket 'default' has the id 1.
            if (!name.equals("default")) {
                buckets.add(new BucketSettings(name, buckets.size() + 2, Map.of(), Map.of(), ByteString.EMPTY));
            }
        }
        SecureRandom random = new SecureRandom();
        return new Family(
                Secrets.randomHex(random, SEED_BYTES),
                Secrets.randomHex(random, KEY_BYTES),
                buckets,
                Map.of(),
                Map.of());
    }

    /** The replicas of the bucket {@code default}, in a cluster that has enough. */
    int replicasOfDefault() {
        return buckets.stream()
                .filter(bucket -> bucket.name().equals("default"))
                .map(bucket -> bucket.quorums().getOrDefault("n", DEFAULT_N))
                .findFirst()
                .orElse(DEFAULT_N);
    }

    /** By name, the files that belong beside the configuration of a founding node. */
    public Map<String, ByteString> dictionaries() {
        return buckets.stream()
                .filter(bucket -> !bucket.dictionary().isEmpty())
                .collect(Collectors.toMap(BucketSettings::dictionaryFile, BucketSettings::dictionary));
    }

    /** The section {@code storage}, for every node. */
    public String storageYaml() {
        return "storage:\n  dir: data\n" + lines(storage);
    }

    /** The sections {@code replication} and {@code buckets}, for founding nodes of a cluster with this many replicas of a key. */
    public String recordsYaml(int replicas) {
        return (replication.isEmpty() ? "" : "replication:\n" + lines(replication))
                + (buckets.isEmpty() ? "" : "buckets:\n")
                + buckets.stream().map(bucket -> bucket.yaml(replicas)).collect(Collectors.joining());
    }

    private static String lines(Map<String, String> settings) {
        return settings.entrySet().stream()
                .map(setting -> "  " + setting.getKey() + ": " + quoted(setting.getValue()) + "\n")
                .collect(Collectors.joining());
    }

    /** A string of JSON is one of YAML too. */
    private static String quoted(String text) {
        return new JsonPrimitive(text).toString();
    }
}
