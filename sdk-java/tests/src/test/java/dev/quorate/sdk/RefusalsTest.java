package dev.quorate.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.Any;
import com.google.rpc.Code;
import com.google.rpc.RetryInfo;
import dev.quorate.sdk.FakeNode.Reaction;
import dev.quorate.sdk.QuorateException.Reason;
import dev.quorate.sdk.attempts.Failure;
import dev.quorate.sdk.attempts.RetryPolicy;
import java.io.Closeable;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Which refusals move a call for free. The client's budget has one retry. */
class RefusalsTest implements Closeable {
    private final FakeCluster cluster = new FakeCluster(3);
    private final QuorateClient client = cluster.client(cluster.builder().retryReserve(1));
    private final Bucket<String> bucket = client.bucket("default", Codec.utf8());

    @AfterEach
    @Override
    public void close() throws IOException {
        client.close();
        cluster.close();
    }

    private long puts() {
        return cluster.nodes.stream().mapToLong(node -> node.count("put")).sum();
    }

    /** It asks for a pause beyond the call's deadline. */
    private static Reaction refusal(Reason reason) {
        RetryInfo.Builder pause = RetryInfo.newBuilder();
        pause.getRetryDelayBuilder().setSeconds(3600);
        return new Reaction.Refuse(FakeNode.status(Code.UNAVAILABLE, reason.name(), "refused", Map.of()).toBuilder()
                .addDetails(Any.pack(pause.build()))
                .build());
    }

    @ParameterizedTest
    @EnumSource(names = {"NOT_ENOUGH_REPLICAS_ALIVE", "NODE_DRAINING", "NODE_STARTING"})
    void eachUntriedOwnerIsAskedWithoutDelayOrBudget(Reason reason) {
        cluster.nodes.forEach(
                node -> node.reaction = request -> puts() % 3 == 0 ? new Reaction.Serve() : refusal(reason));

        for (int i = 0; i < 5; i++) {
            bucket.put("k" + i, "v");
        }

        assertThat(cluster.nodes).allMatch(node -> node.count("put") == 5);
        assertThat(client.counters().retriesRefused()).isZero();
    }

    @ParameterizedTest
    @EnumSource(names = {"NOT_ENOUGH_REPLICAS_ALIVE", "NODE_DRAINING", "NODE_STARTING"})
    void theBudgetHoldsOnceAllOwnersHaveRefused(Reason reason) {
        cluster.nodes.forEach(node -> node.reaction = request -> FakeNode.refuse(Code.UNAVAILABLE, reason.name()));

        QuorateException failure = catchThrowableOfType(QuorateException.class, () -> bucket.put("k", "v"));

        assertThat(failure.reason()).isEqualTo(reason);
        assertThat(failure.outcomeUnknown()).isFalse();
        assertThat(puts()).isEqualTo(3 + 1);
    }

    @Test
    void aClientWithMoreAttemptsGoesOnAfterFive() {
        cluster.nodes.forEach(node -> node.reaction = request -> puts() > RetryPolicy.MAX_ATTEMPTS
                ? new Reaction.Serve()
                : FakeNode.refuse(Code.RESOURCE_EXHAUSTED, "OVERLOADED"));

        try (QuorateClient patient = cluster.client(cluster.builder().maxAttempts(Integer.MAX_VALUE))) {
            patient.bucket("default", Codec.utf8()).put("k", "v");
        }

        assertThat(puts()).isEqualTo(RetryPolicy.MAX_ATTEMPTS + 1);
    }

    @Test
    void fewerAttemptsEndAPutSoonerButNotAnUpdate() {
        cluster.nodes.forEach(
                node -> node.reaction = request -> FakeNode.refuse(Code.RESOURCE_EXHAUSTED, "OVERLOADED"));

        try (QuorateClient hasty = cluster.client(cluster.builder().maxAttempts(2))) {
            Bucket<String> notes = hasty.bucket("default", Codec.utf8());
            assertThat(catchThrowableOfType(QuorateException.class, () -> notes.put("k", "v"))
                            .reason())
                    .isEqualTo(Reason.OVERLOADED);
            assertThat(puts()).isEqualTo(2);

            cluster.nodes.forEach(node -> node.reaction = request -> puts() == 2 || puts() > 5
                    ? new Reaction.Serve()
                    : FakeNode.refuse(Code.RESOURCE_EXHAUSTED, "OVERLOADED"));
            assertThat(notes.update("k", old -> "v").value()).isEqualTo("v");
            assertThat(puts()).isEqualTo(6);
        }
    }

    @Test
    void anOverloadedNodeGetsThePauseThatItAsksFor() {
        cluster.nodes.forEach(node -> node.reaction = request -> refusal(Reason.OVERLOADED));

        assertThat(catchThrowableOfType(QuorateException.class, () -> bucket.put("k", "v"))
                        .reason())
                .isEqualTo(Reason.OVERLOADED);
        assertThat(puts()).isEqualTo(1);
    }

    @Test
    void aRefusalDoesNotMoveAWriteThatItsNodeMayHaveApplied() {
        cluster.nodes.forEach(node -> node.reaction = request ->
                FakeNode.refuse(Code.UNAVAILABLE, puts() == 1 ? "QUORUM_NOT_MET" : "NOT_ENOUGH_REPLICAS_ALIVE"));

        assertThat(catchThrowableOfType(QuorateException.class, () -> bucket.put("k", "v"))
                        .outcomeUnknown())
                .isTrue();
        assertThat(cluster.nodes).filteredOn(node -> node.count("put") > 0).hasSize(1);
    }

    @Test
    void aReasonOfANewerServerIsUnknown() {
        Failure newer = new Failure(
                Failure.Kind.ANSWERED, new Failure.Target("n1", "h:1", 7), "SOMETHING_NEW", "text", Map.of(), 0, null);
        assertThat(QuorateException.reasonOf(newer)).isEqualTo(QuorateException.Reason.UNKNOWN);
    }
}
