package dev.quorate.server.zstd;

import dev.quorate.core.Fuzzing;
import dev.quorate.core.model.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compressed values come from peers and disks, dictionaries from files and from the node that admits a new one. */
class ZstdFuzzTest {
    private static final Bytes DICTIONARY =
            Bytes.utf8("{\"customer\": \"\", \"items\": [{\"sku\": \"\", \"count\": 1}]}".repeat(20));

    @Test
    void values() throws Exception {
        List<byte[]> frames = new ArrayList<>();
        try (DictionaryCodec codec = new DictionaryCodec(DICTIONARY)) {
            for (int i = 1; i <= 20; i++) {
                Bytes frame = codec.compress(Bytes.utf8(
                        "{\"customer\": \"c" + i + "\", \"items\": [{\"sku\": \"s\", \"count\": 1}]}".repeat(i)));
                if (frame != null) {
                    frames.add(frame.toByteArray());
                }
            }
            // A frame may say that it holds as much as the largest value.
            Fuzzing.of(bytes -> codec.decompress(Bytes.owning(bytes)))
                    .mayAllocate(1 << 20)
                    .from(frames);
        }
    }

    @Test
    @Tag("full")
    void dictionaries() throws Exception {
        List<byte[]> samples = new ArrayList<>();
        for (int i = 0; i < 1000; i++) {
            samples.add(Bytes.utf8("customer " + i * 7919 + " has ordered the items " + i + " and " + i * 31)
                    .toByteArray());
        }
        Fuzzing.of(
                        bytes -> new DictionaryCodec(ZstdDictionary.checked(Bytes.owning(bytes))).close(),
                        IllegalArgumentException.class)
                .from(List.of(ZstdDictionary.train(samples, 1024).toByteArray()));
    }
}
