package dev.quorate.server.zstd;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.replica.ValueCompression;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.runtime.Metrics;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Compresses the values of buckets that have a dictionary. Confined to the event loop after its creation. */
public final class ZstdCompression implements ValueCompression, AutoCloseable {
    private final Map<Integer, DictionaryCodec> codecs = new HashMap<>();
    private final Metrics.Counter bytesBefore;
    private final Metrics.Counter bytesAfter;

    public ZstdCompression(Metrics metrics) {
        this.bytesBefore = metrics.counter("compression_input_bytes_total", "Bytes of values before compression");
        this.bytesAfter = metrics.counter("compression_output_bytes_total", "Bytes of values after compression");
    }

    /** An id is never used again and its dictionary never changes, so a codec stays valid until its bucket is dropped. */
    @Override
    public void follow(List<Bucket> buckets) {
        Map<Integer, DictionaryCodec> unused = new HashMap<>(codecs);
        for (Bucket bucket : buckets) {
            if (bucket.compresses() && unused.remove(bucket.id()) == null) {
                codecs.put(bucket.id(), new DictionaryCodec(bucket.dictionary()));
            }
        }
        codecs.keySet().removeAll(unused.keySet());
        unused.values().forEach(DictionaryCodec::close);
    }

    @Override
    public @Nullable Bytes compress(int bucketId, Bytes value) {
        DictionaryCodec codec = codecs.get(bucketId);
        Bytes smaller = codec == null ? null : codec.compress(value);
        bytesBefore.add(value.length());
        bytesAfter.add(smaller == null ? value.length() : smaller.length());
        return smaller;
    }

    @Override
    public @Nullable Bytes decompress(int bucketId, Bytes compressed) {
        DictionaryCodec codec = codecs.get(bucketId);
        return codec == null ? null : codec.decompress(compressed);
    }

    @Override
    public void close() {
        codecs.values().forEach(DictionaryCodec::close);
        codecs.clear();
    }
}
