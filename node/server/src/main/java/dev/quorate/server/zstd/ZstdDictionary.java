package dev.quorate.server.zstd;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdDictDecompress;
import com.github.luben.zstd.ZstdDictTrainer;
import com.github.luben.zstd.ZstdException;
import dev.quorate.core.model.Bytes;
import dev.quorate.files.SettingFiles;
import dev.quorate.server.system.NativeLibraries;
import java.util.List;

/** Creates and checks dictionaries for the values of a bucket, in the format of {@code zstd --train}. */
public final class ZstdDictionary {
    public static final int LARGEST_BYTES = SettingFiles.MAX_DICTIONARY_BYTES;

    /** More samples do not improve the dictionary, and need several times their size in memory. */
    static final int MAX_SAMPLE_BYTES = 16 << 20;

    static {
        NativeLibraries.prepare();
    }

    private ZstdDictionary() {}

    /** The id of the dictionary, which each frame has too. 0 if the bytes are not a dictionary. */
    public static long id(Bytes dictionary) {
        return Zstd.getDictIdFromDict(dictionary.unsafeArray());
    }

    /** @throws IllegalArgumentException with a message for the operator, if zstd cannot use it */
    public static Bytes checked(Bytes dictionary) {
        if (dictionary.length() > LARGEST_BYTES) {
            throw new IllegalArgumentException(
                    "must have at most " + LARGEST_BYTES + " bytes, not " + dictionary.length());
        }
        // zstd accepts any bytes as raw content, so without this check a wrong file would not be noticed.
        if (id(dictionary) == 0) {
            throw new IllegalArgumentException(
                    "must be a zstd dictionary; create one with 'kvnode config dictionary' or 'zstd --train'");
        }
        try {
            new ZstdDictDecompress(dictionary.unsafeArray()).close();
            // Compression checks other tables of the dictionary, and every node will load it for both.
            new DictionaryCodec(dictionary).close();
        } catch (IllegalStateException | ZstdException damaged) {
            throw new IllegalArgumentException("the zstd dictionary is damaged", damaged);
        }
        return dictionary;
    }

    /** From values such as the bucket will hold. @throws IllegalArgumentException if there are too few, or they have nothing in common */
    public static Bytes train(List<byte[]> samples, int bytes) {
        long total = 0;
        for (byte[] sample : samples) {
            total += sample.length;
        }
        ZstdDictTrainer trainer = new ZstdDictTrainer((int) Math.min(total, MAX_SAMPLE_BYTES), bytes);
        for (byte[] sample : samples) {
            if (!trainer.addSample(sample)) {
                break;
            }
        }
        try {
            return Bytes.owning(trainer.trainSamples());
        } catch (ZstdException refused) {
            throw new IllegalArgumentException(
                    "zstd cannot create a dictionary of " + bytes + " bytes from " + samples.size() + " samples with "
                            + total + " bytes (" + refused.getMessage()
                            + "): use a thousand or more real values, or a smaller --size",
                    refused);
        }
    }
}
