package dev.quorate.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code ./kvctl} builds in a checkout, and when. Scripts stand in for Maven, Java and {@code nice}. */
@StartsProcesses
final class CheckoutLauncherTest {
    private static final String ARCHIVE = "-XX:SharedArchiveFile=";

    /** Each build dates its jars a day later than the one before, since two builds here may fall into the same tick of the clock. */
    private static final String MAVEN = """
            echo "$*" >>builds
            jar() { mkdir -p $1/target; touch -t 200001$((9 + $(wc -l <builds)))0000 $1/target/quorate-$2-1.jar; echo "$PWD/pom.xml" >$1/target/$3.classpath; }
            jar cli cli kvctl
            jar node/server server kvnode
            case $* in *benchmarks*) jar benchmarks benchmarks kvctl-tools ;; esac
            """;

    private static final String JAVA = """
            case " $* " in *" -Xshare:dump "* | *" -XX:AOTMode=create "*)
                : >"$CHECKOUT/dumping"
                while [ -e "$CHECKOUT/hold" ]; do sleep 0.1; done
                [ ! -e "$CHECKOUT/broken" ] || exit 1
                for a; do case $a in -XX:SharedArchiveFile=* | -XX:AOTCache=*) echo classes >"${a#*=}" ;; esac; done ;;
            esac
            echo "$*"
            """;

    /** The job neither waits for its caller nor runs at a low priority here. */
    private static final String NICE = """
            shift 2
            "$1" "$2" "$3" "$4" "$5" "$6" "$7" ''
            echo >>"$CHECKOUT/ended"
            """;

    private Path home;
    private int jobs;

    @BeforeEach
    void checkOut(@TempDir Path temporary) throws IOException {
        home = temporary.toRealPath();
        for (String file : List.of("kvctl", "cli/src/main/launcher/launcher.sh")) {
            script(file, Files.readString(Path.of("..", file)));
        }
        script("mvnw", MAVEN);
        script("jdk/bin/java", JAVA);
        script("jdk/bin/javac", "");
        script("jdk/bin/nice", NICE);
        Files.writeString(home.resolve("jdk/release"), "JAVA_VERSION=\"17\"\n");
        Files.setLastModifiedTime(Files.createFile(home.resolve("pom.xml")), FileTime.fromMillis(0));
        Files.createFile(home.resolve("ended"));
    }

    @AfterEach
    void letTheJobsEnd() throws IOException {
        Files.deleteIfExists(home.resolve("hold"));
        await().until(() -> Files.readAllLines(home.resolve("ended")).size() == jobs);
    }

    @Test
    void aCommandStartsWithoutTheClassArchiveAndALaterOneHasIt() throws Exception {
        Files.createFile(home.resolve("hold"));
        assertThat(kvctlWithJob("get")).doesNotContain(ARCHIVE);

        letTheJobsEnd();

        assertThat(kvctl("get")).contains(ARCHIVE + home + "/target/launcher/kvctl-17.jsa");
        assertThat(home.resolve("target/launcher/kvnode-17.jsa")).exists();
    }

    @Test
    @Tag("full")
    void fromJava25OnTheJobMakesAotCachesWhichABuildRemoves() throws Exception {
        Files.writeString(home.resolve("jdk/release"), "JAVA_VERSION=\"25\"\n");
        Files.createFile(home.resolve("hold"));
        assertThat(kvctlWithJob("get")).doesNotContain("AOTCache");
        letTheJobsEnd();

        assertThat(kvctl("get"))
                .contains("-XX:AOTCache=" + home + "/target/launcher/kvctl-25.aot")
                .doesNotContain(ARCHIVE);
        assertThat(home.resolve("target/launcher/kvnode-25.aot")).exists();

        Files.createFile(home.resolve("hold"));
        Files.delete(home.resolve("target/launcher/built"));
        assertThat(kvctlWithJob("get")).contains("building").doesNotContain("AOTCache");
        assertThat(home.resolve("target/launcher/kvnode-25.aot")).doesNotExist();
    }

    @Test
    void aBuildDoesNotWaitForTheArchiveAndOutdatesIt() throws Exception {
        Files.createFile(home.resolve("hold"));
        kvctlWithJob("get");
        await().until(() -> Files.exists(home.resolve("dumping")));

        Files.delete(home.resolve("target/launcher/built"));
        assertThat(kvctlWithJob("get")).contains("building");
        await("the second job finds the lock taken").until(() -> Files.size(home.resolve("ended")) > 0);
        letTheJobsEnd();

        assertThat(home.resolve("target/launcher/kvctl-17.jsa")).exists();
        assertThat(kvctlWithJob("get")).doesNotContain(ARCHIVE);
    }

