package dev.quorate.server.zstd;

import dev.quorate.core.model.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Trains a dictionary on the first of any number of samples, and measures how well it compresses all of them. Only those first samples are held in memory.
 * Each method may throw what {@link ZstdDictionary#train} throws.
 */
public final class DictionaryTraining implements AutoCloseable {
    /** The dictionary, and the size of all samples without and with it. */
    public record TrainedDictionary(Bytes dictionary, long samples, long plainBytes, long compressedBytes) {}

    private final int dictionaryBytes;
    private final List<byte[]> held = new ArrayList<>();
    private Bytes dictionary = Bytes.EMPTY;
    private @Nullable DictionaryCodec codec;
    private long samples;
    private long plainBytes;
    private long compressedBytes;

    public DictionaryTraining(int dictionaryBytes) {
        this.dictionaryBytes = dictionaryBytes;
    }

    public void add(byte[] sample) {
        samples++;
        plainBytes += sample.length;
        held.add(sample);
        if (plainBytes > ZstdDictionary.MAX_SAMPLE_BYTES) {
            measureHeld();
        }
    }

    public TrainedDictionary finish() {
        measureHeld();
        return new TrainedDictionary(dictionary, samples, plainBytes, compressedBytes);
    }

    private void measureHeld() {
        if (codec == null) {
            dictionary = ZstdDictionary.train(held, dictionaryBytes);
            codec = new DictionaryCodec(dictionary);
        }
        for (byte[] sample : held) {
            Bytes smaller = codec.compress(Bytes.owning(sample));
            compressedBytes += smaller == null ? sample.length : smaller.length();
        }
        held.clear();
    }

    @Override
    public void close() {
        if (codec != null) {
            codec.close();
        }
    }
}
