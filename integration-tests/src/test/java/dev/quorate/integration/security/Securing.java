package dev.quorate.integration.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.certificates.Authority;
import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.Script;
import dev.quorate.integration.load.Trial;
import dev.quorate.integration.process.Complaints;
import dev.quorate.integration.process.PassingFailures;
import dev.quorate.integration.process.Programs;
import dev.quorate.integration.process.Programs.Ended;
import dev.quorate.integration.process.StalledPeers;
import dev.quorate.sdk.QuorateClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Takes a cluster under load from plaintext to TLS and users, and changes its authority, with all the commands of {@code docs/operate/security.md}. */
public final class Securing {
    private static final Path PAGE = Path.of(System.getProperty("repository", ".."), "docs/operate/security.md");
    private static final Pattern BLOCK = Pattern.compile("(?m)(^    kvctl .*\\n)+");

    private static final String STATUS = "kvctl cluster status";
    private static final int OPERATIONS = 100;

    private final Trial trial;
    private final Cluster cluster;
    private final Path folder;
    private final List<String> blocksLeft;

    /** @param folder the operator's */
    public Securing(Trial trial, Path folder) throws IOException {
        this.trial = trial;
        this.cluster = trial.cluster();
        this.folder = folder;
        this.blocksLeft = BLOCK.matcher(Files.readString(PAGE))
                .results()
                .map(block -> block.group().stripIndent())
                // OwnAuthorityIT runs these.
                .filter(block -> !block.contains("admin.token"))
                .collect(Collectors.toList());
    }

    /** @param forgotten an open client, which gets neither TLS nor a token */
    public void run(QuorateClient forgotten) throws Exception {
        documented("cert ca --out");
        copyAuthority();
        for (ClusterNode node : cluster.nodes()) {
            trial.phase(node.id() + " gets TLS");
            cluster.configure(
                    node.number(),
                    cluster.plan().withSettings("loops: " + (1 + node.number()) + "\ntls: {ca: ca.pem}\n"));
            node.moveIntoThisJvm();
            trial.restart(node, Programs.THIS_RELEASE);
            node.askedWith(folder.resolve("ca.pem"));
            trial.goOnFor(OPERATIONS);
        }
        requireTlsAndUsers(forgotten);
        changeAuthority();
        assertThat(blocksLeft).as("commands of the page that were not run").isEmpty();

        ClusterNode second = cluster.node(2);
        new Stranger("127.0.0.1", Authority.read(folder.resolve("ca.crt")))
                .assertIsRefusedEverything(List.of(second.clientPort(), second.peerPort(), second.adminPort()));
        String key = Files.readString(folder.resolve("ca.pem"))
                .lines()
                .dropWhile(line -> !line.contains("PRIVATE KEY"))
                .skip(1)
                .findFirst()
                .orElseThrow();
        for (ClusterNode node : cluster.nodes()) {
            assertThat(node.logText()).doesNotContain(token(), key);
        }
    }

    private void requireTlsAndUsers(QuorateClient forgotten) throws Exception {
        documented("user add");
        reconnect("clients get TLS and a token", withToken());
        forgotten.bucket("default").get("k");
        Ended status = shell(STATUS);
        Ended refused = shell("kvctl cluster secure");
        Complaints.assertComplains(refused, 6, "would be cut off");
        assertThat(status.said() + refused.said()).contains("plaintext: 127.0.0.1", "without credentials: 127.0.0.1");
        forgotten.close();

        trial.phase("TLS and credentials are required");
        assertThat(documented("cluster secure")).contains("requires TLS now");
        reconnect(
                "clients use a certificate",
                builder -> builder.ca(folder.resolve("ca.crt")).certificate(folder.resolve("shop.pem")));
        documented("--revoke");
        reconnect("clients use the second token", withToken());
    }

    private void changeAuthority() throws Exception {
        Path former = Files.copy(folder.resolve("ca.crt"), folder.resolve("former.crt"));
        String token = token();

        trial.phase("a new authority is added");
        documented("--add-to");
        copyAuthority();
        Authority next = Authority.read(folder.resolve("ca.pem")).withoutOthers();
        awaitOnAllNodes(next, true);
        reconnect(
                "clients know only the former one",
                builder -> builder.ca(former).token(token));
        reconnect("clients know both", withToken());

        trial.phase("the former authority is removed");
        documented("--remove-old");
        copyAuthority();
        awaitOnAllNodes(Authority.read(former), false);
        reconnect("clients connect again", withToken());
    }

    private void awaitOnAllNodes(Authority trusted, boolean accepted) {
        Stranger client = new Stranger("127.0.0.1", trusted);
        await("the nodes have loaded the file")
                .pollInterval(Duration.ofMillis(250))
                .until(() -> cluster.nodes().stream()
                        .allMatch(node -> accepted == client.completesHandshake(node.clientPort())));
    }

    private void reconnect(String phase, UnaryOperator<QuorateClient.Builder> credentials) {
        trial.phase(phase);
        trial.reconnect(credentials);
        trial.goOnFor(OPERATIONS);
    }

    private UnaryOperator<QuorateClient.Builder> withToken() throws IOException {
        String token = token();
        return builder -> builder.ca(folder.resolve("ca.crt")).token(token);
    }

    private String token() throws IOException {
        return Files.readString(folder.resolve("shop.token")).strip();
    }

    /** With the mode that kvctl has left. */
    private void copyAuthority() throws IOException {
        for (ClusterNode node : cluster.nodes()) {
            Files.copy(folder.resolve("ca.pem"), node.folder().resolve("ca.pem"), StandardCopyOption.REPLACE_EXISTING);
        }
    }

    /** Runs the block of the page that holds these words, and returns its output. */
    private String documented(String words) {
        String block = blocksLeft.stream()
                .filter(each -> each.contains(words))
                .findFirst()
                .orElseThrow();
        blocksLeft.remove(block);
        StringBuilder said = new StringBuilder();
        for (String line : block.lines().toList()) {
            Ended ended = shell(line.strip());
            assertThat(ended.exitCode()).as("%s", ended).isZero();
            said.append(ended.said());
        }
        if (said.indexOf("did not confirm") >= 0) {
            StalledPeers.awaitChanges(cluster);
        }
        return said.toString();
    }

    private Ended shell(String line) {
        Map<String, String> environment = Map.of(
                "KVCTL_ENDPOINTS",
                cluster.seeds(),
                "KVCTL_CA",
                "ca.pem",
                "KVCTL_TIMEOUT",
                "30s",
                "XDG_CACHE_HOME",
                folder.resolve("cache").toString());
        Callable<Ended> run = () -> Script.run(line, folder, environment);
        return line.equals(STATUS) ? PassingFailures.statusOfAllNodes(run) : StalledPeers.outlast(run);
    }
}
