package dev.quorate.core.ring;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Check;

/**
 * What a cluster knows of a token. Tokens are 256 random bits, so a fast hash without salt protects them.
 *
 * @param number by which an operator revokes it; it stays when other tokens of the user go
 * @param sha256 of the token's text
 * @param createdSeconds since 1970
 */
public record TokenHash(int number, Bytes sha256, long createdSeconds) {
    public static final int BYTES = 32;

    static final int MAX_NUMBER = 1_000_000_000;

    /** The end of the year 9999, as of a timestamp in the API. */
    static final long MAX_SECONDS = 253_402_300_799L;

    public TokenHash {
        Check.argument(
                number >= 1 && number <= MAX_NUMBER, "a token's number must be 1 to %d, not %d", MAX_NUMBER, number);
        Check.argument(sha256.length() == BYTES, "a token's SHA-256 has %d bytes, not %d", BYTES, sha256.length());
        Check.argument(
                createdSeconds >= 0 && createdSeconds <= MAX_SECONDS,
                "a token's time of creation must be within the years 1970 to 9999");
    }

    @Override
    public String toString() {
        return "token " + number;
    }
}
