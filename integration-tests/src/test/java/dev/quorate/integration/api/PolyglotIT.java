package dev.quorate.integration.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.cluster.SecureNode;
import dev.quorate.integration.process.PassingFailures;
import dev.quorate.integration.process.Programs;
import dev.quorate.integration.process.Programs.Ended;
import dev.quorate.integration.sdk.ToolCache;
import dev.quorate.testing.Patience;
import java.io.File;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs the examples in other languages, and YCSB, against real nodes, as users do. Their packages stay in the {@link ToolCache}. If a language or
 * its package registry is missing, the example is skipped, and the log names it.
 */
@ExtendWith(NodeLogs.class)
@Timeout(value = 30, unit = TimeUnit.MINUTES)
final class PolyglotIT {
    private static final Path REPOSITORY = Tools.REPOSITORY;
    private static final Path EXAMPLES = REPOSITORY.resolve("examples");

    private static final int OUT_OF_REACH = 75;

    /** The lines of the guide that install packages. */
    private static final Pattern INSTALLS = Pattern.compile("(?m)^.* (install|-m venv) .*\n");

    /** What the settings for several nodes use besides. */
    private static final String GO_IMPORTS = Stream.of(
                    "grpc", "grpc/backoff", "grpc/keepalive", "grpc/resolver", "grpc/resolver/manual")
            .map(name -> "\t\"google.golang.org/" + name + "\"\n")
            .collect(Collectors.joining("", "\t\"os\"\n", "\t_ \"google.golang.org/grpc/health\"\n"));

    @TempDir
    private static Path folder;

    private static Cluster cluster;
    /** One node that takes no call without a token. */
    private static Cluster secure;

    private static Map<String, String> credentials = Map.of();

    @BeforeAll
    static void start() throws IOException, InterruptedException {
        cluster = Cluster.start(folder, ClusterPlan.plaintext(3, 71).inThisJvm());
        SecureNode node = SecureNode.start(folder.resolve("secure"));
        secure = node.cluster();
        credentials = Map.of("KVCTL_CA", node.ca().toString(), "KVCTL_TOKEN", node.token());
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
        if (secure != null) {
            secure.close();
        }
    }

    @Test
    void python() throws Exception {
        Ended example = run("python", Tools.pythonExample());
        assertThat(example.out().lines())
                .containsExactly(
                        "put milk: replicas asked for 2",
                        "get: ['milk']",
                        "siblings: ['bread', 'butter']",
                        "multi-get: {0: ['bread+butter'], 1: []}",
                        "refused: NOT_FOUND BUCKET_NOT_FOUND {'bucket': 'nowhere', 'buckets': 'default'}",
                        "after delete: []");
    }

    @Test
    void node() throws Exception {
        Ended example = run("node", Tools.nodeExample());
        assertThat(example.out().lines())
                .containsExactly(
                        "put milk: replicas asked for 2",
                        "get: [ 'milk' ]",
                        "siblings: [ 'bread', 'butter' ]",
                        "multi-get: { '0': [ 'bread+butter' ], '1': [] }",
                        "refused: NOT_FOUND BUCKET_NOT_FOUND {\"bucket\":\"nowhere\",\"buckets\":\"default\"}",
                        "after delete: []");
    }

