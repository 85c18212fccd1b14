package dev.quorate.cli.terminal;

import java.security.SecureRandom;
import java.util.HexFormat;

/** Draws keys, tokens and ids that must not be guessed. */
public final class Secrets {
    private Secrets() {}

    /** A new secret of this many bytes. */
    public static String randomHex(SecureRandom random, int bytes) {
        byte[] drawn = new byte[bytes];
        random.nextBytes(drawn);
        return HexFormat.of().formatHex(drawn);
    }
}
