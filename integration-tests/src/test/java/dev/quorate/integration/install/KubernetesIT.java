package dev.quorate.integration.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import dev.quorate.cli.KvctlModel;
import dev.quorate.integration.process.InProcessKvctl;
import dev.quorate.integration.process.Programs;
import dev.quorate.integration.process.Programs.Ended;
import dev.quorate.integration.sdk.ToolCache;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine.ParseResult;

/** The manifests are valid, and their command lines, environment, names, mounts and user found a cluster from the package. */
final class KubernetesIT {
    private static final String REPOSITORY = System.getProperty("repository");
    private static final String VALIDATOR = "1.37.0";
    private static final List<String> FIRST = List.of("quorate-0", "quorate-1", "quorate-2");

    @TempDir
    private Path folder;

    private Ended shell(String script) throws IOException, InterruptedException {
        return Programs.run(
                List.of("sh", "-ec", script), Map.of("REPOSITORY", REPOSITORY), folder, Duration.ofMinutes(4));
    }

    private String succeeds(String script) throws IOException, InterruptedException {
        Ended ended = shell(script);
        assertThat(ended.exitCode()).as("%s", ended).isZero();
        return ended.said();
    }

    @BeforeEach
    void kustomize() throws Exception {
        assumeTrue(
                shell("kubectl version --client | grep 'Kustomize Version'").exitCode() == 0,
                "kubectl is missing, or older than 1.24");
        succeeds("kubectl kustomize \"$REPOSITORY/deploy/kubernetes\" > all.yaml");
    }

    @Test
    void theGatewaysOptionsFitItsSecretsAndPorts() throws Exception {
        Manifests manifests = new Manifests(succeeds("kubectl kustomize \"$REPOSITORY/deploy/kubernetes/redis\""));
        JsonElement pod = Manifests.at(manifests.object("Deployment", "quorate-redis"), "spec/template/spec");
        String[] arguments = new Gson().fromJson(Manifests.at(pod, "containers/0/args"), String[].class);
        ParseResult options = KvctlModel.allCommands().parseArgs(arguments).subcommand();

        assertThat(options.matchedOptionValue("--listen", ""))
                .isEqualTo("0.0.0.0:"
                        + Manifests.at(pod, "containers/0/ports/0/containerPort")
                                .getAsInt());
        assertThat(options.matchedOptionValue("--metrics", ""))
                .isEqualTo("0.0.0.0:"
                        + Manifests.at(pod, "containers/0/ports/1/containerPort")
                                .getAsInt());
        String mount =
                Manifests.at(pod, "containers/0/volumeMounts/0/mountPath").getAsString();
        assertThat(Stream.of(arguments).filter(argument -> argument.contains("=/")))
                .hasSize(5)
                .allMatch(argument -> argument.contains("=" + mount + "/"));
        String sources = "volumes/0/projected/sources/";
        assertThat(Files.readString(Path.of(REPOSITORY, "docs/operate/redis-gateway.md")))
                .contains(
                        "secret generic "
                                + Manifests.at(pod, sources + "0/secret/name").getAsString()
                                + " --from-file=ca.crt --from-file=token --from-file=passwords",
                        "secret tls "
                                + Manifests.at(pod, sources + "1/secret/name").getAsString() + " ");
    }

    @Test
    void theManifestsAreValid() throws Exception {
        Files.createSymbolicLink(folder.resolve("venv"), validator());
        succeeds("{ echo ---; kubectl kustomize \"$REPOSITORY/deploy/kubernetes/redis\"; } >> all.yaml");
        assertThat(succeeds("venv/bin/kubernetes-validate --strict all.yaml").lines())
                .hasSize(7)
                .allMatch(line -> line.startsWith("INFO"));
        assertThat(shell(
                                "sed s/minReadySeconds/minReady/ all.yaml > bad.yaml; venv/bin/kubernetes-validate --strict bad.yaml")
                        .exitCode())
                .isNotZero();
    }

