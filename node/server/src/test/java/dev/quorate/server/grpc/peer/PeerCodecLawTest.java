package dev.quorate.server.grpc.peer;

import static dev.quorate.core.Seeds.forEachSeed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Result;
import dev.quorate.core.peer.BuildProgress;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.version.MalformedException;
import dev.quorate.proto.peer.v1.Forwarded;
import dev.quorate.proto.peer.v1.ForwardedFailure;
import dev.quorate.proto.peer.v1.PeerAnswer;
import dev.quorate.proto.peer.v1.PeerKey;
import dev.quorate.proto.peer.v1.PeerOperation;
import dev.quorate.proto.peer.v1.Read;
import dev.quorate.proto.peer.v1.Reindex;
import dev.quorate.proto.peer.v1.Replicate;
import dev.quorate.proto.peer.v1.ReplicateCause;
import dev.quorate.proto.peer.v1.StoreEntry;
import dev.quorate.proto.peer.v1.Vote;
import dev.quorate.server.grpc.wire.Encodings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class PeerCodecLawTest {
    @Test
    void aRequestIsTheSameOnTheOtherSide() {
        forEachSeed(2000, seed -> {
            Random random = new Random(seed);
            PeerRequest request = PeerMessages.anyRequest(random);
            long id = random.nextLong();
            Duration timeout = Duration.ofNanos(1000L * (1 + random.nextInt(Integer.MAX_VALUE)));
            int loop = random.nextBoolean() ? WireOperation.LOOP_OF_STREAM : random.nextInt(3);

            WireOperation arrived = Encodings.received(
                    Encodings.parsed(new WireOperation(id, loop, request, timeout), PeerOperation.parser()),
                    WireOperation::new);

            assertThat(arrived.id()).isEqualTo(id);
            assertThat(arrived.loop()).isEqualTo(loop);
            assertThat(arrived.timeout()).isEqualTo(timeout);
            assertThat(arrived.request()).isEqualTo(request);
        });
    }

    @Test
    void aReplyIsTheSameOnTheOtherSide() {
        forEachSeed(2000, seed -> {
            Random random = new Random(seed);
            PeerReply reply = PeerMessages.anyReply(random);
            long id = random.nextLong();

            WireAnswer arrived = Encodings.received(
                    Encodings.parsed(new WireAnswer(id, reply), PeerAnswer.parser()), WireAnswer::new);

            assertThat(arrived.id()).isEqualTo(id);
            assertThat(arrived.reply()).isEqualTo(reply);
        });
    }

    @Test
    void everyRefusalAndEveryFailureTravels() {
        for (PeerReply.Refusal refusal : PeerReply.Refusal.values()) {
            PeerReply reply = new PeerReply.Refused(refusal);
            assertThat(PeerCodec.reply(PeerCodec.answer(reply))).isEqualTo(reply);
        }
        for (Failure.Kind kind : Failure.Kind.values()) {
            Failure failure = Failure.of(kind).with("required", 2).with("node", "n3");
            PeerReply get = new PeerReply.ForwardedGet(Result.failed(failure));
            PeerReply write = new PeerReply.ForwardedWrite(Result.failed(failure));
            assertThat(PeerCodec.reply(PeerCodec.answer(get))).isEqualTo(get);
            assertThat(PeerCodec.reply(PeerCodec.answer(write))).isEqualTo(write);
        }
    }

    @Test
    void aFailureOfALaterReleaseIsUnknownAndKeepsItsName() {
        PeerAnswer answer = PeerAnswer.newBuilder()
                .setForwarded(Forwarded.newBuilder()
                        .setFailure(ForwardedFailure.newBuilder()
                                .setKind("MOON_FULL")
                                .setWrite(true)))
                .build();

        assertThat(PeerCodec.reply(answer))
                .isEqualTo(new PeerReply.ForwardedWrite(
                        Result.failed(Failure.of(Failure.Kind.DEADLINE).with("cause", "MOON_FULL"))));
    }

    @Test
    void messagesThatNoNodeSendsAreRefused() {
        PeerKey key = PeerKey.newBuilder()
                .setBucket(1)
                .setKey(ByteString.copyFromUtf8("k"))
                .build();

        assertThatThrownBy(() -> request(PeerOperation.getDefaultInstance()))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> request(PeerOperation.newBuilder()
                        .setRead(Read.getDefaultInstance())
                        .build()))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> request(PeerOperation.newBuilder()
                        .setReplicate(Replicate.newBuilder()
                                .setKey(key)
                                .setObject(ByteString.copyFromUtf8("junk"))
                                .setCause(ReplicateCause.REPLICATE_CAUSE_CLIENT))
                        .build()))
                .isInstanceOf(MalformedException.class);
        assertThatThrownBy(() -> PeerCodec.reply(PeerAnswer.getDefaultInstance()))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> PeerCodec.reply(
                        PeerAnswer.newBuilder().setRefusedValue(99).build()))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void refusesAScanOfNoRangesOrOfRangesOutOfOrder() {
        PeerRequest.ScanRange low = new PeerRequest.ScanRange(new KeyHash(1, 0), new KeyHash(2, 0), 1);
        PeerRequest.ScanRange touching = new PeerRequest.ScanRange(low.last(), new KeyHash(3, 0), 1);
        PeerRequest.ScanRange reversed = new PeerRequest.ScanRange(low.last(), low.first(), 1);
        List<PeerRequest.ScanRange> tooMany = new ArrayList<>();
        for (int high = 0; high <= PeerRequest.ScanSlots.MAX_RANGES; high++) {
            tooMany.add(new PeerRequest.ScanRange(new KeyHash(high, 0), new KeyHash(high, 1), 1));
        }
        for (List<PeerRequest.ScanRange> ranges :
                List.of(List.<PeerRequest.ScanRange>of(), List.of(low, touching), List.of(reversed), tooMany)) {
            PeerOperation operation = PeerOperation.newBuilder()
                    .setScanSlots(ScanCodec.message(new PeerRequest.ScanSlots(ranges, 1, Bytes.EMPTY, false, 1, 0)))
                    .build();
            assertThatThrownBy(() -> request(operation)).isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void refusesMessagesAboutIndexesThatNoNodeSends() {
        PeerKey key = PeerCodec.key(new Key(1, Bytes.utf8("k")));
        Reindex reindex = Reindex.newBuilder().setKey(key).setIndex(7).build();
        ByteString longEntry = ByteString.copyFrom(new byte[Key.MAX_LENGTH + 1]);
        for (PeerOperation.Builder operation : List.of(
                PeerOperation.newBuilder().setReindex(reindex.toBuilder().clearKey()),
                PeerOperation.newBuilder().setReindex(reindex.toBuilder().setIndex(0)),
                PeerOperation.newBuilder().setReindex(reindex.toBuilder().setStaleEntry(longEntry)),
                PeerOperation.newBuilder().setStoreEntry(StoreEntry.getDefaultInstance()),
                PeerOperation.newBuilder().setVote(Vote.newBuilder().setKey(key).setIndexesSince(-1)))) {
            assertThatThrownBy(() -> request(operation.build())).isInstanceOf(IllegalArgumentException.class);
        }
        for (BuildProgress build : List.of(
                new BuildProgress(0, 50, 0, ""), new BuildProgress(7, 101, 0, ""), new BuildProgress(7, 50, -1, ""))) {
            PeerAnswer answer = PeerCodec.answer(new PeerReply.BuildsReported(List.of(build)));
            assertThatThrownBy(() -> PeerCodec.reply(answer)).isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void aVoteInABucketWithoutIndexesHasNoFieldForThem() {
        Key key = new Key(1, Bytes.utf8("k"));
        PeerRequest read = new PeerRequest.Vote(key, null, 0, 0, PeerRequest.Vote.BALLOTS_ONLY, false, 0);

        PeerOperation sent =
                Encodings.parsed(new WireOperation(1, read, Duration.ofSeconds(1)), PeerOperation.parser());

        assertThat(new WireOperation(1, read, Duration.ofSeconds(1)).size()).isEqualTo(sent.getSerializedSize());
        assertThat(sent.getVote())
                .isEqualTo(Vote.newBuilder().setKey(PeerCodec.key(key)).build());
    }

    @Test
    void damagedBytesCauseOnlyExpectedExceptions() {
        forEachSeed(2000, seed -> {
            Random random = new Random(seed);
            byte[] bytes = GeneratedPeerCodec.operation(1, PeerMessages.anyRequest(random), Duration.ofSeconds(1))
                    .toByteArray();
            bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(8));
            try {
                assertThat(Encodings.decode(bytes, WireOperation::new).request())
                        .isNotNull();
            } catch (InvalidProtocolBufferException | MalformedException | IllegalArgumentException named) {
                assertThat(named).isNotNull();
            }
        });
    }

    private static PeerRequest request(PeerOperation operation) {
        return Encodings.received(operation, WireOperation::new).request();
    }
}
