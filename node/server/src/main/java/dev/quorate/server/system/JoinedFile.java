package dev.quorate.server.system;

import dev.quorate.files.DurableFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The files of a node that gets into its cluster through seeds. They have a checksum, and contain secrets. Another file has the uuid of the node's request:
 * if it asks again after a crash, the cluster gives it the same id.
 */
public enum JoinedFile {
    /** The settings that the node received, so that it asks only once. */
    SETTINGS("joined", "the settings that this node received from the cluster"),
    /** What it has promised to founders, until there is a cluster. */
    VOTES("founding", "this node's votes on the first ring"),
    /** The plan on which the seeds have agreed, until the node is restored. */
    PLAN("planned", "the plan by which this node is being restored"),
    /** That plan without its secret, by which the node recognises a repeated command. */
    RESTORED("restored", "the plan by which this node was restored");

    public static final String UUID_NAME = "joining";

    private static final Pattern HEAD = Pattern.compile("quorate-joined 1 ([0-9a-f]{8})\n");
    private static final int HEAD_BYTES = "quorate-joined 1 00000000\n".length();

    private final String fileName;
    private final String content;

    JoinedFile(String fileName, String content) {
        this.fileName = fileName;
        this.content = content;
    }

    public String fileName() {
        return fileName;
    }

    /**
     * Empty if there is no such file.
     *
     * @param decoder throws {@link IllegalArgumentException} for bytes that it cannot read
     */
    public <T> Optional<T> read(Path dir, Function<byte[], T> decoder) throws IdentityException {
        Path file = dir.resolve(fileName);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        byte[] bytes;
        try {
            bytes = Files.readAllBytes(file);
        } catch (IOException failed) {
            throw new IdentityException("cannot read " + file + ": " + failed, failed);
        }
        int head = Math.min(HEAD_BYTES, bytes.length);
        Matcher parts = HEAD.matcher(new String(bytes, 0, head, StandardCharsets.ISO_8859_1));
        byte[] body = Arrays.copyOfRange(bytes, head, bytes.length);
        if (!parts.matches() || !parts.group(1).equals(checksum(body))) {
            throw damaged(file, null);
        }
        try {
            return Optional.of(decoder.apply(body));
        } catch (IllegalArgumentException unreadable) {
            throw damaged(file, unreadable);
        }
    }

    private IdentityException damaged(Path file, @Nullable Throwable cause) {
        return new IdentityException(
                file + " is damaged. It has " + content + ". Next: " + DamageAdvice.START_EMPTY, cause);
    }

    /** On disk when it returns. */
    public void write(Path dir, byte[] body) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(HEAD_BYTES + body.length);
        bytes.writeBytes(("quorate-joined 1 " + checksum(body) + "\n").getBytes(StandardCharsets.ISO_8859_1));
        bytes.writeBytes(body);
        DurableFiles.replace(dir.resolve(fileName), bytes.toByteArray());
    }

    public void delete(Path dir) throws IOException {
        Files.deleteIfExists(dir.resolve(fileName));
    }

    /** The uuid for the request to join, on disk when it returns. Call with the directory locked. */
    public static String uuidToAskUnder(Path dir) throws IOException {
        Path file = dir.resolve(UUID_NAME);
        if (Files.exists(file)) {
            String text = Files.readString(file, StandardCharsets.ISO_8859_1).strip();
            if (text.matches("[0-9a-f-]{36}")) {
                return text;
            }
        }
        String uuid = UUID.randomUUID().toString();
        writeUuid(dir, uuid);
        return uuid;
    }

    public static void writeUuid(Path dir, String uuid) throws IOException {
        DurableFiles.replace(dir.resolve(UUID_NAME), (uuid + "\n").getBytes(StandardCharsets.UTF_8));
    }

    static String checksum(byte[] content) {
        CRC32C crc = new CRC32C();
        crc.update(content);
        return "%08x".formatted(crc.getValue());
    }
}
