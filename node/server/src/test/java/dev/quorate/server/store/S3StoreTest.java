package dev.quorate.server.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import dev.quorate.testing.FreePorts;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The failures that a real store does not show on demand, from a server of the test on loopback. */
@Tag("full")
class S3StoreTest {
    private static final String SECRET = "never-to-be-shown";

    private final AtomicInteger repeated = new AtomicInteger();
    private HttpServer server;

    @BeforeEach
    void listen() throws IOException {
        server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private static StoreSettings settings(int port, Duration timeout) {
        return new StoreSettings(
                "s3://backups/quorate",
                Optional.of(URI.create("http://127.0.0.1:" + port)),
                Optional.empty(),
                Optional.of(new StoreSettings.AccessKey("id", SECRET)),
                1 << 30,
                1 << 30,
                timeout);
    }

    private StoreSettings served(HttpHandler handler) {
        server.createContext("/", handler);
        return settings(server.getAddress().getPort(), Duration.ofSeconds(30));
    }

    private void assertPutFails(StoreSettings settings, Path file, String... words) throws StoreException {
        try (ObjectStore store =
                S3Store.connect(settings, new StoreRetries(Duration.ZERO, repeated::incrementAndGet))) {
            assertThatThrownBy(() -> store.put("file", file, bytes -> {}))
                    .isInstanceOfSatisfying(
                            StoreException.class,
                            failure -> assertThat(failure.isLoss()).isFalse())
                    .hasMessageContaining("s3://backups/quorate/file")
                    .hasMessageContainingAll(words)
                    .hasMessageNotContaining(SECRET)
                    .hasNoCause();
        }
    }

    private static void answer(HttpExchange exchange, int status, byte[] body, int sentBytes) throws IOException {
        exchange.getRequestBody().readAllBytes();
        exchange.sendResponseHeaders(status, body.length);
        try (OutputStream out = exchange.getResponseBody()) {
            out.write(body, 0, sentBytes);
            out.flush();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "403, SignatureDoesNotMatch, credentials, 0",
        "404, NoSuchBucket, create the bucket, 0",
        "403, QuotaExceeded, the store is full, 0",
        "507, XMinioStorageFull, the store is full, 4",
        "503, SlowDown, healthy, 4"
    })
    void namesTheCauseAndTheNextStep(int status, String code, String advice, int repetitions, @TempDir Path folder)
            throws IOException {
        byte[] error = ("<Error><Code>" + code + "</Code><Message>" + SECRET + "</Message></Error>")
                .getBytes(StandardCharsets.UTF_8);

        assertPutFails(
                served(exchange -> answer(exchange, status, error, error.length)),
                Files.writeString(folder.resolve("run"), "run"),
                code,
                advice);
        assertThat(repeated).hasValue(repetitions);
    }

    @Test
    void aStoreMayListNoUnfinishedUploadsAsAnError() throws IOException {
        AtomicReference<String> code = new AtomicReference<>("NoSuchUpload");
        StoreSettings settings = served(exchange -> {
            byte[] error = ("<Error><Code>" + code + "</Code></Error>").getBytes(StandardCharsets.UTF_8);
            answer(exchange, 404, error, error.length);
        });

        try (ObjectStore store = S3Store.connect(settings, new StoreRetries(Duration.ZERO, () -> {}))) {
            assertThatCode(() -> store.removePieces("cluster")).doesNotThrowAnyException();
            code.set("NoSuchBucket");
            assertThatThrownBy(() -> store.removePieces("cluster")).hasMessageContaining("create the bucket");
        }
    }

    @Test
    void givesUpOnAStoreThatIsDownOrNeverReads(@TempDir Path folder) throws IOException {
        Path run = Files.write(folder.resolve("run"), new byte[(int) S3Store.PIECE_BYTES]);
        assertPutFails(settings(FreePorts.next(), Patience.LIMIT), run, "Connection refused", "snapshots.endpoint");
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"))) {
            assertPutFails(
                    settings(silent.getLocalPort(), Duration.ofMillis(200)),
                    run,
                    "timed out",
                    "raise snapshots.timeout");
        }
    }

    @Test
    void aBrokenDownloadGoesOnWhereItWas() throws IOException {
        byte[] content = new byte[1 << 20];
        new Random(1).nextBytes(content);
        StoreSettings settings = served(exchange -> {
            String range = exchange.getRequestHeaders().getFirst("Range");
            byte[] rest = Arrays.copyOfRange(
                    content, range == null ? 0 : Integer.parseInt(range.replaceAll("\\D", "")), content.length);
            answer(exchange, range == null ? 200 : 206, rest, range == null ? 600_000 : rest.length);
        });

        try (NodeStore store = new NodeStore(Optional.of(settings), StoreSettings::bytesPerSecond)) {
            assertThat(store.session().read("file", content.length)).isEqualTo(content);
        }
    }
}
