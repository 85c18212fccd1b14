package dev.quorate.cli.rows;

import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * What the manifest of an export of DynamoDB says about one data file. The checksum of gzip alone passes a file that is empty, that ends between two members,
 * or that belongs to another export.
 *
 * @param md5 of the compressed file, in base64; empty if the manifest has none
 */
record DynamoDataFile(Path path, OptionalLong items, String md5) {
    /** Reads the whole file, and fails unless it is the one that the manifest describes. */
    void verify(String name, Consumer<String> warnings) throws IOException {
        MessageDigest digest = newMd5();
        try (InputStream raw = new DigestInputStream(Files.newInputStream(path), digest);
                InputStream text = TextInput.unpacked(raw)) {
            long found = countLines(text);
            if (items.isPresent() && found != items.getAsLong()) {
                throw damaged(
                        name + ": the manifest counts " + items.getAsLong() + " items, and the file has " + found);
            }
            if (text instanceof StrictGzip) {
                requireMd5(name, digest.digest(), md5);
            } else if (items.isEmpty() && found == 0) {
                TextInput.verify(path);
            } else if (found > 0 && !md5.isEmpty()) {
                warnings.accept("data files of the export were unpacked, so their checksums cannot be verified");
            }
        }
    }

    /** Without the blank ones. */
    private static long countLines(InputStream text) throws IOException {
        byte[] buffer = new byte[1 << 16];
        long lines = 0;
        boolean counted = false;
        for (int length = text.read(buffer); length >= 0; length = text.read(buffer)) {
            for (int i = 0; i < length; i++) {
                if (buffer[i] == '\n') {
                    counted = false;
                } else if (!counted && Byte.toUnsignedInt(buffer[i]) > ' ') {
                    counted = true;
                    lines++;
                }
            }
        }
        return lines;
    }

    static MessageDigest newMd5() {
        try {
            return MessageDigest.getInstance("MD5");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this Java runtime has no MD5", e);
        }
    }

    /** @param expected in base64; empty if it is not known */
    static void requireMd5(String name, byte[] digest, String expected) {
        String found = Base64.getEncoder().encodeToString(digest);
        if (!expected.isEmpty() && !found.equals(expected)) {
            throw damaged(name + ": its MD5 checksum is '" + found + "', and the export states "
                    + BadRowException.quote(expected));
        }
    }

    static CommandFailure damaged(String problem) {
        return new CommandFailure(
                ExitCode.FAILURE,
                problem + "; nothing was written",
                "download the export again; to import data files unchecked, move them out of its folder and name them");
    }
}
