package dev.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.cli.connect.Advice;
import dev.quorate.proto.kv.v1.BucketType;
import dev.quorate.proto.kv.v1.GetResponse;
import dev.quorate.proto.kv.v1.Topology;
import io.grpc.Status;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The next step after an error must work for the type of the bucket. */
final class BucketAdviceTest {
    private static final Map<String, String> WORDS_OF_NODES = Map.of(
            "NOT_ENOUGH_REPLICAS_ALIVE",
            "Nothing was written: wait for the nodes, or use a smaller R or W unless the bucket is linearizable.",
            "QUORUM_NOT_MET",
            "A write is not rolled back and may still be applied: read the key before you write again.",
            "DEADLINE",
            "A write may have been applied: read the key, or repeat the write with the same request_id and a higher attempt.");

    @TempDir
    Path folder;

    private final FakeNode node = new FakeNode();

    @AfterEach
    void stop() {
        node.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            LATEST       | get k          | NOT_ENOUGH_REPLICAS_ALIVE | status'; or require fewer replicas with -c one
            LINEARIZABLE | get k          | NOT_ENOUGH_REPLICAS_ALIVE | status'; a linearizable bucket needs a majority of the key's owners
            SIBLINGS     | key resolve k --pick 1 | NOT_ENOUGH_REPLICAS_ALIVE | with 'kvctl cluster status'
            SIBLINGS     | put k v        | QUORUM_NOT_MET            | read the key before you write again; or require fewer replicas with --w
            LINEARIZABLE | del k          | QUORUM_NOT_MET            | write again; a linearizable bucket needs a majority of the key's owners
            COUNTER      | incr k         | QUORUM_NOT_MET            | only if it may count twice; or require fewer replicas with --w
            LINEARIZABLE | incr k         | DEADLINE                  | applied: repeat the command only if it may count twice
            SET          | set remove k v | DEADLINE                  | applied: repeat the command, which is safe in a set
            """)
    void theNextStepFitsTheBucketAndReplacesThatOfTheNode(String type, String command, String reason, String ending) {
        hasBucket(BucketType.valueOf("BUCKET_TYPE_" + type));
        refusesWith(reason);
        String facts = WORDS_OF_NODES.get(reason).replaceFirst(":.*", ".");

        assertThat(kvctl(command).err())
                .startsWith("kvctl: " + node.endpoint() + ": " + facts + " [" + reason + "]\nnext: ")
                .endsWith(ending + "\n");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            Nothing was read: wait for the nodes, or use a smaller R.                                                   | Nothing was read.
            Nothing was written: wait for the nodes, since a linearizable bucket needs a majority of the key's owners. | Nothing was written.
            The read can be repeated: try again, or allow more time.                                                    | The read can be repeated.
            A write may have been applied: repeat the increment only if it may count twice, or with the same request_id. | A write may have been applied.
            A write may have been applied: repeat the change, which is safe in a set.                                   | A write may have been applied.
            Nothing was done: try again after the delay in RetryInfo.                                                   | Nothing was done: try again after the delay in RetryInfo.
            """)
    void adviceInTermsOfTheApiGivesWayToThatOfTheCommand(String ofNode, String shown) {
        assertThat(Advice.withoutThatOfNodes(ofNode)).isEqualTo(shown);
    }

    @Test
    void aSetGetsAnExpiryByAnAddAndNotByAPut() {
        hasBucket(BucketType.BUCKET_TYPE_SET);
        node.found = GetResponse.newBuilder()
                .addSiblings(FakeNode.sibling("pen", "1"))
                .build();

        assertThat(kvctl("get k --touch 1m").err())
                .contains("kvctl set add --ttl")
                .doesNotContain("kvctl put");
    }

    private void hasBucket(BucketType type) {
        node.maxRecordBytes = 1000;
        node.topology = Topology.newBuilder()
                .setLevel(11)
                .addBuckets(Topology.Bucket.newBuilder().setName("things").setType(type))
                .build();
    }

    private void refusesWith(String reason) {
        node.failure = FakeNode.refusal(Status.Code.UNAVAILABLE, reason, WORDS_OF_NODES.get(reason));
    }

    private Run kvctl(String command) {
        return Run.of(folder, Map.of(), "", (command + " -b things -e " + node.endpoint()).split(" "));
    }
}
