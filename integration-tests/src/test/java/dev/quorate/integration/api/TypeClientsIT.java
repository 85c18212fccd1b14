package dev.quorate.integration.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.load.Repetitions;
import dev.quorate.integration.load.Starvation;
import dev.quorate.integration.load.Trial;
import dev.quorate.integration.process.Programs.Ended;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.Transport;
import dev.quorate.sdk.Versioned;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The bucket types through kvctl, and what the conformance suite leaves out of the Java SDK. An increment or a conditional write cannot be repeated after
 * an unknown outcome, so the cluster has one node, which no starved peer can leave in doubt.
 */
@ExtendWith(NodeLogs.class)
final class TypeClientsIT {

    private static Cluster cluster;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        cluster = Cluster.start(folder, ClusterPlan.of(1, Trial.SEED).inThisJvm());
        for (String type : List.of("latest", "linearizable", "counter", "set")) {
            cluster.createBucket(type, "--type", type);
        }
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void aCounterIsANumberInEveryCommand() {
        assertThat(succeeds("incr home --by -5 -b counter")).isEqualTo("-5\n");
        succeeds("incr home --by 4005 -b counter -c all");
        assertThat(succeeds("get home -b counter")).isEqualTo("4000\n");
        assertThat(succeeds("scan --prefix home -b counter")).isEqualTo("home\t4000\n");
        assertThat(succeeds("key inspect home -b counter")).contains(" 4000 ");
        succeeds("put home 7 -b counter");
        assertThat(succeeds("mget home -b counter")).contains(" 7 ");
        succeeds("del home -b counter");
        exitsWith(4, "get home -b counter");
    }

    @Test
    void theItemsOfASetAreNoConflict() {
        assertThat(succeeds("set members alice -b set")).isEmpty();
        succeeds("set add alice pen lamp book -b set");
        succeeds("set remove alice lamp -b set");
        assertThat(succeeds("get alice -b set")).isEqualTo("book\npen\n");
        assertThat(succeeds("set members alice -b set")).isEqualTo("book\npen\n");
        assertThat(succeeds("scan --prefix alice -b set").lines())
                .containsExactlyInAnyOrder("alice\tbook", "alice\tpen");
        assertThat(exitsWith(6, "get alice --raw -b set")).contains("2 items");
        assertThat(exitsWith(6, "key resolve alice --pick 1 -b set")).contains("no conflicts");
    }

    @Test
    void aLinearizablePutPrintsWhatTheNextOneNeeds() {
        String printed = succeeds("put name first --if-absent -b linearizable");
        assertThat(printed).matches("OK\nversion \\d+\ncontext \\S+\n");
        String[] words = printed.split("\\s", -1);
        assertThat(succeeds("get name --report -b linearizable")).contains("version " + words[2]);
        assertThat(succeeds("get name -o json -b linearizable")).contains("\"version\":\"" + words[2] + "\"");
        assertThat(succeeds("key inspect name -b linearizable")).contains(" first ");

        String second = succeeds("put name second -o json -b linearizable --context " + words[4]);
        exitsWith(6, "put name third -b linearizable --context " + words[4]);
        exitsWith(2, "incr name -b linearizable");
        String context =
                JsonParser.parseString(second).getAsJsonObject().get("context").getAsString();
        assertThat(succeeds("del name --if-current -b linearizable --context " + context))
                .isEqualTo("OK\n");
    }

    @Test
    void anIncrementGivesANumberItsExpiryAndTellsIt() {
        for (String type : List.of("linearizable", "counter")) {
            assertThat(succeeds("incr refund --by -1 -o json -b " + type)).doesNotContain("expires");
            exitsWith(2, "incr refund --ensure-ttl -b " + type);

            Instant before = Instant.now();
            JsonObject answer = json(succeeds("incr refund --by 3 --ttl 1h --ensure-ttl -o json -b " + type));

            assertThat(answer.get("value").getAsString()).isEqualTo("2");
            assertThat(lifeLeft(answer, answer))
                    .isBetween(
                            Duration.between(Instant.now(), before.plus(Duration.ofMinutes(59))),
                            Duration.ofSeconds(3601));
            assertThat(succeeds("get refund --report -b " + type))
                    .contains("expires " + answer.get("expires").getAsString());
        }
    }