    private static Path validator() throws IOException, InterruptedException {
        return ToolCache.folderOf("kubernetes-validate", List.of(VALIDATOR), venv -> {
            String script = "python3 -m venv .; bin/pip install -q --no-compile kubernetes-validate==" + VALIDATOR;
            Ended installed = Programs.run(List.of("sh", "-ec", script), Map.of(), venv, Duration.ofMinutes(10));
            assumeTrue(installed.exitCode() == 0, "Python or its registry is missing: " + installed.err());
        });
    }

    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void thePodsFoundAClusterRestartAndGrow() throws Exception {
        assumeTrue(
                shell(
                                        "test -x /usr/bin/java; command -v curl; unshare -nmu setpriv --reuid 10001 true; unshare -n ip link add pods type bridge")
                                .exitCode()
                        == 0,
                "this needs root, namespaces, iproute2, curl and a Java in /usr/bin");
        Manifests manifests = new Manifests(Files.readString(folder.resolve("all.yaml")));
        assertThat(manifests.statefulSet("replicas"))
                .as("an apply must not scale down")
                .isNull();
        prepareVolumes(manifests);
        try (Pods pods = new Pods(manifests, folder)) {
            for (String pod : FIRST) {
                pods.start(pod);
            }
            for (String pod : FIRST) {
                awaitProbe(pods, pod, "startupProbe");
                awaitProbe(pods, pod, "livenessProbe");
                assertThat(pods.probe(pod, "readinessProbe")).isEqualTo("503");
            }
            assertThat(pods.exec(
                            "quorate-0",
                            "kvctl",
                            "cluster",
                            "init",
                            "--nodes",
                            "3",
                            "--wait",
                            Patience.LIMIT.toSeconds() + "s"))
                    .contains(manifests.hostName("quorate-2") + ":7401");
            FIRST.forEach(pod -> awaitProbe(pods, pod, "readinessProbe"));
            pods.exec(
                    "quorate-0", "kvctl", "-e", "quorate." + Manifests.NAMESPACE, "put", "hello", "world", "--w", "3");

            assertThat(pods.delete("quorate-1")).isTrue();
            pods.start("quorate-1");
            pods.start("quorate-3");
            awaitProbe(pods, "quorate-1", "readinessProbe");
            awaitProbe(pods, "quorate-3", "readinessProbe");
            // Each look starts a JVM.
            await().atMost(Patience.LIMIT.multipliedBy(2))
                    .pollInterval(Duration.ofSeconds(1))
                    .untilAsserted(() -> assertThat(pods.exec("quorate-0", "kvctl", "top"))
                            .containsPattern("n1 +NORMAL.*\nn2 +NORMAL.*\nn3 +NORMAL.*\nn4 +JOINING"));
            assertThat(pods.exec("quorate-1", "kvctl", "get", "hello", "-c", "all"))
                    .isEqualTo("world\n");
        }
    }

    private void prepareVolumes(Manifests manifests) throws Exception {
        succeeds(
                "mkdir -m 755 image configuration; tar -xzf \"$REPOSITORY\"/distribution/target/quorate-*.tar.gz -C image --strip-components=1");
        String sources = "template/spec/volumes/0/projected/sources/";
        String configMap = manifests.statefulSet(sources + "0/configMap/name").getAsString();
        for (var file :
                manifests.object("ConfigMap", configMap).getAsJsonObject("data").entrySet()) {
            Files.writeString(
                    folder.resolve("configuration").resolve(file.getKey()),
                    file.getValue().getAsString());
        }
        assertThat(Files.readString(Path.of(REPOSITORY, "docs/operate/kubernetes.md")))
                .contains("secret generic "
                        + manifests.statefulSet(sources + "1/secret/name").getAsString() + " --from-file=ca.pem");
        Files.writeString(
                folder.resolve("configuration/ca.pem"),
                InProcessKvctl.run(folder, Map.of(), "cert", "ca").out());
    }

    private static void awaitProbe(Pods pods, String pod, String probe) {
        await().pollInterval(Duration.ofMillis(500))
                .untilAsserted(
                        () -> assertThat(pods.probe(pod, probe)).as(pods::logs).isEqualTo("200"));
    }
}
