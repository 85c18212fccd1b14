package dev.quorate.cli.cluster;

import com.google.protobuf.ByteString;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.files.FileLimit;
import dev.quorate.files.FileLimitException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Optional;
import java.util.zip.CRC32C;

/** What {@code kvctl cluster family} prints: a cluster's answer as Base64, between two marks and with a checksum, so that it survives mail and editors. */
final class FamilyFile {
    private static final String BEGIN = "-----BEGIN QUORATE FAMILY-----";
    private static final String END = "-----END QUORATE FAMILY-----";
    private static final int LINE = 76;
    private static final int CHECKSUM_DIGITS = 8;
    private static final FileLimit SIZE =
            new FileLimit("the file of --like", 16 << 20, "name a bootstrap file, or a file of 'kvctl cluster family'");

    private FamilyFile() {}

    static String text(ByteString family) {
        String lines = Base64.getMimeEncoder(LINE, new byte[] {'\n'}).encodeToString(family.toByteArray());
        return BEGIN + "\n" + lines + "\n" + checksum(family.toByteArray()) + "\n" + END + "\n";
    }

    /** Empty if it is another kind of file, or cannot be read: {@link FoundingFile} then says why. */
    static Optional<ByteString> read(Path file) {
        String text;
        try {
            // All that counts is ASCII, so without zeros UTF-16 reads the same.
            text = new String(SIZE.read(file), StandardCharsets.ISO_8859_1).replace("\0", "");
        } catch (FileLimitException tooLarge) {
            throw CommandFailure.usage(tooLarge);
        } catch (IOException unreadable) {
            return Optional.empty();
        }
        if (text.isBlank()) {
            throw CommandFailure.usage(file + " is empty", "write it again with 'kvctl cluster family'");
        }
        int begin = text.indexOf(BEGIN);
        if (begin < 0) {
            return Optional.empty();
        }
        int end = text.indexOf(END, begin);
        String digits =
                end < 0 ? "" : text.substring(begin + BEGIN.length(), end).replaceAll("[^A-Za-z0-9+/=]", "");
        int split = Math.max(0, digits.length() - CHECKSUM_DIGITS);
        try {
            byte[] family = Base64.getDecoder().decode(digits.substring(0, split));
            if (checksum(family).equals(digits.substring(split))) {
                return Optional.of(ByteString.copyFrom(family));
            }
        } catch (IllegalArgumentException malformed) {
            throw damaged(file);
        }
        throw damaged(file);
    }

    private static CommandFailure damaged(Path file) {
        return CommandFailure.usage(
                file + " is incomplete or was changed", "write it again with 'kvctl cluster family'");
    }

    private static String checksum(byte[] family) {
        CRC32C crc = new CRC32C();
        crc.update(family);
        return "%08x".formatted(crc.getValue());
    }
}
