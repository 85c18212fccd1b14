package dev.quorate.redis.scripts;

import dev.quorate.redis.commands.Refusal;
import dev.quorate.redis.protocol.Bytes;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/**
 * The source of a script, within the limit of its size.
 *
 * @param digest its SHA-1 in lower-case hexadecimal, by which clients name it
 */
public record Script(String digest, Bytes source) {
    private static final int LARGEST_BYTES = 64 << 10;

    public static Script of(Bytes source) {
        if (source.length() > LARGEST_BYTES) {
            throw Refusal.limit(
                    "the size of a script",
                    "the script has " + source.length() + " bytes, more than the limit of " + LARGEST_BYTES);
        }
        return new Script(sha1Hex(source), source);
    }

    static String sha1Hex(Bytes bytes) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-1").digest(bytes.array()));
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every JDK has SHA-1", impossible);
        }
    }
}
