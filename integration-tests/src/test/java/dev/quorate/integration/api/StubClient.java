package dev.quorate.integration.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.process.Orphans;
import dev.quorate.integration.process.Programs;
import dev.quorate.integration.process.Programs.Ended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A program of {@code src/test/data/stubs} that connects with the lines of docs/develop/plain-grpc.md. The input {@code KEY VALUE} is a put, and {@code KEY} a get.
 * It answers each line with {@code ok} and the coordinator or the values, or else with the error.
 */
record StubClient(String language, Process process, Path errors) implements AutoCloseable {
    private static final String SEVERAL_NODES = "## Several nodes";
    private static final String TLS = "## TLS and tokens";

    static StubClient python(Cluster cluster, Path work) throws IOException, InterruptedException {
        Path tools = Tools.pythonExample();
        String lines = block(SEVERAL_NODES, "python");
        if (isSecure(cluster)) {
            lines += credentials("python") + block("### With TLS and a token", "python");
        }
        write("client.py", lines, cluster, work);
        ProcessBuilder program = new ProcessBuilder(tools + "/venv/bin/python", "client.py");
        program.environment().put("PYTHONPATH", tools + "/stubs");
        return start("python", program, cluster, work);
    }

    static StubClient node(Cluster cluster, Path work) throws IOException, InterruptedException {
        Files.createSymbolicLink(
                work.resolve("node_modules"), Tools.nodeExample().resolve("node_modules"));
        String lines = block(SEVERAL_NODES, "ts");
        if (isSecure(cluster)) {
            lines = credentials("ts").replace("!)", ")")
                    + lines.replace(
                            "grpc.credentials.createInsecure(), {",
                            "ca.compose(token), { 'grpc.ssl_target_name_override': 'localhost',");
        }
        write("client.mjs", lines, cluster, work);
        ProcessBuilder program = new ProcessBuilder("node", "client.mjs");
        program.environment().put("PROTO", Tools.REPOSITORY + "/proto/src/main/proto");
        return start("node", program, cluster, work);
    }

    /** Without TLS. It takes the generated messages and the release of gRPC from the Go SDK. */
    static StubClient go(Cluster cluster, Path work) throws IOException, InterruptedException {
        Tools.probe("go version");
        write("client.go", block(SEVERAL_NODES, "go"), cluster, work);
        String script = """
                mkdir internal; cp -R "$SDK/internal/kvpb" internal; cp "$SDK/go.mod" "$SDK/go.sum" .
                go build client.go
                """;
        Ended built = Programs.run(
                List.of("sh", "-ec", script),
                Map.of("SDK", Tools.REPOSITORY + "/sdk-go"),
                work,
                Tools.INSTALL_PATIENCE);
        assertThat(built.exitCode()).as("%s", built).isZero();
        return start("go", new ProcessBuilder(work + "/client"), cluster, work);
    }

    static void saveServiceConfig(Path work) throws IOException {
        Files.writeString(
                work.resolve("service-config.json"),
                block(SEVERAL_NODES, "python").split("\"\"\"", -1)[1]);
    }

    String call(String line) throws IOException {
        process.outputWriter(UTF_8).append(line).append('\n').flush();
        String answer = process.inputReader(UTF_8).readLine();
        if (answer == null) {
            throw new IOException("the client in " + language + " has ended: " + Files.readString(errors));
        }
        return answer;
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }

    private static boolean isSecure(Cluster cluster) {
        return cluster.plan().shape() == ClusterPlan.Shape.PRODUCTION;
    }

    /** Without the last line, which connects to one node. */
    private static String credentials(String language) throws IOException {
        return block(TLS, language).replaceFirst(".*\n$", "");
    }

    private static String block(String heading, String language) throws IOException {
        Matcher block = Pattern.compile("(?s)" + heading + "\n.*?```" + language + "\n(.*?)```")
                .matcher(Tools.text("docs/develop/plain-grpc.md"));
        assertThat(block.find()).as("%s under %s", language, heading).isTrue();
        return block.group(1);
    }

    private static void write(String file, String lines, Cluster cluster, Path work) throws IOException {
        String own = Pattern.compile("127\\.0\\.0\\.1:74(\\d)0")
                .matcher(lines)
                .replaceAll(address ->
                        cluster.node(1 + Integer.parseInt(address.group(1))).clientAddress());
        Files.writeString(
                work.resolve(file),
                Tools.text("integration-tests/src/test/data/stubs/" + file)
                        .replaceFirst("(#|//) CONNECT", Matcher.quoteReplacement(own)));
    }

    private static StubClient start(String language, ProcessBuilder program, Cluster cluster, Path work)
            throws IOException {
        if (isSecure(cluster)) {
            program.environment()
                    .put("KVCTL_CA", cluster.operator().publicAuthority().toString());
            program.environment().put("KVCTL_TOKEN", cluster.operator().token());
        }
        Path errors = work.resolve(language + ".log");
        Process process =
                program.directory(work.toFile()).redirectError(errors.toFile()).start();
        Orphans.started(process);
        return new StubClient(language, process, errors);
    }
}
