package dev.quorate.core.peer;

import dev.quorate.core.Fuzzing;
import dev.quorate.core.model.Bytes;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Gossip arrives from every member. */
class GossipFuzzTest {
    private static List<byte[]> encodings(Function<Random, Bytes> encoding) {
        return LongStream.rangeClosed(1, 30)
                .mapToObj(seed -> encoding.apply(new Random(seed)).toByteArray())
                .toList();
    }

    @Test
    void digests() throws Exception {
        Fuzzing.of(bytes -> GossipCodec.digest(Bytes.owning(bytes)), IllegalArgumentException.class)
                .from(encodings(random -> GossipCodec.encode(GossipCodecLawTest.anyDigest(random))));
    }

    @Test
    void news() throws Exception {
        Fuzzing.of(bytes -> GossipCodec.news(Bytes.owning(bytes)), IllegalArgumentException.class)
                .from(encodings(random -> GossipCodec.encode(GossipCodecLawTest.anyNews(random))));
    }
}
