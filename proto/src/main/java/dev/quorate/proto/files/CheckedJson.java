package dev.quorate.proto.files;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A message as a JSON file whose last member is the SHA-256 of all lines before it. A byte order mark and CRLF, which a transfer may add, do not count. */
public final class CheckedJson {
    /** Enough for the parts of 10 TiB. */
    public static final int MOST_BYTES = 96 << 20;

    /** Holds the last member, and the empty lines that an editor may add. */
    private static final int END_BYTES = 64 << 10;

    private static final Pattern DIGEST = Pattern.compile("  \"sha256\": \"([0-9a-f]{64})\"\n}[ \t\n]*\\z");

    private CheckedJson() {}

    public static byte[] bytesOf(Message message) throws IOException {
        String json = JsonFormat.printer().print(message);
        String lines = json.substring(0, json.lastIndexOf('}')).stripTrailing() + ",\n";
        return (lines + "  \"sha256\": \"" + sha256(lines) + "\"\n}\n").getBytes(StandardCharsets.UTF_8);
    }

    /** Skips members that later releases have added. Only a regular file is limited, so read what may be a pipe yourself, and call {@link #parse}. */
    public static <B extends Message.Builder> B read(Path file, B message) throws IOException {
        if (Files.isDirectory(file)) {
            throw new IOException(file + " is a folder, and not a file");
        }
        if (Files.size(file) > MOST_BYTES) {
            throw new IOException(file + " has " + Files.size(file) + " bytes, more than the limit of " + MOST_BYTES);
        }
        return parse(file.toString(), Files.readAllBytes(file), message);
    }

    /** @param file where the bytes are from, for the messages of errors */
    public static <B extends Message.Builder> B parse(String file, byte[] bytes, B message) throws IOException {
        // Before the whole is decoded: as a text, a large file of another kind may not fit into the heap.
        Matcher digest = DIGEST.matcher(endOf(bytes));
        if (!digest.find()) {
            throw new IOException(file + " is truncated, edited or not in UTF-8: it does not end with its SHA-256");
        }
        String text = new String(bytes, StandardCharsets.UTF_8).replace("\r\n", "\n");
        String json = text.startsWith("\uFEFF") ? text.substring(1) : text;
        int end = json.lastIndexOf("  \"sha256\"");
        if (!digest.group(1).equals(sha256(json.substring(0, end)))) {
            throw new IOException(file + " is damaged or edited: it does not match its SHA-256");
        }
        try {
            JsonFormat.parser().ignoringUnknownFields().merge(json, message);
        } catch (InvalidProtocolBufferException e) {
            throw new IOException(file + " is malformed: " + e.getMessage(), e);
        }
        return message;
    }

    private static String endOf(byte[] bytes) {
        int length = Math.min(bytes.length, END_BYTES);
        return new String(bytes, bytes.length - length, length, StandardCharsets.ISO_8859_1).replace("\r\n", "\n");
    }

    public static String sha256(String text) {
        return HexFormat.of().formatHex(newDigest().digest(text.getBytes(StandardCharsets.UTF_8)));
    }

    public static MessageDigest newDigest() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every Java has SHA-256", impossible);
        }
    }
}