    @Test
    void aFailedArchiveIsTriedAgainAfterAnHour() throws Exception {
        Files.createFile(home.resolve("broken"));
        kvctlWithJob("get");
        letTheJobsEnd();
        Files.delete(home.resolve("broken"));
        assertThat(kvctl("get")).doesNotContain(ARCHIVE);

        Files.setLastModifiedTime(
                home.resolve("target/launcher/kvctl-17.off"),
                FileTime.from(Instant.now().minus(Duration.ofMinutes(62))));
        kvctlWithJob("get");
        letTheJobsEnd();

        assertThat(kvctl("get")).contains(ARCHIVE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"-o json sim", "--help", "completion bash"})
    @Tag("full")
    void theToolsAreBuiltWhenACommandFirstNeedsThem(String command) throws Exception {
        assertThat(kvctlWithJob("put bench sim")).doesNotContain("benchmarks");
        letTheJobsEnd();
        assertThat(kvctl("--version")).doesNotContain("building");

        assertThat(kvctlWithJob(command)).contains("adds the commands bench and sim", "quorate-benchmarks-1.jar");
        letTheJobsEnd();

        assertThat(kvctl(command)).doesNotContain("building");
        assertThat(Files.readAllLines(home.resolve("builds"))).hasSize(2);
    }

    @Test
    void aMeasurementBeginsOnlyWhenBothArchivesAreMade() throws Exception {
        assertThat(kvctl("bench")).contains("quorate-benchmarks-1.jar", ARCHIVE);
        assertThat(home.resolve("target/launcher/kvnode-17.jsa")).exists();
    }

    @Test
    void addingTheToolsRemovesNoJar() throws Exception {
        kvctlWithJob("get");
        letTheJobsEnd();
        Path jar = Files.createFile(home.resolve("node/server/target/quorate-in-use.jar"));

        kvctlWithJob("sim");

        assertThat(jar).exists();
    }

    @Test
    @Tag("full")
    void aChangedBenchmarkIsBuiltOnlyForACommandThatNeedsIt() throws Exception {
        kvctlWithJob("sim");
        letTheJobsEnd();
        Files.setLastModifiedTime(
                Files.createFile(home.resolve("benchmarks/pom.xml")),
                FileTime.from(Instant.now().plusSeconds(3600)));

        assertThat(kvctl("get")).doesNotContain("building");
        assertThat(kvctlWithJob("sim")).contains("building (sources changed)");
    }

    /** After a loss of power, a stamp or an archive that has its name must also have its content. */
    @Test
    void theStampOfABuildAndAnArchiveGetTheirNamesBetweenTwoSyncs() throws Exception {
        script("jdk/bin/sync", """
                for file; do [ ! -e "$file" ] || echo "sync ${file#"$CHECKOUT"/}"; done >>"$CHECKOUT/steps"
                """);
        script("jdk/bin/mv", """
                echo "name ${2#"$CHECKOUT"/}" >>"$CHECKOUT/steps"
                command -p mv "$@"
                """);
        kvctlWithJob("get");
        letTheJobsEnd();

        List<String> steps = Files.readAllLines(home.resolve("steps"));
        assertThat(steps.subList(0, steps.indexOf("name target/launcher/built")))
                .contains(
                        "sync cli/target/quorate-cli-1.jar",
                        "sync cli/target/kvctl.classpath",
                        "sync cli/target",
                        "sync node/server/target/quorate-server-1.jar",
                        "sync node/server/target/kvnode.classpath",
                        "sync node/server/target",
                        "sync target/launcher/building");
        assertThat(steps).containsSequence("name target/launcher/built", "sync target/launcher");
        for (String program : List.of("kvctl", "kvnode")) {
            assertThat(steps)
                    .containsSequence(
                            "sync target/launcher/" + program + "-17.recording",
                            "sync target/launcher/" + program + "-17.jsa.classpath",
                            "name target/launcher/" + program + "-17.jsa",
                            "sync target/launcher");
        }
    }

    @Test
    void aSyncThatFailsStopsNeitherTheBuildNorTheArchive() throws Exception {
        script("jdk/bin/sync", "exit 1");
        kvctlWithJob("get");
        letTheJobsEnd();

        assertThat(kvctl("get")).contains(ARCHIVE).doesNotContain("building");
    }

    private String kvctlWithJob(String arguments) throws Exception {
        jobs++;
        return kvctl(arguments);
    }

    /** Reads the output to its end, so it hangs if the job keeps a stream open. */
    private String kvctl(String arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(home + "/kvctl"));
        command.addAll(List.of(arguments.split(" ")));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> name.startsWith("KVCTL_"));
        builder.environment().put("JAVA_HOME", home + "/jdk");
        builder.environment().put("CHECKOUT", home.toString());
        builder.environment().put("PATH", home + "/jdk/bin:" + System.getenv("PATH"));
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }

    private void script(String name, String text) throws IOException {
        Path file = home.resolve(name);
        Files.createDirectories(file.getParent());
        assertThat(Files.writeString(file, "#!/bin/sh\n" + text).toFile().setExecutable(true))
                .isTrue();
    }
}
