package dev.quorate.integration.api;

import static dev.quorate.integration.cluster.Polls.sparingly;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.load.Budget;
import dev.quorate.integration.load.Repetitions;
import dev.quorate.integration.load.Starvation;
import dev.quorate.integration.load.Trial;
import dev.quorate.integration.process.Programs.Ended;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.QuorateException;
import dev.quorate.sdk.Versioned;
import dev.quorate.sdk.WriteOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The bucket types on the cluster that users run: with rival clients, rights, backups and copies. {@code -Dlifecycle.full=true} runs more races. */
@ExtendWith(NodeLogs.class)
final class BucketTypesIT {
    private static final List<String> TYPES = List.of("latest", "linearizable", "counter", "set");
    private static final int RACES = Boolean.getBoolean("lifecycle.full") ? 1000 : 100;
    private static final WriteOptions FOR_A_DAY = WriteOptions.DEFAULT.withExpireAfter(Duration.ofDays(1));

    @TempDir
    private static Path folder;

    private static Cluster cluster;
    private static final List<QuorateClient> clients = new ArrayList<>();

    @BeforeAll
    static void start() throws IOException {
        cluster = Cluster.start(folder, ClusterPlan.of(3, Trial.SEED).inThisJvm());
        TYPES.forEach(type -> create(type, type));
        create("contested", "linearizable");
        // A bucket that is created after a restore or a copy begins above their versions.
        create("made-by-hand", "linearizable");
        while (clients.size() < 8) {
            clients.add(cluster.client());
        }
    }

    @AfterAll
    static void stop() {
        clients.forEach(QuorateClient::close);
        cluster.close();
    }

    @Test
    void eachRaceForANameHasOneWinnerAndSevenRefusals() {
        Budget budget = new Budget("races for a name");
        int decided = 0;
        for (int race = 0; decided < RACES; race++) {
            String key = "name-" + race;
            List<CompletableFuture<String>> calls = clients.stream()
                    .map(client -> client.bucket("contested", Codec.utf8())
                            .putIfAbsentAsync(key, "mine")
                            .handle((won, failure) -> outcomeOf(failure)))
                    .toList();
            List<String> outcomes = calls.stream().map(CompletableFuture::join).toList();

            assertThat(outcomes).as(key).isSubsetOf("won", "PRECONDITION_FAILED", "starved");
            // The winner may be among those whose outcome a starved node has left unknown.
            boolean open = outcomes.contains("starved");
            assertThat(Collections.frequency(outcomes, "won"))
                    .as("%s: %s", key, outcomes)
                    .isBetween(open ? 0 : 1, 1);
            if (open) {
                budget.chargeAndBackOff("the racers", outcomes);
                budget.check();
            } else {
                decided++;
            }
        }
        budget.judge();
    }

    private static String outcomeOf(@Nullable Throwable failure) {
        if (failure == null) {
            return "won";
        }
        return Starvation.explains(failure) ? "starved" : reasonOf(failure);
    }

    /** A number may be missing only for an increment whose outcome a starved node has left unknown. */
    @Test
    void concurrentIncrementsGetEachNumberOnce() {
        List<Long> numbers = new ArrayList<>();
        Budget budget = new Budget("concurrent increments");
        long begun = 0;
        while (numbers.size() < 30 * 64) {
            List<CompletableFuture<Long>> calls = IntStream.range(0, 64)
                    .mapToObj(user -> clients.get(user % clients.size())
                            .bucket("contested")
                            .incrementAsync("id", 1))
                    .toList();
            begun += calls.size();
            for (int user = 0; user < calls.size(); user++) {
                String name = "user " + user;
                Starvation.answerOf(calls.get(user))
                        .ifPresentOrElse(numbers::add, () -> budget.charge(name, "an increment"));
            }
            budget.check();
        }
        budget.judge();

        assertThat(new HashSet<>(numbers)).as("distinct numbers").hasSameSizeAs(numbers);
        assertThat(Collections.min(numbers)).isPositive();
        assertThat(Collections.max(numbers)).isLessThanOrEqualTo(begun);
    }

    @Test
    void aKeyGoesOnWhenItsFirstOwnerIsKilled() throws Exception {
        Bucket<String> contested = bucket("contested");
        String owner = contested.owners("orphan").get(0);
        ClusterNode first = cluster.nodes().stream()
                .filter(node -> owner.endsWith(node.clientAddress()))
                .findFirst()
                .orElseThrow();

        cluster.restartAsProcess(first);
        AtomicLong begun = new AtomicLong();
        long counted = count(contested, "orphan", begun);
        assertThat(counted).isBetween(1L, begun.get());
        first.kill();
        long killedNanos = System.nanoTime();
        try {
            assertThat(Long.parseLong(contested.get("orphan").value())).isBetween(counted, begun.get());
            assertThat(count(contested, "orphan", begun)).isBetween(counted + 1, begun.get());
            System.out.printf(
                    "BucketTypesIT: a key was written %d ms after its first owner's end%n",
                    (System.nanoTime() - killedNanos) / 1_000_000);
        } finally {
            first.moveIntoThisJvm();
            first.start();
            cluster.awaitReady();
        }
    }

    /** Increments until one is answered. The number may also count those whose outcome a starved node has left unknown. */
    private static long count(Bucket<String> bucket, String key, AtomicLong begun) {
        Optional<Long> answer = Repetitions.until(
                "an increment",
                () -> {
                    begun.incrementAndGet();
                    return Starvation.answerOf(bucket.incrementAsync(key, 1));
                },
                Optional::isPresent);
        return answer.orElseThrow();
    }