    /** The first programs of docs/develop/plain-grpc.md and the lines below them, in an empty folder, and again with the settings for several nodes. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    Java       | First.java |
                    Python     | first.py   | channel =
                    TypeScript | first.mts  | const store =
                    Go         | first.go   | connection, err :=
                    """)
    void theGuideLeadsToAFirstValue(String language, String file, @Nullable String connects) throws Exception {
        String version = switch (language) {
            case "Python" -> Tools.pythonVersion();
            case "TypeScript" -> Tools.nodeVersion();
            case "Go" -> Tools.probe("go version");
            default -> "";
        };
        String guide = withOwnAddresses("docs/develop/plain-grpc.md");
        Matcher section = Pattern.compile(
                        Pattern.quote("    cp $QUORATE/examples/first/" + file + " .\n") + "((?:    [^\n]*\n)+)")
                .matcher(guide);
        assertThat(section.find()).as("commands for %s", language).isTrue();
        String program = withOwnAddresses("examples/first/" + file);
        String commands = section.group(1);
        Path work = Files.createDirectory(folder.resolve("first-" + language));
        Files.writeString(work.resolve(file), program);
        String installs =
                INSTALLS.matcher(commands).results().map(MatchResult::group).collect(Collectors.joining());
        if (!installs.isEmpty()) {
            linkInto(work, installed("first-" + language, installs, version));
        }
        String script =
                INSTALLS.matcher(commands).replaceAll("").replaceAll("(?m)^.* tidy$", "$0 || exit " + OUT_OF_REACH);
        String lastCommand = commands.strip().replaceFirst("(?s).*\n", "");
        shell(script.substring(0, script.lastIndexOf(lastCommand)), work);
        assertGreets(lastCommand, work);

        Files.writeString(
                work.resolve(file), withToken(program, language, connects == null ? "try (QuorateClient" : connects));
        String fetch = language.equals("Go") ? "go mod tidy || exit " + OUT_OF_REACH + "\n" : "";
        assertGreets(fetch + lastCommand, work);

        if (connects != null) {
            Matcher settings = Pattern.compile(
                            "## Several nodes\n.*?```"
                                    + language.toLowerCase(Locale.ROOT).replace("typescript", "ts") + "\n(.*?)```",
                            Pattern.DOTALL)
                    .matcher(guide);
            assertThat(settings.find()).as("settings for %s", language).isTrue();
            String patient = program.replaceFirst(
                            "(?m)^\\s*" + Pattern.quote(connects) + ".*$", Matcher.quoteReplacement(settings.group(1)))
                    .replace("\t\"google.golang.org/grpc\"\n", GO_IMPORTS);
            Files.writeString(work.resolve(file), patient);
            StubClient.saveServiceConfig(work);
            assertGreets(lastCommand, work);
        }
        if (language.equals("TypeScript")) {
            Path compiler = installed("typescript", "npm install typescript", version);
            shell(
                    compiler + "/node_modules/.bin/tsc --noEmit --strict --skipLibCheck --module nodenext --types node "
                            + file,
                    work);
        }
    }

    @Test
    void theGuideShowsThePythonProgramThatItRuns() throws IOException {
        assertThat(Tools.text("docs/develop/plain-grpc.md")).contains(Tools.text("examples/first/first.py"));
    }

    @Test
    void grpcurlWritesAndReadsAsTheGuideShows() throws Exception {
        Tools.probe("command -v grpcurl");
        List<String> commands = withOwnAddresses("docs/develop/plain-grpc.md")
                .replace("greeting", "greeting-of-grpcurl")
                .replace("grpcurl -", "grpcurl -connect-timeout 120 -max-time 150 -")
                .lines()
                .filter(line -> line.startsWith("    grpcurl "))
                .toList();

        assertThat(commands).hasSize(2);
        assertGreets(commands.get(0) + " >/dev/null &&" + commands.get(1), folder);
    }

    private static void assertGreets(String script, Path work) {
        assertThat(succeeded(PassingFailures.outlastProgram(() -> runScript(script, work)))
                        .out())
                .contains("hello");
    }

    /**
     * A folder in which these commands have run. They name no versions, so they run again each month. A registry may be out of reach, but all later
     * commands have to work.
     */
    private static Path installed(String name, String commands, String languageVersion)
            throws IOException, InterruptedException {
        List<String> versions =
                List.of(commands, languageVersion, YearMonth.now(ZoneOffset.UTC).toString());
        String script =
                "export GOBIN=$PWD/bin\n" + commands.replaceAll("(?m)^.* install .*$", "$0 || exit " + OUT_OF_REACH);
        return ToolCache.folderOf(name, versions, place -> shell(script, place));
    }