    @Test
    void aLinearizableValueKeepsTheMillisecondsOfItsExpiry() {
        Instant end = Instant.now().truncatedTo(ChronoUnit.SECONDS).plusMillis(3_600_250);
        succeeds("put exact first -b linearizable --expires " + end);
        succeeds("put exact second --keep-ttl -b linearizable");
        succeeds("put exact first -b latest --expires " + end);

        assertThat(succeeds("scan --prefix exact -b linearizable")).isEqualTo("exact\tsecond\t" + end + "\n");
        assertThat(succeeds("get exact --report -b latest")).contains("expires " + end.plusMillis(750));
        JsonObject touched = json(succeeds("get exact --touch 7200500ms -o json -b linearizable"));
        assertThat(lifeLeft(touched.getAsJsonArray("siblings").get(0).getAsJsonObject(), touched))
                .isEqualTo(Duration.ofMillis(7_200_501));
        succeeds("put exact third -b linearizable --expires 2001-01-01T00:00:00+01:00");
        assertThat(exitsWith(4, "get exact -o json -b linearizable")).contains("\"time\":");
        assertThat(exitsWith(2, "put exact v --ttl 500ms -b latest")).contains("whole seconds");
    }

    private static JsonObject json(String printed) {
        return JsonParser.parseString(printed).getAsJsonObject();
    }

    private static Duration lifeLeft(JsonObject value, JsonObject answer) {
        return Duration.between(
                Instant.parse(answer.get("time").getAsString()),
                Instant.parse(value.get("expires").getAsString()));
    }

    @Test
    void aRefusalNamesTheTypeThatFits() {
        assertThat(exitsWith(6, "incr refused -b latest")).contains("counter or linearizable");
        assertThat(exitsWith(6, "set add refused item -b latest")).contains("WRONG_BUCKET_TYPE");
        assertThat(exitsWith(6, "set members refused -b latest")).contains("type set");
        assertThat(exitsWith(2, "lock refused -b latest -- true")).contains("--type linearizable", "was not run");
        exitsWith(4, "get refused -b latest");
    }

    @ParameterizedTest
    @EnumSource
    void numbersAndSetsNeedNoCodec(Transport transport) {
        String key = transport.name();
        try (QuorateClient client =
                cluster.patientBuilder().transport(transport).build()) {
            assertThat(client.bucket("counter").increment(key)).isEqualTo(1);
            client.bucket("set").add(key, "pen", "lamp", "book");
            client.bucket("set").remove(key, "lamp");
            assertThat(client.bucket("set").members(key)).containsExactly("book", "pen");
        }
    }

    @Test
    void updatesOfSeveralClientsAllCount() {
        List<QuorateClient> clients = Stream.generate(cluster::client).limit(4).toList();
        try {
            List<Bucket<String>> buckets = clients.stream()
                    .map(client -> client.bucket("linearizable", Codec.utf8()))
                    .toList();
            int begun = 0;
            int answered = 0;
            Repetitions repetitions = new Repetitions("a round of updates");
            while (answered < 60) {
                List<CompletableFuture<Versioned<String>>> updates = IntStream.range(0, 60 - answered)
                        .mapToObj(each ->
                                buckets.get(each % 4).updateAsync("tally", old -> old == null ? "|" : old + "|"))
                        .toList();
                begun += updates.size();
                // A starved node may leave the outcome of some unknown.
                answered += updates.stream()
                        .map(Starvation::answerOf)
                        .flatMap(Optional::stream)
                        .toList()
                        .size();
                if (answered < 60) {
                    repetitions.after(answered + " answers of 60");
                }
            }
            assertThat(buckets.get(0).get("tally").value()).hasSizeBetween(answered, begun);
        } finally {
            clients.forEach(QuorateClient::close);
        }
    }

    private static String succeeds(String command) {
        return exitsWith(0, command);
    }

    private static String exitsWith(int exitCode, String command) {
        Ended ended = cluster.kvctl(command.split(" ", -1));
        assertThat(ended.exitCode()).as("%s", ended).isEqualTo(exitCode);
        return ended.said();
    }
}
