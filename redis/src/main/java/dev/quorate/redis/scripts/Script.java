package dev.quorate.redis.scripts;

import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.redis.protocol.Bytes;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The source of a script, within the limit of its size, and its bytecode, which all workers share. */
public final class Script {
    private static final int LARGEST_BYTES = 64 << 10;

    /** Bytecode can be twenty times as large as its source. Larger scripts are compiled for each run. */
    private static final int LARGEST_KEPT_BYTECODE_BYTES = 32 << 10;

    private final String digest;
    private final Bytes source;
    private volatile @Nullable Bytes bytecode;

    private Script(String digest, Bytes source) {
        this.digest = digest;
        this.source = source;
    }

    public static Script of(Bytes source) {
        return of(source, Script::sha1Hex);
    }

    static Script of(Bytes source, Function<Bytes, String> digests) {
        if (source.length() > LARGEST_BYTES) {
            throw Refusal.limit(
                    "the size of a script",
                    "the script has " + source.length() + " bytes, more than the limit of " + LARGEST_BYTES);
        }
        return new Script(digests.apply(source), source);
    }

    /** Its SHA-1 in lower-case hexadecimal, by which clients name it. */
    public String digest() {
        return digest;
    }

    public Bytes source() {
        return source;
    }

    /** The most memory that it can hold. */
    int weightBytes() {
        return source.length() + LARGEST_KEPT_BYTECODE_BYTES;
    }

    Bytes bytecode(UnaryOperator<Bytes> compiler) {
        Bytes compiled = bytecode;
        if (compiled == null) {
            compiled = compiler.apply(source);
            bytecode = compiled.length() <= LARGEST_KEPT_BYTECODE_BYTES ? compiled : null;
        }
        return compiled;
    }

    static String sha1Hex(Bytes bytes) {
        return sha1Hex(ByteBuffer.wrap(bytes.array()));
    }

    static String sha1Hex(ByteBuffer bytes) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-1");
            digest.update(bytes);
            return HexFormat.of().formatHex(digest.digest());
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every JDK has SHA-1", impossible);
        }
    }
}
