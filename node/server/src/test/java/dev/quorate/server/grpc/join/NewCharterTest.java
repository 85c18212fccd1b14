package dev.quorate.server.grpc.join;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quorate.core.founding.FoundingOutcome;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.replica.ReplicationConfig;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.ring.RingState;
import dev.quorate.proto.admin.v1.InitClusterRequest;
import dev.quorate.proto.admin.v1.InitClusterResponse;
import dev.quorate.server.grpc.StatusMapping;
import dev.quorate.server.grpc.peer.ClusterSettings;
import dev.quorate.server.metrics.LoopMetrics;
import dev.quorate.server.system.NettyEventLoop;
import dev.quorate.server.tls.TransportSecurity;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class NewCharterTest {
    private final NettyEventLoop loop = new NettyEventLoop("test", thrown -> {});

    @AfterEach
    void stop() throws InterruptedException {
        loop.stop();
    }

    /** kvctl repeats its request while seeds are missing, and only it has the token of the first admin. */
    @Test
    void aRepeatedRequestGetsTheAnswerToItsFirstAttemptAndAnotherOneDoesNot() {
        Bytes accepted = drawn(charter("hash of the token"));
        NewCharter repeated = charter("hash of the token");

        assertThat(repeated.isOwn(accepted)).isTrue();
        assertThat(repeated.response(accepted).getNodes(0).getPeerAddress()).isEqualTo("h4:7401");
        assertThat(charter("hash of another token").isOwn(accepted)).isFalse();
    }

    /** The node that is asked will soon be a member, and then gives the answer. */
    @Test
    void aRepeatedRequestIsToWaitIfOnlyAnotherSeedServesItsCluster() {
        NewCharter first = charter("hash of the token");
        FoundingOutcome exists = new FoundingOutcome.Exists("h5:7401", first.clusterId(drawn(first)));

        assertThat(refusal(exists, charter("hash of the token"))).isEqualTo("CHANGE_REFUSED");
        assertThat(refusal(exists, charter("hash of another token"))).isEqualTo("ALREADY_FOUNDED");
    }

    private static String refusal(FoundingOutcome outcome, NewCharter charter) {
        List<String> reasons = new ArrayList<>();
        InitGrpcService.answer(outcome, charter, new StreamObserver<>() {
            @Override
            public void onNext(InitClusterResponse response) {}

            @Override
            public void onError(Throwable failure) {
                reasons.add(StatusMapping.reasonOf(failure));
            }

            @Override
            public void onCompleted() {}
        });
        return String.join(", ", reasons);
    }

    @Test
    void requestsWithoutATokenAreNeverTheSame() {
        assertThat(charter("").isOwn(drawn(charter("")))).isFalse();
    }

    @Test
    void aCounterBucketGetsAShareGroupOfItsOwn() {
        ClusterSettings west = ClusterSettings.decode(drawn(charter("")).unsafeArray());

        Bucket views = new Bucket("views", 1000, 1, 1, 1, Bucket.BlindWrites.OVERWRITE_SEEN)
                .withType(BucketType.COUNTER, 0)
                .withShareGroup(7);
        RingState ring =
                west.ring().edit().buckets(west.ring().buckets().with(views)).build();

        InitClusterRequest like = InitClusterRequest.newBuilder()
                .setFamily(ByteString.copyFrom(NewCharter.familyOf(west, ring)))
                .build();

        assertThat(ClusterSettings.decode(drawn(charter(like)).unsafeArray())
                        .ring()
                        .buckets()
                        .named("views")
                        .shareGroup())
                .isNotIn(0, 7);
    }

    @Test
    void aNewClusterHasTheLevelOfItsFoundersAndReplacesDeadNodes() {
        RingState ring = ClusterSettings.decode(
                        drawn(charter(""), Feature.OLDEST_LEVEL).unsafeArray())
                .ring();

        assertThat(ring.level()).isEqualTo(Feature.OLDEST_LEVEL);
        assertThat(ring.scaling().replaceAfter()).hasHours(2);
    }

    @Test
    void aFounderWhoseReleaseIsBelowTheOldestLevelIsNamed() {
        var founder = JoinCodec.newcomer(MembershipGrpcServiceTest.request()
                .setLevel(Feature.OLDEST_LEVEL - 1)
                .build());

        var draft = charter("").draw(List.of(founder));

        assertThat(draft.charter()).isEqualTo(Bytes.EMPTY);
        assertThat(draft.objection()).contains(founder.peerAddress(), "install the same release");
    }

    private static Bytes drawn(NewCharter charter) {
        return drawn(charter, Feature.LATEST_LEVEL);
    }

    private static Bytes drawn(NewCharter charter, int level) {
        return charter.draw(List.of(JoinCodec.newcomer(
                        MembershipGrpcServiceTest.request().setLevel(level).build())))
                .charter();
    }

    private NewCharter charter(String tokenHash) {
        InitClusterRequest request = InitClusterRequest.newBuilder()
                .setSlots(4)
                .setAdminTokenSha256(ByteString.copyFromUtf8(tokenHash))
                .build();
        return charter(request);
    }

    private NewCharter charter(InitClusterRequest request) {
        return new NewCharter(request, ReplicationConfig.DEFAULTS, TransportSecurity.none(loop, new LoopMetrics()));
    }
}
