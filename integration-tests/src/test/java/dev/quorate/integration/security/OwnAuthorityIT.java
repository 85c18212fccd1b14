package dev.quorate.integration.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.cli.terminal.ShellWord;
import dev.quorate.integration.cluster.SeededNode;
import dev.quorate.integration.load.Starvation;
import dev.quorate.integration.process.Complaints;
import dev.quorate.integration.process.InProcessKvctl;
import dev.quorate.integration.process.Programs;
import dev.quorate.integration.process.Programs.Ended;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.testing.Patience;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A cluster whose certificates come from openssl: a root, an intermediate, and keys of RSA and ECDSA in the three encodings of PEM. */
@EnabledOnOs(OS.LINUX)
class OwnAuthorityIT {
    private static final Path PAGE = Path.of(System.getProperty("repository", ".."), "docs/operate/security.md");

    /** {@code issue FILE COMMON_NAME EXTENSIONS} signs FILE.key, and writes the chain to FILE.crt. */
    private static final String FUNCTIONS = """
        set -e
        pkcs1() { openssl genrsa -traditional -out $1.key 2048 || openssl genrsa -out $1.key 2048; }
        pkcs8() { openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-384 -out $1.key; }
        sec1() { openssl ecparam -name prime256v1 -genkey -out $1.key; chmod 600 $1.key; }
        sign() {
            printf "$4" > extensions
            openssl req -new -key $1.key -subj "/O=Example/CN=$2" |
                openssl x509 -req -CA $3.crt -CAkey $3.key -CAcreateserial -days 90 -extfile extensions -out $1.crt
        }
        issue() { sign $1 $2 issuing "$3"; cat issuing.crt >> $1.crt; }
        node() { issue $1/tls $2 "subjectAltName=DNS:$2.db.test,IP:$1\\nextendedKeyUsage=serverAuth,clientAuth\\nkeyUsage=digitalSignature"; }
        """;

    @TempDir
    Path folder;

    private final List<SeededNode> nodes = new ArrayList<>();

    @AfterEach
    void killAll() {
        nodes.forEach(SeededNode::kill);
    }

    @Test
    void aClusterIsFoundedUsedAndGetsNewCertificatesWithoutARestart() throws Exception {
        assumeTrue(shell("openssl version").exitCode() == 0, "openssl is not installed");
        nodes.addAll(List.of(new SeededNode(folder), new SeededNode(folder)));
        found();
        certificatesNameUsers();
        aNodesCertificateReplacesTheLostToken();

        try (QuorateClient client = shop()) {
            Starvation.outlast(() -> client.bucket("default").put("k", "v".getBytes(StandardCharsets.UTF_8)));
            succeeds("sec1 $A/tls; node $A a2; pkcs1 $B/tls; node $B b2");
            nodes.forEach(node -> node.awaitLine("2, O=Example, valid until"));
            client.bucket("default").put("open", new byte[0]);
        }
        for (SeededNode node : nodes) {
            assertThat(shell("openssl s_client -CAfile ca.crt -verify_return_error -connect " + node.host + ":7400")
                            .out())
                    .containsPattern("subject=.*CN ?= ?[ab]2");
        }
        assertThat(kvctl("--token-file admin.token get k --r 2").out()).startsWith("v");
    }

    private void found() throws Exception {
        succeeds("""
            pkcs1 ca
            openssl req -x509 -new -key ca.key -subj /CN=root -days 365 -out ca.crt
            pkcs8 issuing
            sign issuing issuing ca 'basicConstraints=critical,CA:TRUE,pathlen:0\\nkeyUsage=keyCertSign'
            pkcs1 $A/tls; node $A a
            pkcs8 $B/tls; node $B b
            """);
        for (SeededNode node : nodes) {
            Files.writeString(
                    folder.resolve(node.host).resolve("kvnode.yaml"),
                    "tls: {ca: ../ca.crt, certificate: tls.crt, key: tls.key, nodes: ['*.db.test']}\n");
            node.start(Map.of(), "--config", "kvnode.yaml", "--seeds", nodes.get(0).host);
        }
        succeeds("umask 022; " + documented("cluster init") + " --nodes 2 --replicas 2 --slots 4 --wait "
                + Patience.LIMIT.toSeconds() + "s");
        nodes.forEach(SeededNode::awaitReady);

        assertThat(Files.getPosixFilePermissions(folder.resolve("admin.token")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(kvctl("--token-file admin.token user add shop --write default --no-token")
                        .exitCode())
                .isZero();
    }

    private void certificatesNameUsers() throws Exception {
        succeeds("""
            sec1 shop; issue shop shop extendedKeyUsage=clientAuth
            sec1 named; issue named a.db.test 'subjectAltName=DNS:a.db.test\\nextendedKeyUsage=clientAuth'
            """);
        assertThat(kvctl("--certificate shop.crt --certificate-key shop.key user ls")
                        .err())
                .contains("RIGHT_MISSING");
        assertThat(kvctl("--certificate named.crt --certificate-key named.key user ls")
                        .err())
                .as("a client's certificate with the name of a node")
                .contains("TOKEN_UNKNOWN");
    }

    private void aNodesCertificateReplacesTheLostToken() throws Exception {
        Files.delete(folder.resolve("admin.token"));
        Complaints.assertComplains(kvctl("cluster init"), 7, "user token admin");

        succeeds("cp $A/tls.* .; " + documented("user token admin"));

        assertThat(kvctl("--token-file admin.token user token admin --revoke 1").exitCode())
                .isZero();
    }

    private QuorateClient shop() {
        return Starvation.patientClient()
                .seeds(nodes.get(1).host + ":7400")
                .ca(folder.resolve("ca.crt"))
                .certificate(folder.resolve("shop.crt"), folder.resolve("shop.key"))
                .build();
    }

    /** The command of the page that holds these words. */
    private static String documented(String words) throws Exception {
        return Pattern.compile("(?m)^    (kvctl .*" + words + ".*)$")
                .matcher(Files.readString(PAGE))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
    }

    private Map<String, String> environment() {
        return nodes.isEmpty()
                ? Map.of()
                : Map.of(
                        "A",
                        nodes.get(0).host,
                        "B",
                        nodes.get(1).host,
                        "KVCTL_ENDPOINTS",
                        nodes.get(0).host,
                        "KVCTL_TIMEOUT",
                        "30s");
    }

    private Ended kvctl(String line) {
        return InProcessKvctl.run(folder, environment(), ("--ca ca.crt " + line).split(" "));
    }

    private void succeeds(String script) throws Exception {
        Ended ended = shell(script);
        assertThat(ended.exitCode()).as("%s%n%s", script, ended.said()).isZero();
    }

    /** Defines {@code kvctl} for a shell script. */
    private static String kvctlFunction() {
        return Programs.kvctl().stream()
                .map(ShellWord::of)
                .collect(Collectors.joining(" ", "kvctl() { ", " \"$@\"; }\n"));
    }

    private Ended shell(String script) throws Exception {
        return Programs.run(
                List.of("sh", "-c", kvctlFunction() + FUNCTIONS + script), environment(), folder, Patience.LIMIT);
    }
}
