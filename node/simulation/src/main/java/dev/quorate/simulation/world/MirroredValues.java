package dev.quorate.simulation.world;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.replica.ValueCompression;
import dev.quorate.core.version.Sibling;
import org.jspecify.annotations.Nullable;

/**
 * Reverses every other value. This saves nothing, but a node that took a compressed value for a plain one, or
 * decompressed it twice, would return a value that was never written. Lengths stay the same, so the rest of the run
 * does not change.
 */
public final class MirroredValues implements ValueCompression {
    /** Has no effect, but a bucket that compresses needs a dictionary. */
    static final Bytes DICTIONARY = Bytes.utf8("mirror");

    @Override
    public @Nullable Bytes compress(int bucketId, Bytes value) {
        return value.isEmpty() || value.at(value.length() - 1) % 2 == 0 ? null : mirrored(value);
    }

    @Override
    public Bytes decompress(int bucketId, Bytes compressed) {
        return mirrored(compressed);
    }

    /** The value as the client wrote it. */
    public static String text(Sibling sibling) {
        return (sibling.kind() == Sibling.Content.COMPRESSED ? mirrored(sibling.value()) : sibling.value()).utf8();
    }

    private static Bytes mirrored(Bytes value) {
        byte[] mirrored = new byte[value.length()];
        for (int i = 0; i < mirrored.length; i++) {
            mirrored[i] = value.at(mirrored.length - 1 - i);
        }
        return Bytes.owning(mirrored);
    }
}
