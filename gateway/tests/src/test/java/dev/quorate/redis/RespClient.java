package dev.quorate.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.testing.Patience;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A client that keeps the type of each reply, which the libraries hide. */
public final class RespClient implements AutoCloseable {
    /** @param text of a line or a bulk string; of an aggregate, its count */
    public record Parsed(char type, String text, List<Parsed> elements) {
        /** For example {@code [:1, $a, nil]}. */
        @Override
        public String toString() {
            return switch (type) {
                case '*' -> elements.toString();
                case '%', '~' -> type + elements.toString();
                case 'n' -> "nil";
                case 'N' -> "nil array";
                default -> type + text;
            };
        }
    }

    private final InputStream in;
    private final OutputStream out;

    public RespClient(InputStream in, OutputStream out) {
        this.in = new BufferedInputStream(in);
        this.out = out;
    }

    public static RespClient at(int port) throws IOException {
        return of(new Socket(InetAddress.getLoopbackAddress(), port));
    }

    public static RespClient of(Socket socket) throws IOException {
        socket.setSoTimeout((int) Patience.LIMIT.toMillis());
        socket.setTcpNoDelay(true);
        return new RespClient(socket.getInputStream(), socket.getOutputStream());
    }

    static Parsed parse(String encoded) {
        return new RespClient(new ByteArrayInputStream(encoded.getBytes(ISO_8859_1)), OutputStream.nullOutputStream())
                .read();
    }

    public static List<String> parseAll(byte[] encoded) {
        List<String> replies = new ArrayList<>();
        try (RespClient parser = new RespClient(new ByteArrayInputStream(encoded), OutputStream.nullOutputStream())) {
            while (parser.in.available() > 0) {
                replies.add(parser.reply());
            }
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return replies;
    }

    public String call(String line) {
        send(line);
        return reply();
    }

    /** In one write, as a pipeline. */
    public void send(String... lines) {
        sendRaw(Stream.of(lines).map(line -> Wire.encoded(Wire.request(line))).collect(Collectors.joining()));
    }

    public void sendRaw(String bytes) {
        try {
            out.write(bytes.getBytes(ISO_8859_1));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    public String reply() {
        return read().toString();
    }

    public List<String> replies(int count) {
        return Stream.generate(this::reply).limit(count).toList();
    }

    /** Waits for the next byte, or the end. */
    public boolean isClosedByServer() throws IOException {
        return in.read() < 0;
    }

    public Parsed read() {
        try {
            String line = line();
            char type = line.charAt(0);
            String text = line.substring(1);
            if (line.equals("$-1") || line.equals("*-1")) {
                return new Parsed(type == '$' ? 'n' : 'N', "", List.of());
            }
            if (type == '$' || type == '=') {
                text = new String(in.readNBytes(Integer.parseInt(text)), ISO_8859_1);
                assertThat(line()).isEmpty();
            }
            int count =
                    type == '*' || type == '~' ? Integer.parseInt(text) : type == '%' ? 2 * Integer.parseInt(text) : 0;
            return new Parsed(
                    type, text, Stream.generate(this::read).limit(count).toList());
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private String line() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next != '\r'; next = in.read()) {
            if (next < 0 || next == '\n') {
                throw new EOFException("a line ends without a carriage return: " + line);
            }
            line.append((char) next);
        }
        if (in.read() != '\n') {
            throw new EOFException("a line ends without a line feed: " + line);
        }
        return line.toString();
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
