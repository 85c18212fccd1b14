package dev.quorate.integration.api;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.cluster.Polls;
import dev.quorate.integration.load.Starvation;
import dev.quorate.integration.load.Trial;
import dev.quorate.integration.process.Programs.Ended;
import dev.quorate.integration.sdk.Sdk;
import dev.quorate.sdk.ActionResult;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.Transaction;
import dev.quorate.sdk.Versioned;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** {@code kvctl txn} and the largest transaction, on three nodes. The conformance suite has the calls of the SDKs. */
@ExtendWith(NodeLogs.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class TransactionsIT {
    private static final int MAX_KEYS = 1024;

    private Path folder;
    private Cluster cluster;

    @BeforeAll
    void start(@TempDir Path temporary) throws IOException {
        folder = temporary;
        cluster = Cluster.start(
                folder.resolve("cluster"),
                ClusterPlan.of(3, Trial.SEED)
                        .inThisJvm()
                        .withSettings("replication: {maxRecord: 1MiB, maxSiblings: 2}\n")
                        .withStorage(
                                Path.of("data"),
                                "{dir: %s, memoryTable: 8MiB, logSegment: 16MiB, logQueue: 4MiB, reserve: 16MiB, reservePercent: 0}"));
        for (String bucket : List.of("users", "emails", "accounts")) {
            cluster.createBucket(bucket, "--type", "linearizable");
        }
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    private Ended kvctl(String words) {
        return cluster.kvctl(words.split(" "));
    }

    private static void assertEnds(Ended ended, int exitCode, String... said) {
        assertThat(ended.exitCode()).as("%s", ended).isEqualTo(exitCode);
        assertThat(ended.out() + ended.err()).contains(said);
    }

    @Test
    void theCommandsOfTheManualWork() throws IOException {
        String page = Files.readString(Sdk.REPOSITORY.resolve("docs/develop/transactions.md"));
        Path file = Files.writeString(folder.resolve("claim.json"), block("json", page));
        List<Ended> ended = block("sh", page)
                .lines()
                .map(line -> kvctl(line.replace("kvctl ", "").replace("claim.json", file.toString()) + " -o json"))
                .toList();

        assertEnds(
                ended.get(0),
                0,
                "{\"committed\":true,\"results\":[{\"bucket\":\"accounts\",\"key\":\"ann\",\"existed\":false,\"version\":\"",
                "\"value\":\"1\"}]}");
        assertEnds(ended.get(1), 0, "\"value\":\"100\"", "\"value\":\"1\"");
        assertEnds(ended.get(2), 0, "\"bucket\":\"emails\"");
        assertEnds(
                kvctl("txn " + file + " --bucket users -o json"),
                6,
                "{\"committed\":false,\"action\":1,\"condition\":\"if_absent\",\"failed\":[{\"index\":1,\"bucket\":\"emails\"");
        assertEnds(kvctl("get count --bucket users"), 0, "1\n");
    }

    private static String block(String language, String page) {
        MatchResult first = Pattern.compile("(?s)```" + language + "\n(.*?)```")
                .matcher(page)
                .results()
                .findFirst()
                .orElseThrow();
        return first.group(1);
    }

    @Test
    void optionsMakeOneActionForEachKeyInTheOrderOfFirstMention() {
        assertEnds(kvctl("txn -b users --incr b=2 --put a=x=y --if-absent b --del c --request-id once"), 0, "ACTION");
        assertEnds(kvctl("txn -b users --incr b=2 --put a=x=y --if-absent b --del c --request-id once"), 0, "ACTION");
        assertThat(kvctl("mget a b -b users --atomic").out()).containsPattern("a +x=y .*\nb +2 ");

        assertEnds(kvctl("txn -b users --put c=v --if-version b=1 --if-present c -o json"), 6, "\"committed\":false");
        assertEnds(
                kvctl("txn -b users --put c=v --if-version b=1 -o json"),
                6,
                "\"action\":1,\"condition\":\"if_version\"");
        assertEnds(
                kvctl("txn -b users --incr b=3 --request-id once -o json"),
                2,
                "other actions",
                "{\"firstOutcome\":\"committed\"}");
        assertEnds(kvctl("get c -b users"), 4, "c");
    }

    @Test
    void aRefusalListsEveryFailedAction() {
        assertEnds(kvctl("txn -b accounts --put eve=20 --put state=a=b"), 0, "ACTION");
        String refused =
                "txn -b accounts --put log=v --incr eve=-30 --at-least eve=0 --if-value state=a --incr seats=3 --at-most seats=2";

        assertEnds(
                kvctl(refused),
                6,
                "action 1, key eve in bucket accounts: at_least does not hold",
                "action 2, key state in bucket accounts: if_value does not hold",
                "action 3, key seats in bucket accounts: at_most does not hold");
        assertEnds(kvctl(refused + " -o json"), 6, """
                {"committed":false,"action":1,"condition":"at_least","number":"20","failed":[\
                {"index":1,"bucket":"accounts","key":"eve","condition":"at_least"},\
                {"index":2,"bucket":"accounts","key":"state","condition":"if_value"},\
                {"index":3,"bucket":"accounts","key":"seats","condition":"at_most"}]}
                """);
        assertEnds(kvctl("txn -b accounts --put log=v --incr state=1"), 2, "action 1, key state in bucket accounts");
        assertEnds(kvctl("get log -b accounts"), 4, "log");
        assertEnds(
                kvctl("txn -b accounts --at-least eve=0 --incr eve=-20 --if-value state=a=b -o json"),
                0,
                "\"value\":\"0\"");
    }

    @Test
    void aPutKeepsAnExpiryByOptionAndByFile() throws IOException {
        assertEnds(kvctl("put session one -b users --ttl 1h"), 0, "");
        try (QuorateClient client = cluster.client()) {
            Bucket<String> users = client.bucket("users", Codec.utf8());
            Instant end =
                    Starvation.outlast(() -> users.get("session")).expiresAt().orElseThrow();
            Path file = Files.writeString(folder.resolve("session.json"), """
                    {"actions": [{"op": "put", "key": "session", "value": "three", "ifValue": "two", "keepTtl": true, "ttl": "9h"}]}
                    """);

            assertEnds(kvctl("txn -b users --put session=two --keep-ttl session"), 0, "ACTION");
            assertEnds(kvctl("txn -b users " + file), 0, "ACTION");

            Versioned<String> session = Starvation.outlast(() -> users.get("session"));
            assertThat(session.value()).isEqualTo("three");
            assertThat(session.expiresAt()).contains(end);
        }
    }

    @Test
    void aFileWithoutActionsCommits() throws IOException {
        Path file = Files.writeString(folder.resolve("empty.json"), "{\"actions\": []}");

        assertEnds(kvctl("txn " + file + " -o json"), 0, "{\"committed\":true,\"results\":[]}");
    }

    @Test
    void aThousandEventsAndTheirHeadCommitAndAreReadAtOnce() throws IOException {
        List<String> events = IntStream.rangeClosed(1, 1000)
                .mapToObj(number -> "journal/" + number)
                .toList();
        Path file = Files.writeString(
                folder.resolve("events.json"),
                events.stream()
                        .map(
                                "{\"op\": \"put\", \"key\": \"%s\", \"value\": \"event\", \"ifAbsent\": true}, "
                                        ::formatted)
                        .collect(Collectors.joining(
                                "",
                                "{\"actions\": [",
                                "{\"op\": \"increment\", \"key\": \"head\", \"by\": 1000, \"atMost\": 1000}]}")));

        assertEnds(kvctl("txn -b accounts -o json " + file), 0, "\"value\":\"1000\"}]}");
        Ended again = kvctl("txn -b accounts " + file);
        Ended read = kvctl("mget -b accounts --atomic head " + String.join(" ", events));

        assertEnds(again, 6, "action 1000, key head in bucket accounts: at_most does not hold");
        assertThat(again.err().lines().filter(line -> line.endsWith("if_absent does not hold")))
                .hasSize(1000);
        assertEnds(read, 0, "head");
        assertThat(read.out()).containsPattern("head +1000 ");
        assertThat(read.out().lines().filter(line -> line.matches("journal/\\d+ +event .*")))
                .hasSize(1000);
    }

    @Test
    void badInputWritesNothingAndNamesItsAction() {
        String tooMany = IntStream.rangeClosed(0, MAX_KEYS)
                .mapToObj(key -> " --put bad" + key + "=v")
                .collect(Collectors.joining());
        assertEnds(kvctl("txn -b emails" + tooMany), 2, "Action 1024", "not 1025");
        assertEnds(kvctl("txn -b emails --put bad0=v --put bad1=v --del bad1"), 2, "action 1", "second change");
        assertEnds(kvctl("txn -b emails --put bad0"), 2, "KEY=VALUE");
        assertEnds(kvctl("txn -b emails --incr bad0=1.5"), 2, "whole number");
        assertEnds(kvctl("txn -b emails --put bad0=1 --at-least bad0=0"), 2, "action 0", "need an --incr");
        assertEnds(kvctl("txn -b emails --incr bad0=1 --at-most bad0=5 --at-most bad0=9"), 2, "second upper bound");
        assertEnds(kvctl("txn -b emails --put bad0=v --keep-ttl bad1"), 2, "action 1", "needs a --put");
        assertEnds(kvctl("txn -b emails"), 2, "no action");
        assertEnds(kvctl("txn -b emails missing.json"), 2, "no such file");
        assertEnds(kvctl("txn --put bad0=v"), 6, "Action 0", "linearizable");
        assertEnds(kvctl("txn -b nowhere --put bad0=v"), 4, "Action 0");
        assertEnds(kvctl("mget bad0 bad0 -b emails --atomic"), 2, "Action 1");
        assertThat(kvctl("scan -b emails --prefix bad").out()).isEmpty();
    }

    /** A key on which a client commits all the time is locked for about half of it. */
    @Test
    void operatorsSeeALockAndTheRateOfTransactions() {
        AtomicBoolean seen = new AtomicBoolean();
        try (QuorateClient client = cluster.client()) {
            Transaction deletion = client.transaction().delete(client.bucket("users"), "busy");
            CompletableFuture<Void> commits = CompletableFuture.runAsync(
                    () -> {
                        while (!seen.get()) {
                            Starvation.outlast(deletion::commit);
                        }
                    },
                    task -> new Thread(task, "commits").start());
            try {
                awaitSaid(
                        "key inspect busy -b users",
                        "n\\d has the key locked for a delete by a transaction that began at 20.*: n\\d, n\\d, n\\d");
                awaitSaid(
                        "key inspect busy -b users -o json",
                        "\"intent\":\\{\"change\":\"delete\",\"started\":\"20[^\"]+\",\"record\":\"[0-9a-f]+\",\"recordOwners\":\\[\"n");
                awaitSaid("top -o json", "\"transactionsPerSecond\":[1-9]");
            } finally {
                seen.set(true);
                commits.join();
            }
        }
    }

    private void awaitSaid(String words, String pattern) {
        Polls.sparingly(words)
                .untilAsserted(() -> assertThat(kvctl(words).said()).containsPattern(pattern));
    }

    /** Not with all 1,024 keys: on a busy machine their run outlasts the longest lock timeout, after which a reader may abort it. */
    @Test
    void fourMebibytesCommitWhileAClientPollsOneOfTheirKeys() {
        try (QuorateClient client = cluster.client()) {
            Bucket<byte[]> accounts = client.bucket("accounts");
            byte[] value = shareOfTheLargestRequest(128);
            Transaction large = putting(client, "polled", 128, value);

            CompletableFuture<List<ActionResult>> commit = CompletableFuture.supplyAsync(
                    () -> Starvation.outlast(large::commit), task -> new Thread(task, "commit").start());
            while (!commit.isDone()) {
                Starvation.outlast(() -> accounts.get("polled0"));
            }

            assertThat(commit.join()).hasSize(128);
            assertThat(accounts.get("polled127").value()).isEqualTo(value);
        }
    }

    @Test
    void theLargestTransactionCommitsAndIsTooLargeForOneRead() {
        try (QuorateClient client = cluster.client()) {
            byte[] value = shareOfTheLargestRequest(MAX_KEYS);
            Transaction largest = putting(client, "large", MAX_KEYS, value);

            assertThat(Starvation.outlast(largest::commit)).hasSize(MAX_KEYS);

            assertThat(Starvation.outlast(() -> client.bucket("accounts").get("large" + (MAX_KEYS - 1)))
                            .value())
                    .isEqualTo(value);
            assertEnds(
                    cluster.kvctl(Stream.concat(
                                    Stream.of("mget", "-b", "accounts", "--atomic"),
                                    IntStream.range(0, MAX_KEYS).mapToObj(key -> "large" + key))
                            .toArray(String[]::new)),
                    2,
                    "read fewer keys at once");
        }
    }

    private static byte[] shareOfTheLargestRequest(int keys) {
        byte[] value = new byte[(4 << 20) / keys - 32];
        new Random(Trial.SEED).nextBytes(value);
        return value;
    }

    /** It has a request id, so that it may be repeated. */
    private static Transaction putting(QuorateClient client, String prefix, int keys, byte[] value) {
        Transaction transaction = client.transaction().requestId(prefix);
        IntStream.range(0, keys).forEach(key -> transaction.put(client.bucket("accounts"), prefix + key, value));
        return transaction;
    }
}
