package dev.quorate.server.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.quorate.certificates.Authority;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A node that gets its credentials from STS. One server on loopback, with a CA of its own, stands in for STS and the store. The SDK reads the variables of
 * the process, so the store's client runs in a JVM of its own.
 */
@Tag("full")
class AssumedRoleTest {
    private static final String ROLE = "arn:aws:iam::123456789012:role/snapshots";
    private static final String CREDENTIALS = """
            <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
            <AccessKeyId>assumed</AccessKeyId><SecretAccessKey>secret</SecretAccessKey><SessionToken>session</SessionToken><Expiration>%s</Expiration>
            </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>
            """;

    private final Map<String, String> environment = new HashMap<>();
    private final List<String> signatures = new CopyOnWriteArrayList<>();
    private HttpsServer server;
    private Path token;

    @TempDir
    private Path folder;

    @BeforeEach
    void listen() throws IOException, GeneralSecurityException {
        Authority authority = Authority.create(Instant.now());
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(
                authority
                        .issueNode(List.of("127.0.0.1"), Instant.now())
                        .keyManagers()
                        .getKeyManagers(),
                null,
                null);
        server = HttpsServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(tls));
        server.createContext("/", this::answer);
        server.start();

        token = Files.writeString(folder.resolve("token"), "token-of-the-pod");
        environment.putAll(Map.of(
                "AWS_EC2_METADATA_DISABLED",
                "true",
                "AWS_CONFIG_FILE",
                folder.resolve("config").toString(),
                "AWS_SHARED_CREDENTIALS_FILE",
                folder.resolve("credentials").toString(),
                "AWS_REGION",
                "us-east-1",
                "AWS_ENDPOINT_URL_STS",
                endpoint(),
                "AWS_CA_BUNDLE",
                Files.writeString(folder.resolve("ca.crt"), authority.publicPem())
                        .toString()));
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            if (new String(exchange.getRequestBody().readAllBytes(), UTF_8).contains("token-of-the-pod")) {
                byte[] body = CREDENTIALS
                        .formatted(Instant.now().plus(Duration.ofHours(1)))
                        .getBytes(UTF_8);
                exchange.sendResponseHeaders(200, body.length);
                exchange.getResponseBody().write(body);
            } else {
                signatures.add(exchange.getRequestHeaders().getFirst("Authorization"));
                exchange.sendResponseHeaders(200, -1);
            }
        }
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private String endpoint() {
        return "https://127.0.0.1:" + server.getAddress().getPort();
    }

    private void giveThePodARole() {
        environment.put("AWS_ROLE_ARN", ROLE);
        environment.put("AWS_WEB_IDENTITY_TOKEN_FILE", token.toString());
    }

    @Test
    void theRoleOfAPodTrustsTheCaOfTheBundle() throws Exception {
        giveThePodARole();

        assertThat(writeAFile()).contains("the file is written");
        assertThat(signatures).singleElement().asString().contains("Credential=assumed/");
    }

    @Test
    void theRoleOfAProfileTrustsItTooAndPassesByAProxyThatExemptsSts() throws Exception {
        Files.writeString(
                folder.resolve("config"), "[default]\nrole_arn = " + ROLE + "\nweb_identity_token_file = " + token);
        try (EarlyAnswers proxy = new EarlyAnswers(head -> "403 Forbidden", "")) {
            environment.put("HTTPS_PROXY", "http://127.0.0.1:" + proxy.port());
            environment.put("NO_PROXY", "127.0.0.0/8");

            assertThat(writeAFile()).contains("the file is written");
            assertThat(proxy.heads).isEmpty();
        }
    }

    @Test
    void theCallToStsGoesThroughTheProxy() throws Exception {
        giveThePodARole();
        try (EarlyAnswers proxy = new EarlyAnswers(head -> "403 Forbidden", "")) {
            environment.put("HTTPS_PROXY", "http://127.0.0.1:" + proxy.port());

            String output = writeAFile();

            // Without credentials the store gets no request, so these are for STS.
            assertThat(proxy.heads)
                    .isNotEmpty()
                    .allMatch(head -> head.startsWith(
                            "CONNECT 127.0.0.1:" + server.getAddress().getPort()));
            assertThat(output).contains("the node has no credentials", "STS", "HTTPS_PROXY");
        }
    }

    private String writeAFile() throws IOException, InterruptedException {
        Path output = folder.resolve("output");
        ProcessBuilder builder = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin/java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Node.class.getName(),
                        endpoint())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().clear();
        builder.environment().putAll(environment);
        Process node = builder.start();
        try {
            assertThat(node.waitFor(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
        } finally {
            node.destroyForcibly();
        }
        return Files.readString(output);
    }

    /** Writes one file to the store at that endpoint, without an access key. */
    static final class Node {
        private Node() {}

        public static void main(String[] arguments) throws StoreException {
            StoreSettings settings = new StoreSettings(
                    "s3://backups/quorate",
                    Optional.of(URI.create(arguments[0])),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    1 << 30,
                    1 << 30,
                    Duration.ofMinutes(1));
            try (ObjectStore store = S3Store.connect(settings, System.getenv())) {
                store.put("file", new byte[1]);
            }
            System.out.println("the file is written");
        }
    }
}