    @Test
    void aReaderCanNeitherCountNorChangeASet() {
        String token =
                cluster.kvctl("user", "add", "reader", "--read", "*").out().strip();
        sparingly("all nodes know the reader")
                .until(() ->
                        cluster.nodes().stream().allMatch(node -> node.users().contains("reader")));

        try (QuorateClient reader = cluster.patientBuilder().token(token).build()) {
            assertThatThrownBy(() -> reader.bucket("counter").increment("guarded"))
                    .extracting(BucketTypesIT::reasonOf)
                    .isEqualTo("RIGHT_MISSING");
            assertThatThrownBy(() -> reader.bucket("set").add("guarded", "item"))
                    .extracting(BucketTypesIT::reasonOf)
                    .isEqualTo("RIGHT_MISSING");
            assertThat(reader.bucket("counter").get("guarded").isPresent()).isFalse();
            assertThat(reader.bucket("set").members("guarded")).isEmpty();
        }
    }

    @Test
    void aRestoreKeepsTypesValuesAndExpiriesAndRaisesVersions() {
        bucket("latest").put("saved", "new", FOR_A_DAY);
        Starvation.outlast(() -> bucket("linearizable").put("saved", "holder", FOR_A_DAY));
        bucket("counter").increment("saved", -41, FOR_A_DAY);
        bucket("set").add("saved", "book", "pen");
        bucket("set").updateSet("saved", List.of("offer"), List.of("pen"), FOR_A_DAY);
        String backup = folder.resolve("backup").toString();
        cluster.administer("backup", "create", backup);
        long laterVersion = Starvation.outlast(() -> bucket("linearizable").put("after the backup", "holder"))
                .version();

        for (String type : TYPES) {
            cluster.administer("backup", "restore", backup, "--bucket", type, "--as", "restored-" + type);
            cluster.administer("backup", "restore", backup, "--bucket", type, "--as", "restored-" + type, "--resume");

            assertThat(contents("restored-" + type, "saved")).isNotEmpty().isEqualTo(contents(type, "saved"));
            assertThat(cluster.kvctl("bucket", "ls").out()).containsPattern("restored-" + type + " .* " + type);
        }
        assertThat(bucket("restored-linearizable").get("saved").version()).isGreaterThan(laterVersion);
        assertThat(Path.of(backup, "backup.json")).content().contains("quorate.backup.v5");

        assertRefused(
                cluster.kvctl("backup", "restore", backup, "--bucket", "linearizable", "--as", "made-by-hand"),
                "fencing numbers could go back");
        assertRefused(
                cluster.kvctl("backup", "restore", backup, "--bucket", "set", "--as", "made-by-hand"),
                "has the type linearizable, and set in the backup");
        assertThat(bucket("made-by-hand").scan()).isEmpty();
    }

    @Test
    void aCopyOfALinearizableBucketGetsANewBucketWithHigherVersions() {
        long version = Starvation.outlast(() -> bucket("linearizable").put("copied", "holder"))
                .version();

        cluster.administer("bucket", "copy", "linearizable", "successor");
        cluster.administer("bucket", "copy", "linearizable", "successor");

        Versioned<String> copy = bucket("successor").get("copied");
        assertThat(copy.value()).isEqualTo("holder");
        assertThat(copy.version()).isGreaterThan(version);
        assertRefused(cluster.kvctl("bucket", "copy", "successor", "linearizable"), "fencing numbers could go back");
    }

    @Test
    void aCopyWithOverwriteReplacesCountersAndSets() {
        create("other-counter", "counter");
        create("other-set", "set");
        bucket("counter").increment("copied", 5);
        bucket("other-counter").increment("copied", 100);
        bucket("set").add("copied", "book", "pen");
        bucket("other-set").add("copied", "book", "lamp");

        cluster.administer("bucket", "copy", "counter", "other-counter", "--overwrite");
        cluster.administer("bucket", "copy", "set", "other-set", "--overwrite");

        assertThat(bucket("other-counter").get("copied").value()).isEqualTo("5");
        assertThat(bucket("other-set").members("copied")).containsExactlyInAnyOrder("book", "pen");
    }

    @Test
    void aCopyIntoATypeWithOneValueNamesTheKeysWithSiblings() {
        Bucket<String> siblings = bucket("default");
        Versioned<String> absent = siblings.get("conflict");
        siblings.put("conflict", absent.with("left"));
        siblings.put("conflict", absent.with("right"));
        siblings.put("plain", "one");
        create("migrated", "latest");

        Ended copied = cluster.kvctl("bucket", "copy", "default", "migrated");

        assertThat(copied.exitCode()).as("%s", copied).isEqualTo(9);
        assertThat(copied.err()).contains("conflict", "it has 2 values", "kvctl key resolve");
        assertThat(bucket("migrated").get("plain").value()).isEqualTo("one");
        assertThat(bucket("migrated").get("conflict").isPresent()).isFalse();
    }

    private static void assertRefused(Ended ended, String cause) {
        assertThat(ended.exitCode()).as("%s", ended).isEqualTo(6);
        assertThat(ended.err()).contains(cause, "nothing was written");
    }

    private static List<String> contents(String bucket, String key) {
        return bucket(bucket).get(key).siblings().stream()
                .map(one -> one.value() + " until " + one.expireTime())
                .sorted()
                .toList();
    }

    private static String reasonOf(Throwable failure) {
        return failure instanceof QuorateException known ? known.reason().name() : reasonOf(failure.getCause());
    }

    private static void create(String name, String type) {
        cluster.createBucket(name, "--type", type);
    }

    private static Bucket<String> bucket(String name) {
        return clients.get(0).bucket(name, Codec.utf8());
    }
}
