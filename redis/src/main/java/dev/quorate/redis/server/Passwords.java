package dev.quorate.redis.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.quorate.redis.protocol.Bytes;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;

/** The passwords of a file: one, or two while clients change from one to the other. Thread-safe. */
public final class Passwords {
    private static final int MOST_PASSWORDS = 2;

    /** It must fit into what a client may send before AUTH. */
    private static final int LONGEST_BYTES = 1024;

    /** Digests have one length, so the time of a comparison tells nothing about a password's. */
    private volatile List<byte[]> digests;

    /** @throws IllegalArgumentException as {@link #replace} */
    public Passwords(byte[] file) {
        digests = parse(file);
    }

    /**
     * Connections that have given a former password stay.
     *
     * @throws IllegalArgumentException unless the file has one or two lines that are not empty
     */
    public void replace(byte[] file) {
        digests = parse(file);
    }

    boolean accepts(Bytes password) {
        byte[] given = digest(password.array());
        boolean accepted = false;
        for (byte[] known : digests) {
            accepted |= MessageDigest.isEqual(known, given);
        }
        return accepted;
    }

    private static List<byte[]> parse(byte[] file) {
        List<String> lines = new String(file, ISO_8859_1)
                .lines()
                .filter(line -> !line.isBlank())
                .toList();
        if (lines.isEmpty() || lines.size() > MOST_PASSWORDS) {
            throw new IllegalArgumentException(
                    "it must have one or two passwords, each on a line of its own, and has " + lines.size());
        }
        if (lines.stream().anyMatch(line -> line.length() > LONGEST_BYTES)) {
            throw new IllegalArgumentException("a password has more than " + LONGEST_BYTES + " bytes");
        }
        return lines.stream().map(line -> digest(line.getBytes(ISO_8859_1))).toList();
    }

    private static byte[] digest(byte[] password) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(password);
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every JDK has SHA-256", impossible);
        }
    }
}
