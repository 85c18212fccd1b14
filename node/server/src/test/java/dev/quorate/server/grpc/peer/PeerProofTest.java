package dev.quorate.server.grpc.peer;

import static dev.quorate.server.grpc.peer.PeerFixture.N1;
import static dev.quorate.server.grpc.peer.PeerFixture.N2;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.ring.NodeAddresses;
import dev.quorate.proto.peer.v1.PeerGreeting;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class PeerProofTest {
    private static final PeerProof.Location THERE =
            new PeerProof.Location("a disk", new NodeAddresses("c:1", "c:2", "c:3"));
    private static final ByteString CHALLENGE = PeerProof.newChallenge();

    private final ClusterIdentity asking = PeerFixture.identity(N1);
    private final PeerGreeting answer = PeerFixture.identity(N2, THERE)
            .answerTo(asking.greetingTo(N2).toBuilder().setChallenge(CHALLENGE).build());

    @Test
    void aRightAnswerToTheChallengeIsAccepted() {
        assertThat(asking.proof().location(answer, CHALLENGE)).contains(THERE);
    }

    @Test
    void anAnswerToAnotherChallengeIsRefused() {
        assertThat(asking.proof().location(answer, PeerProof.newChallenge())).isEmpty();
    }

    @Test
    void anAnswerWithAnotherClusterKeyIsRefused() {
        byte[] another = new byte[16];
        another[3] = 1;
        PeerProof stranger = new PeerProof(Bytes.owning(another), () -> Optional.of(THERE));
        PeerGreeting forged =
                stranger.proven(stranger.located(PeerFixture.identity(N2).greetingTo(N1)), CHALLENGE);
        assertThat(!forged.getProof().isEmpty()).isTrue();
        assertThat(asking.proof().location(forged, CHALLENGE)).isEmpty();
    }

    @Test
    void aChangedAnswerIsRefused() {
        for (Consumer<PeerGreeting.Builder> change : java.util.List.<Consumer<PeerGreeting.Builder>>of(
                greeting -> greeting.setNode(3),
                greeting -> greeting.setBoot(7),
                greeting -> greeting.setClusterId("another"),
                greeting -> greeting.getWhereaboutsBuilder().setUuid("another disk"),
                greeting -> greeting.getWhereaboutsBuilder().setPeerAddress("d:2"),
                greeting -> greeting.getWhereaboutsBuilder().setPeerAddress("").setClientAddress("c:1c:2"),
                greeting -> greeting.clearProof())) {
            PeerGreeting.Builder changed = answer.toBuilder();
            change.accept(changed);
            assertThat(asking.proof().location(changed.build(), CHALLENGE)).isEmpty();
        }
    }

    @Test
    void aGreetingWithoutAddressesNeedsNoProof() {
        PeerGreeting silent = PeerFixture.identity(N2).answerTo(asking.greetingTo(N2));
        assertThat(silent.hasWhereabouts()).isFalse();
        assertThat(silent.getProof().isEmpty()).isTrue();
        assertThat(asking.proof().location(silent, CHALLENGE)).isEmpty();
    }
}
