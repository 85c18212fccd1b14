package dev.quorate.server.grpc.peer;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.quorate.core.Fuzzing;
import dev.quorate.core.version.MalformedException;
import dev.quorate.server.grpc.wire.Encodings;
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
                        bytes -> Encodings.decode(bytes, WireOperation::new).request(),
                        InvalidProtocolBufferException.class,
                        MalformedException.class,
                        IllegalArgumentException.class)
                .from(messages(random -> GeneratedPeerCodec.operation(
                                1, PeerMessages.anyRequest(random), Duration.ofSeconds(1))
                        .toByteArray()));
    }

    @Test
    void answers() throws Exception {
        Fuzzing.of(
                        bytes -> Encodings.decode(bytes, WireAnswer::new).reply(),
                        InvalidProtocolBufferException.class,
                        MalformedException.class,
                        IllegalArgumentException.class)
                .from(messages(random -> GeneratedPeerCodec.answer(1, PeerMessages.anyReply(random))
                        .toByteArray()));
    }
}
