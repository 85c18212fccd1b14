package dev.quorate.server.grpc.peer;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.quorate.core.Fuzzing;
import dev.quorate.core.version.MalformedException;
import dev.quorate.proto.peer.v1.PeerAnswer;
import dev.quorate.proto.peer.v1.PeerOperation;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Requests and answers of peers, with the rings, hash trees, gossip and objects in them. Expected is what {@link PeerStream} and {@link PeerConnection} catch. */
class PeerFuzzTest {
    private static List<byte[]> messages(Function<Random, byte[]> message) {
        return LongStream.rangeClosed(1, 200)
                .mapToObj(seed -> message.apply(new Random(seed)))
                .toList();
    }

    @Test
    void requests() throws Exception {
        Fuzzing.of(
                        bytes -> PeerCodec.request(PeerOperation.parseFrom(bytes)),
                        InvalidProtocolBufferException.class,
                        MalformedException.class,
                        IllegalArgumentException.class)
                .from(messages(
                        random -> PeerCodec.operation(1, PeerCodecLawTest.anyRequest(random), Duration.ofSeconds(1))
                                .toByteArray()));
    }

    @Test
    void answers() throws Exception {
        Fuzzing.of(
                        bytes -> PeerCodec.reply(PeerAnswer.parseFrom(bytes)),
                        InvalidProtocolBufferException.class,
                        MalformedException.class,
                        IllegalArgumentException.class)
                .from(messages(random ->
                        PeerCodec.answer(1, PeerCodecLawTest.anyReply(random)).toByteArray()));
    }
}
