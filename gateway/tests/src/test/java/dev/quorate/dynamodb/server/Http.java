package dev.quorate.dynamodb.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32;

/** Requests and answers as they are on the wire. Texts have one character for each byte. */
final class Http {
    static final String HOST = "gateway:8000";

    record Reply(int status, Map<String, String> headers, String body) {
        /** The name of the error, or OK. */
        String outcome() {
            return status == 200 ? "OK" : body.substring(body.indexOf('#') + 1, body.indexOf('"', body.indexOf('#')));
        }

        boolean closes() {
            return headers.get("connection").equals("close");
        }
    }

    private Http() {}

    /** @param more whole lines */
    static String head(String operation, long bodyBytes, String... more) {
        return "POST / HTTP/1.1\r\nHost: " + HOST + "\r\nX-Amz-Target: DynamoDB_20120810." + operation + "\r\n"
                + (bodyBytes < 0 ? "Transfer-Encoding: chunked" : "Content-Length: " + bodyBytes) + "\r\n"
                + String.join("\r\n", more) + (more.length == 0 ? "" : "\r\n") + "\r\n";
    }

    static String request(String operation, String body, String... more) {
        return head(operation, body.length(), more) + body;
    }

    /** Null at the end of the input. It verifies the checksum, as SDKs do. */
    static Reply read(InputStream input) {
        try {
            String first = line(input);
            if (first.isEmpty()) {
                return null;
            }
            Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
            for (String line = line(input); !line.isEmpty(); line = line(input)) {
                headers.put(line.substring(0, line.indexOf(':')), line.substring(line.indexOf(':') + 2));
            }
            byte[] body = input.readNBytes(Integer.parseInt(headers.getOrDefault("content-length", "0")));
            CRC32 checksum = new CRC32();
            checksum.update(body);
            assertThat(Long.parseLong(headers.getOrDefault("x-amz-crc32", "0"))).isEqualTo(checksum.getValue());
            return new Reply(Integer.parseInt(first.split(" ")[1]), headers, new String(body, ISO_8859_1));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static String line(InputStream input) throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = input.read(); next >= 0 && next != '\n'; next = input.read()) {
            line.append((char) next);
        }
        return line.toString().strip();
    }
}
