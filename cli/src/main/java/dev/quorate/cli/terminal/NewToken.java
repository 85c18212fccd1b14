package dev.quorate.cli.terminal;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.Base64;

/** A token that only this process knows. The cluster gets its hash. */
public record NewToken(String text) {
    private static final int RANDOM_BYTES = 32;

    public static NewToken draw() {
        byte[] random = new byte[RANDOM_BYTES];
        new SecureRandom().nextBytes(random);
        return new NewToken("qt_" + Base64.getUrlEncoder().withoutPadding().encodeToString(random));
    }

    public ByteString sha256() {
        try {
            return ByteString.copyFrom(
                    MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.US_ASCII)));
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every JDK has SHA-256", impossible);
        }
    }

    @Override
    public String toString() {
        return "qt_...";
    }
}
