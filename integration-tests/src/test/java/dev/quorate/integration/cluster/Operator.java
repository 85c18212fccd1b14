package dev.quorate.integration.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.certificates.Authority;
import dev.quorate.files.DurableFiles;
import dev.quorate.integration.process.InProcessKvctl;
import dev.quorate.integration.process.Programs.Ended;
import dev.quorate.sdk.QuorateClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;

/** The administrator of a test cluster with TLS: holds the authority, runs kvctl with it, and gives programs their credentials. */
public final class Operator {
    /** The user of all programs, who may read and write every bucket. */
    static final String USER = "program";

    private final Path folder;
    private volatile String token = "";

    private Operator(Path folder) {
        this.folder = folder;
    }

    static Operator withNewAuthority(Path folder) throws IOException {
        Operator operator = new Operator(Files.createDirectories(folder).toAbsolutePath());
        Authority authority = Authority.create(Instant.now());
        DurableFiles.replace(operator.authority(), authority.pem());
        Files.writeString(operator.publicAuthority(), authority.publicPem());
        return operator;
    }

    /** With its private key, for nodes and administrators. */
    public Path authority() {
        return folder.resolve("ca.pem");
    }

    public Path publicAuthority() {
        return folder.resolve("ca.crt");
    }

    void addUser(String endpoints) {
        token = succeeds(endpoints, "user", "add", USER, "--write", "*").out().strip();
    }

    public String token() {
        assertThat(token)
                .as("the token, which exists once the cluster has started")
                .isNotEmpty();
        return token;
    }

    QuorateClient.Builder authorize(QuorateClient.Builder client) {
        return client.ca(publicAuthority()).token(token());
    }

    public Ended kvctl(String endpoints, String... arguments) {
        Map<String, String> environment = Map.of(
                "KVCTL_ENDPOINTS",
                endpoints,
                "KVCTL_CA",
                authority().toString(),
                "KVCTL_TIMEOUT",
                "30s",
                "XDG_CACHE_HOME",
                folder.toString());
        return InProcessKvctl.run(folder, environment, arguments);
    }

    public Ended succeeds(String endpoints, String... arguments) {
        Ended ended = kvctl(endpoints, arguments);
        assertThat(ended.exitCode()).as("exit code of %s", ended).isZero();
        return ended;
    }
}
