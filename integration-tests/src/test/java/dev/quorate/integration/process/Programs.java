package dev.quorate.integration.process;

import dev.quorate.testing.Patience;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs kvctl and kvnode as users do, but from the class path of this build, with small heaps and the quick compiler, since many of them share two
 * cores with the tests.
 */
public final class Programs {
    public static final String KVNODE = "dev.quorate.server.app.Kvnode";
    static final String KVCTL = "dev.quorate.cli.Kvctl";

    /** The class path of the working tree, without the tests. */
    public static final String THIS_RELEASE = Arrays.stream(
                    System.getProperty("java.class.path").split(File.pathSeparator))
            .filter(entry -> !entry.endsWith("test-classes") && !entry.endsWith("-tests.jar"))
            .collect(Collectors.joining(File.pathSeparator));

    /** Options that only save time. The root {@code pom.xml} explains them. */
    private static final List<String> QUICK_START = Stream.of(
                    System.getProperty("test.quick.start", "").split(" "))
            .filter(option -> !option.isEmpty())
            .toList();

    /** For a JVM that a script starts and that ends within seconds. */
    public static final String BRIEF_JVM =
            "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-UsePerfData " + String.join(" ", QUICK_START);

    /** For {@code KVCTL_OPTS}: the options that the build has chosen for launchers, none of which could hide a wrong one of theirs. */
    public static final String LAUNCHER_OPTIONS = System.getenv().getOrDefault("KVNODE_OPTS", "");

    /** A node of a test spends a third of its start on compiling. With less inlining that is cheaper, so methods can leave the interpreter sooner. */
    private static final List<String> BRIEF_NODE = QUICK_START.isEmpty()
            ? List.of()
            : List.of("-XX:C1MaxInlineSize=10", "-XX:C1MaxInlineLevel=3", "-XX:CompileThresholdScaling=0.4");

    private Programs() {}

    /** Exit code and output of a program. */
    public record Ended(List<String> command, int exitCode, String out, String err) {
        public String said() {
            return out + err;
        }

        @Override
        public String toString() {
            return String.join(" ", command) + "\nexit code " + exitCode + "\n" + out + err;
        }
    }

    public static List<String> kvnode(String... arguments) {
        return kvnodeOf(THIS_RELEASE, arguments);
    }

    /** For a node with the default sizes of its tables and queues. */
    public static List<String> largeKvnode() {
        List<String> flags = new ArrayList<>(List.of("-Xmx512m", "-XX:MaxDirectMemorySize=288m"));
        flags.addAll(ClassArchive.flagsFor(THIS_RELEASE));
        return server(THIS_RELEASE, KVNODE, flags);
    }

    public static List<String> kvnodeOf(String classPath, String... arguments) {
        return server(classPath, KVNODE, ClassArchive.flagsFor(classPath), arguments);
    }

    /** A node of this release that collects deleted keys within seconds. Its main class is one of the tests. */
    public static List<String> quicklyCollectingKvnode(Path configuration) {
        return server(
                THIS_RELEASE
                        + File.pathSeparator
                        + Path.of("target/test-classes").toAbsolutePath(),
                "dev.quorate.server.app.QuicklyCollectingNode",
                ClassArchive.flagsFor(THIS_RELEASE),
                configuration.toString());
    }

    public static List<String> server(String classPath, String main, List<String> moreFlags, String... arguments) {
        List<String> flags = new ArrayList<>(List.of("-Xmx160m", "-XX:MaxDirectMemorySize=160m"));
        flags.addAll(BRIEF_NODE);
        flags.addAll(moreFlags);
        return java(classPath, main, "ch.qos.logback.classic.spi.LogbackServiceProvider", flags, arguments);
    }

    public static List<String> kvctl() {
        return java(
                THIS_RELEASE,
                KVCTL,
                "org.slf4j.nop.NOPServiceProvider",
                Stream.concat(Stream.of("-Xmx128m"), ClassArchive.flagsFor(THIS_RELEASE).stream())
                        .toList());
    }

    public static Ended kvctl(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(kvctl());
        command.addAll(Arrays.asList(arguments));
        return run(command, Map.of());
    }

    /** The class path has the logging of both programs, so each gets the name of its own configuration. */
    private static List<String> java(
            String classPath, String main, String logging, List<String> flags, String... arguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData", "-Xshare:auto"));
        // Those of the tests' own JVM. All programs need the same ones, since they share an archive of classes.
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(flag -> flag.matches("--(add-opens|enable-native-access|sun-misc-unsafe-memory-access)=.*"))
                .forEach(command::add);
        command.addAll(QUICK_START);
        command.addAll(flags);
        command.addAll(List.of("-Dslf4j.provider=" + logging, "-Dslf4j.internal.verbosity=WARN"));
        command.addAll(List.of("-cp", classPath, main));
        command.addAll(Arrays.asList(arguments));
        return command;
    }

    /** {@code QUORATE_LOOPS=4} runs all tests with so many loops. */
    public static boolean isOfTheShell(String variable) {
        return variable.startsWith("KVCTL_") || variable.startsWith("QUORATE_") && !variable.equals("QUORATE_LOOPS");
    }

    public static Ended run(List<String> command, Map<String, String> environment)
            throws IOException, InterruptedException {
        return run(command, environment, Path.of(".").toAbsolutePath(), Patience.LIMIT);
    }

    public static Ended run(List<String> command, Map<String, String> environment, Path directory, Duration patience)
            throws IOException, InterruptedException {
        // Files, not pipes: background processes of the program would keep a pipe open.
        File out = File.createTempFile("quorate", ".out");
        File err = File.createTempFile("quorate", ".err");
        try {
            ProcessBuilder builder = new ProcessBuilder(command)
                    .directory(directory.toFile())
                    .redirectInput(new File("/dev/null"))
                    .redirectOutput(out)
                    .redirectError(err);
            // Variables of the developer's shell must not change the test.
            builder.environment().keySet().removeIf(Programs::isOfTheShell);
            // Nor may the developer's kvctl find the clusters of tests.
            builder.environment()
                    .put(
                            "XDG_STATE_HOME",
                            Path.of("target/state").toAbsolutePath().toString());
            builder.environment().putAll(environment);
            // Otherwise Go's cache serves only builds in the same folder, and tests build in temporary ones.
            builder.environment().merge("GOFLAGS", "-trimpath", (own, added) -> own + " " + added);
            Process process = builder.start();
            Orphans.started(process);
            boolean inTime = process.waitFor(patience.toMillis(), TimeUnit.MILLISECONDS);
            if (!inTime) {
                process.destroyForcibly().waitFor();
            }
            Ended ended = new Ended(
                    command,
                    process.exitValue(),
                    Files.readString(out.toPath(), StandardCharsets.UTF_8),
                    Files.readString(err.toPath(), StandardCharsets.UTF_8));
            if (!inTime) {
                throw new AssertionError("not over after " + patience + ": " + ended);
            }
            return ended;
        } finally {
            Files.delete(out.toPath());
            Files.delete(err.toPath());
        }
    }
}