    private static void linkInto(Path work, Path installed) throws IOException {
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(installed)) {
            for (Path entry : entries) {
                Files.createSymbolicLink(work.resolve(entry.getFileName()), entry);
            }
        }
    }

    private static String withToken(String program, String language, String connects) throws IOException {
        Matcher lines = Pattern.compile(
                        "## TLS and tokens\n.*?```"
                                + language.toLowerCase(Locale.ROOT).replace("typescript", "ts") + "\n(.*?)```",
                        Pattern.DOTALL)
                .matcher(Files.readString(REPOSITORY.resolve("docs/develop/plain-grpc.md"))
                        .replace("127.0.0.1:7400", secure.seeds()));
        assertThat(lines.find()).as("TLS for %s", language).isTrue();
        return program.replaceFirst(
                        "(?m)^\\s*" + Pattern.quote(connects) + ".*$", Matcher.quoteReplacement(lines.group(1)))
                .replace(
                        "\"google.golang.org/grpc/credentials/insecure\"",
                        "\"os\"; \"golang.org/x/oauth2\"; \"google.golang.org/grpc/credentials\"; \"google.golang.org/grpc/credentials/oauth\"");
    }

    private static String withOwnAddresses(String file) throws IOException {
        return Files.readString(REPOSITORY.resolve(file))
                .replace("127.0.0.1:7400", cluster.node(1).clientAddress())
                .replace("127.0.0.1:7410", cluster.node(2).clientAddress())
                .replace("127.0.0.1:7420", cluster.node(3).clientAddress());
    }

    @Test
    void theCartOfTheGuideKeepsRemovals() throws Exception {
        Path work = Files.createDirectory(folder.resolve("cart"));
        Files.writeString(work.resolve("Shop.java"), """
                class Shop {
                    public static void main(String[] arguments) {
                        Cart seen = Cart.EMPTY.add("1", "milk");
                        Cart without = seen.remove("milk");
                        Cart more = seen.add("2", "butter");
                        System.out.println(without.merge(more).items().values() + " " + more.merge(without).equals(without.merge(more)));
                    }
                }
                """);
        assertThat(shell(
                                "javac -J-XX:TieredStopAtLevel=1 -d . Shop.java $QUORATE/examples/java/Cart.java; java Shop",
                                work)
                        .out())
                .isEqualTo("[butter] true\n");
    }

    /** Authors of clients have this folder and nothing else. */
    @Test
    void theFolderOfTheProtocolIsAllThatToolsNeed() throws Exception {
        Path work = Files.createDirectory(folder.resolve("protocol"));
        shell(
                "cp -r $PROTO proto; protoc -I proto --descriptor_set_out=all $(find proto/quorate -name '*.proto')",
                work);

        linkInto(
                work, installed("protocol-tools", "npm install @bufbuild/buf @grpc/proto-loader", Tools.nodeVersion()));
        shell("node_modules/.bin/buf lint proto", work);
        shell(
                "node -e \"require('@grpc/proto-loader').loadSync('quorate/kv/v1/kv_service.proto', { includeDirs: ['proto'] })\"",
                work);
    }

    /** The Java example uses the SDK, and runs from its source file. */
    @Test
    void java() throws Exception {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of(Programs.BRIEF_JVM.split(" ")));
        command.addAll(List.of(
                "-Dslf4j.provider=org.slf4j.nop.NOPServiceProvider",
                "-Dslf4j.internal.verbosity=WARN",
                "-cp",
                System.getProperty("java.class.path"),
                EXAMPLES.resolve("java/Example.java").toString(),
                cluster.node(1).clientAddress()));
        Ended example = PassingFailures.outlastProgram(() -> Programs.run(command, Map.of()));
        assertThat(example.exitCode()).as("%s", example).isZero();
        assertThat(example.out().lines())
                .containsExactly(
                        "put milk: replicas asked for 2",
                        "get: [milk]",
                        "siblings: [bread, butter]",
                        "multi-get: {example/java=[bread+butter], example/absent=[]}",
                        "update: bread+butter+jam",
                        "refused: BUCKET_NOT_FOUND {bucket=nowhere, buckets=default}",
                        "after delete: []");
        command.set(command.size() - 1, secure.seeds());
        Ended withToken = PassingFailures.outlastProgram(() -> Programs.run(command, credentials));
        assertThat(withToken.out()).as("%s", withToken).contains("RIGHT_MISSING", "after delete: []");
    }

    @Test
    void ycsbTakesAuthorityAndTokenFromTheEnvironment() throws Exception {
        assertThat(ycsb(secure, credentials, "a", "-load")).isEqualTo(Map.of("INSERT OK", 200));
    }

    /** YCSB derives values from key and field, and verifies them on reads. */
    @Test
    void ycsb() throws Exception {
        assertThat(ycsb("a", "-load")).isEqualTo(Map.of("INSERT OK", 200));

        everyOperationSucceeds("a", "UPDATE OK");
        everyOperationSucceeds("b", "UPDATE OK");
        assertThat(ycsb("c", "-t")).isEqualTo(Map.of("READ OK", 300, "VERIFY OK", 300));
        everyOperationSucceeds("d", "INSERT OK");
        // Every operation includes a read, and half of them an update.
        assertThat(ycsb("f", "-t"))
                .containsOnlyKeys("READ OK", "VERIFY OK", "UPDATE OK")
                .containsEntry("READ OK", 300)
                .containsEntry("VERIFY OK", 300);
        assertThat(ycsb("c", "-t", "-p", "readproportion=0", "-p", "scanproportion=1"))
                .as("workload E")
                .isEqualTo(Map.of("SCAN NOT_IMPLEMENTED", 300));
    }

    @Test
    void ycsbStaysOutOfTheProgramsClassPaths() throws Exception {
        for (String file : List.of("cli/target/kvctl.classpath", "node/server/target/kvnode.classpath")) {
            assertThat(Files.readString(REPOSITORY.resolve(file)).split(File.pathSeparator))
                    .as(file)
                    .noneMatch(jar -> jar.contains("site/ycsb") || jar.contains("quorate-ycsb"));
        }
        assertThatThrownBy(() -> Class.forName("site.ycsb.DB")).isInstanceOf(ClassNotFoundException.class);
    }

    private static void everyOperationSucceeds(String workload, String write) throws Exception {
        Map<String, Integer> outcomes = ycsb(workload, "-t");
        assertThat(outcomes).as("workload %s", workload).containsOnlyKeys("READ OK", "VERIFY OK", write);
        assertThat(outcomes).containsEntry("VERIFY OK", outcomes.get("READ OK"));
        assertThat(outcomes.get("READ OK") + outcomes.get(write))
                .as("workload %s: %s", workload, outcomes)
                .isEqualTo(300);
    }

    /** The number of operations by kind and outcome, for example {@code READ OK}. */
    private static Map<String, Integer> ycsb(String workload, String... arguments) throws Exception {
        return ycsb(cluster, Map.of(), workload, arguments);
    }

    private static Map<String, Integer> ycsb(
            Cluster nodes, Map<String, String> variables, String workload, String... arguments) throws Exception {
        List<String> command =
                new ArrayList<>(List.of(EXAMPLES.resolve("ycsb/run.sh").toString()));
        command.addAll(List.of(arguments));
        command.addAll(List.of(
                "-P",
                EXAMPLES.resolve("ycsb/workloads/" + workload + ".properties").toString()));
        for (String property : List.of(
                "quorate.nodes=" + nodes.seeds(),
                "quorate.timeout=30000",
                "recordcount=200",
                "operationcount=300",
                "threadcount=16",
                "dataintegrity=true")) {
            command.addAll(List.of("-p", property));
        }
        Map<String, String> environment = new TreeMap<>(variables);
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        environment.put("YCSB_OPTS", "-Xmx128m " + Programs.BRIEF_JVM);
        Ended run = PassingFailures.outlastProgram(
                () -> Programs.run(command, environment), ended -> ended.out().contains("Return=SERVICE_UNAVAILABLE"));
        Map<String, Integer> outcomes = new TreeMap<>();
        Matcher lines = Pattern.compile("^\\[(\\S+)], Return=(\\S+), (\\d+)$", Pattern.MULTILINE)
                .matcher(run.out());
        while (lines.find()) {
            outcomes.put(lines.group(1) + " " + lines.group(2), Integer.valueOf(lines.group(3)));
        }
        assertThat(outcomes).as("%s", run).isNotEmpty();
        return outcomes;
    }

    private static Ended run(String language, Path work) {
        Map<String, String> environment = Map.of("WORK", work.toString());
        String script = EXAMPLES.resolve(language).resolve("run.sh").toString();
        Ended example = PassingFailures.outlastProgram(() ->
                Programs.run(List.of(script, cluster.node(1).clientAddress()), environment, work, Patience.LIMIT));
        assertThat(example.exitCode()).as("%s", example).isZero();
        Ended withToken = PassingFailures.outlastProgram(() -> Programs.run(
                List.of(script, secure.seeds().replace("127.0.0.1", "localhost")),
                withCredentials(environment),
                work,
                Patience.LIMIT));
        assertThat(withToken.out()).as("%s", withToken).contains("RIGHT_MISSING", "after delete: []");
        return example;
    }

    private static Map<String, String> withCredentials(Map<String, String> environment) {
        Map<String, String> all = new TreeMap<>(environment);
        all.putAll(credentials);
        return all;
    }

    /** With Java, and the compiler of the protocol that Maven has loaded, as a user would have them. */
    private static String path() throws IOException {
        Path protoc = folder.resolve("bin/protoc");
        if (!Files.exists(protoc)) {
            Files.createDirectories(protoc.getParent());
            try (DirectoryStream<Path> found =
                    Files.newDirectoryStream(Path.of(System.getProperty("protoc")), "*.exe")) {
                Files.copy(found.iterator().next(), protoc);
            }
            assertThat(protoc.toFile().setExecutable(true)).isTrue();
        }
        return protoc.getParent() + ":" + System.getProperty("java.home") + "/bin:" + System.getenv("PATH");
    }

    private static Ended shell(String script, Path work) throws IOException, InterruptedException {
        return succeeded(runScript(script, work));
    }

    private static Ended runScript(String script, Path work) throws IOException, InterruptedException {
        Map<String, String> environment = withCredentials(Map.of(
                "PATH",
                work.resolve("bin") + ":" + path(),
                "JDK_JAVA_OPTIONS",
                Programs.BRIEF_JVM,
                "npm_config_audit",
                "false",
                "PIP_DISABLE_PIP_VERSION_CHECK",
                "1",
                "QUORATE",
                REPOSITORY.toString(),
                "PROTO",
                REPOSITORY.resolve("proto/src/main/proto").toString()));
        return Programs.run(List.of("sh", "-ec", script), environment, work, Tools.INSTALL_PATIENCE);
    }

    /** Skips the test if the script has ended with {@link #OUT_OF_REACH}; any other failure is one. */
    private static Ended succeeded(Ended ended) {
        assumeThat(ended.exitCode())
                .as("skipped: a package registry is out of reach:\n%s", ended)
                .isNotEqualTo(OUT_OF_REACH);
        assertThat(ended.exitCode()).as("%s", ended).isZero();
        return ended;
    }
}
