package dev.quorate.integration.dev;

import static dev.quorate.integration.dev.DevFolder.line;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.cli.local.ProcessIdentity;
import dev.quorate.integration.process.Programs;
import dev.quorate.integration.process.Programs.Ended;
import dev.quorate.integration.sdk.PythonEnvironment;
import dev.quorate.integration.sdk.Sdk;
import dev.quorate.integration.sdk.TypeScriptBuild;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the tests and commands of docs/develop/testing-applications.md, each with a node of its own from {@code kvctl dev run}. */
final class DevRunPageIT {
    private static final Duration PATIENCE = Duration.ofMinutes(5);

    /** In place of Maven, which would take longer to find the SDK of this build than all these tests take. */
    private static final String JUNIT = """
            import org.junit.platform.engine.discovery.DiscoverySelectors;
            import org.junit.platform.launcher.core.*;
            import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

            class Junit {
                public static void main(String[] arguments) {
                    var listener = new SummaryGeneratingListener();
                    var tests = LauncherDiscoveryRequestBuilder.request().selectors(DiscoverySelectors.selectClass("ShopTest"));
                    LauncherFactory.create().execute(tests.build(), listener);
                    listener.getSummary().printFailuresTo(new java.io.PrintWriter(System.out, true));
                    System.out.println(listener.getSummary().getTestsSucceededCount() + " passed");
                    System.exit((int) listener.getSummary().getTotalFailureCount());
                }
            }
            """;

    @TempDir
    Path work;

    private Path shop;

    @BeforeEach
    void installKvctl() throws IOException {
        shop = Files.createDirectory(work.resolve("shop"));
        Files.createDirectory(work.resolve("tmp"));
        Files.createDirectory(work.resolve("bin"));
        program("kvctl", "exec " + line(Programs.kvctl()) + " \"$@\"");
        program("kvnode", "exec " + line(Programs.kvnode()) + " \"$@\"");
    }

    @Test
    void pytest() throws Exception {
        // PythonSdkIT installs the SDK as its page says.
        Path python = PythonEnvironment.withSdk(shop, "pytest");
        program("pytest", "exec " + line(List.of(python.toString(), "-m", "pytest")) + " \"$@\"");
        assertThat(runSection("pytest")).contains("2 passed");
    }

    @Test
    void junit() throws Exception {
        Path launcher = Path.of(Class.forName("org.junit.platform.launcher.Launcher")
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        String classPath = ".:" + launcher + ":" + Programs.THIS_RELEASE;
        String jdk = System.getProperty("java.home") + "/bin/";
        Files.writeString(shop.resolve("Junit.java"), JUNIT);
        program(
                "mvn",
                line(List.of(jdk + "javac", "-J-XX:TieredStopAtLevel=1", "-proc:none", "-cp", classPath, "-d", "."))
                        + " Junit.java src/test/java/*.java && "
                        + line(List.of(jdk + "java")) + " " + Programs.BRIEF_JVM + " "
                        + line(List.of("-cp", classPath, "Junit")));

        assertThat(runSection("JUnit")).contains("1 passed");
    }

    @Test
    void go() throws Exception {
        String commands = Sdk.GO.recipe().commands().replace("go run cart.go", "rm cart.go");
        assumeTrue(Sdk.GO.install(work, "", commands) != null, "Go or its registry is missing");

        assertThat(runSection("Go")).containsPattern("ok\\s+shop");
    }

    @Test
    void node() throws Exception {
        // TypeScriptSdkIT installs the SDK as its page says.
        Path modules = Files.createDirectory(shop.resolve("node_modules"));
        Files.createSymbolicLink(modules.resolve("quorate"), TypeScriptBuild.ofToday());
        assertThat(runSection("Node.js")).contains("pass 1");
    }

    @Test
    void aTestCanRestartItsNodeAndItsFailureIsTheExitCode() throws Exception {
        Ended ended = run("""
                KVCTL_CA=production.crt kvctl dev run --wait 3m --bucket prices:latest,changes=1h -- sh -ec '
                    kvctl dev kill 1; kvctl dev start 1 --wait 3m; cat $KVCTL_DEV_DIR/cluster.json >cluster.json
                    kvctl put pen 2 -b prices; kvctl watch -b prices --existing --until-complete; exit 7'
                """);

        assertThat(ended.exitCode()).as("%s", ended).isEqualTo(7);
        assertThat(ended.out()).contains("put\tpen\t2\n");
        assertThat(ProcessIdentity.of(nodeInTheCopy())).isEmpty();
        assertThat(work.resolve("tmp")).isEmptyDirectory();
    }

    @Test
    void aRunCanTakeLargerValues() throws Exception {
        Files.writeString(shop.resolve("page"), "x".repeat(1_000_000));
        Ended ended = run("""
                kvctl dev run --wait 3m --max-record 1MiB -- sh -ec '
                    kvctl put home @page; kvctl get home >copy
                    kvctl dev up --max-record 1MiB; kvctl dev up --max-record 64KiB'
                """);

        assertThat(ended.exitCode()).as("%s", ended).isEqualTo(6);
        assertThat(ended.err()).contains("takes records of up to 1MiB, not 64KiB");
        assertThat(Files.readString(shop.resolve("copy")).strip()).hasSize(1_000_000);
    }

    @Test
    void theNodeDoesNotOutliveAKilledRun() throws Exception {
        Ended ended = run(
                "exec kvctl dev run --wait 3m -- sh -c 'cat $KVCTL_DEV_DIR/cluster.json >cluster.json; kill -9 $PPID'");

        assertThat(ended.exitCode()).as("%s", ended).isEqualTo(137);
        long node = nodeInTheCopy();
        await().until(() -> ProcessIdentity.of(node).isEmpty());
    }

    private long nodeInTheCopy() throws IOException {
        Matcher pid = Pattern.compile("\"pid\":(\\d+)").matcher(Files.readString(shop.resolve("cluster.json")));
        assertThat(pid.find()).isTrue();
        return Long.parseLong(pid.group(1));
    }

    /** Saves the test of this section of the page, runs the command below it, and returns the output. */
    private String runSection(String title) throws IOException, InterruptedException {
        Matcher section = Pattern.compile(
                        "(?s)\n## " + title + "\n\nSave this as `(.*?)`.*?```\\w+\n(.*?)```\n\n    (.*?)\n")
                .matcher(Files.readString(Sdk.REPOSITORY.resolve("docs/develop/testing-applications.md")));
        assertThat(section.find()).as(title).isTrue();
        Path file = shop.resolve(section.group(1));
        Files.createDirectories(file.getParent());
        Files.writeString(file, section.group(2));

        Ended ended = run(section.group(3).replace("dev run ", "dev run --wait 3m "));

        assertThat(ended.exitCode()).as("%s", ended).isZero();
        assertThat(work.resolve("tmp")).isDirectoryNotContaining("glob:**/quorate-run-*");
        return ended.out();
    }

    private Ended run(String script) throws IOException, InterruptedException {
        Map<String, String> variables = Map.of(
                "PATH",
                work.resolve("bin") + ":" + shop.resolve("venv/bin") + ":" + System.getenv("PATH"),
                "KVCTL_HOME",
                work.resolve("bin").toString(),
                "KVCTL_TIMEOUT",
                "30s",
                // Else Go first analyses all packages that the SDK needs.
                "GOFLAGS",
                "-vet=off",
                "TMPDIR",
                work.resolve("tmp").toString());
        return Programs.run(List.of("sh", "-c", script), variables, shop, PATIENCE);
    }

    private void program(String name, String script) throws IOException {
        DevFolder.program(work.resolve("bin").resolve(name), script);
    }
}
