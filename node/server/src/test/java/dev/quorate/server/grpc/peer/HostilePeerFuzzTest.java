package dev.quorate.server.grpc.peer;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.quorate.core.ManualCluster;
import dev.quorate.core.Seeds;
import dev.quorate.core.antientropy.AntiEntropyConfig;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.version.MalformedException;
import dev.quorate.proto.peer.v1.PeerAnswer;
import dev.quorate.proto.peer.v1.PeerOperation;
import dev.quorate.server.grpc.wire.Encodings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A member says things that can be read and make no sense: wrong slots, counts, hashes, ballots and rings, as requests and as answers. What it says may
 * fail while it is handled, and then ends that request. It may not leave behind a task of the event loop that throws: that ends the process.
 */
class HostilePeerFuzzTest {
    private static final NodeId VICTIM = new NodeId(1);
    private static final int MESSAGES = 60;

    @Test
    @Tag("full")
    void noTaskOfTheLoopThrowsForWhatAPeerSays() {
        Seeds.forEachSeed(60, HostilePeerFuzzTest::talk);
    }

    /** A ring with the last epoch, and a later ring with fewer slots. */
    @ParameterizedTest
    @ValueSource(longs = {216, 2150})
    void norForRingsThatNoClusterMakes(long seed) {
        talk(seed);
    }

    /** Messages take no time here, so a proposer that never pauses keeps the clock from advancing. */
    @Test
    @Timeout(value = 3, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aProposerPausesIfItsNodeRefusesTheRingOfTheVoters() {
        talk(377);
    }

    @Test
    void theFirstAnswerToAnOfferEndsAnyOtherCall() {
        ManualCluster cluster = new ManualCluster(3, 3, Bucket.BlindWrites.SIBLING);
        NodeId hostile = new NodeId(2);
        var peers = cluster.node(VICTIM).core().router().peers();
        List<Object> ends = new ArrayList<>();
        peers.call(hostile, PeerRequest.CountLocks.ONLY, Duration.ofSeconds(1), ends::add, ends::add);
        for (int id = 1; id < 2000; id++) {
            peers.onReply(hostile, cluster.connection(VICTIM, hostile), id, PeerReply.Offered.TAKEN);
        }
        cluster.pass(Duration.ofSeconds(2));

        assertThat(ends).containsExactly(PeerReply.Offered.TAKEN);
    }

    private static void talk(long seed) {
        Random random = new Random(seed);
        ManualCluster cluster = new ManualCluster(3, 3, Bucket.BlindWrites.SIBLING, AntiEntropyConfig.DEFAULTS);
        for (int i = 0; i < 5; i++) {
            assertThat(cluster.write(VICTIM, ManualCluster.put("k" + i, "v", Bytes.EMPTY)))
                    .isNotCancelled();
        }
        cluster.deliver();
        for (int i = 0; i < MESSAGES; i++) {
            NodeId hostile = new NodeId(2 + random.nextInt(2));
            handled(() -> request(cluster, hostile, random));
            handled(() -> answer(cluster, hostile, random));
            cluster.pass(Duration.ofMillis(random.nextInt(300)));
        }
        cluster.pass(Duration.ofSeconds(20));
    }

    /** As the stream of the peer does it. */
    private static void handled(Runnable message) {
        try {
            message.run();
        } catch (RuntimeException endsThisMessageOnly) {
            assertThat(endsThisMessageOnly).isNotNull();
        }
    }

    private static void request(ManualCluster cluster, NodeId from, Random random) {
        PeerRequest request;
        try {
            PeerOperation valid =
                    GeneratedPeerCodec.operation(1, PeerMessages.anyRequest(random), Duration.ofSeconds(1));
            request =
                    Encodings.decode(damaged(valid, random), WireOperation::new).request();
        } catch (InvalidProtocolBufferException | MalformedException | IllegalArgumentException unreadable) {
            return;
        }
        boolean bringsRing = request instanceof PeerRequest.TellRing || request instanceof PeerRequest.AcceptRing;
        if (bringsRing && random.nextInt(50) > 0) {
            // Under a ring without it, the node would refuse nearly all that follows.
            return;
        }
        cluster.node(VICTIM)
                .core()
                .router()
                .onPeerRequest(
                        from,
                        request,
                        Duration.ofSeconds(1),
                        reply -> assertThat(new WireAnswer(1, reply).toByteArray())
                                .isNotEmpty());
    }

    /** Ids are numbers in a row, so some of them are of requests that wait for this peer. */
    private static void answer(ManualCluster cluster, NodeId from, Random random) {
        PeerReply reply;
        try {
            PeerAnswer valid = GeneratedPeerCodec.answer(1, PeerMessages.anyReply(random));
            reply = Encodings.decode(damaged(valid, random), WireAnswer::new).reply();
        } catch (InvalidProtocolBufferException | MalformedException | IllegalArgumentException unreadable) {
            return;
        }
        long connection = cluster.connection(VICTIM, from);
        for (int id = 1; id < 2000; id++) {
            cluster.node(VICTIM).core().router().peers().onReply(from, connection, id, reply);
        }
    }

    /** A third of the numbers become the largest that their fields hold, so that no heap has room for an array of that size. */
    private static Message withHugeNumbers(Message message, Random random) {
        Message.Builder changed = message.toBuilder();
        message.getAllFields().forEach((field, value) -> {
            if (value instanceof Message part) {
                changed.setField(field, withHugeNumbers(part, random));
            } else if (field.isRepeated() && ((List<?>) value).get(0) instanceof Message first) {
                changed.setRepeatedField(field, 0, withHugeNumbers(first, random));
            } else if (value instanceof Integer && random.nextInt(3) == 0) {
                changed.setField(field, Integer.MAX_VALUE);
            } else if (value instanceof Long && random.nextInt(3) == 0) {
                changed.setField(field, Long.MAX_VALUE);
            }
        });
        return changed.build();
    }

    private static byte[] damaged(Message valid, Random random) {
        if (random.nextInt(3) == 0) {
            return withHugeNumbers(valid, random).toByteArray();
        }
        byte[] bytes = valid.toByteArray();
        for (int times = random.nextInt(3); times > 0 && bytes.length > 0; times--) {
            bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(8));
        }
        return bytes;
    }
}
