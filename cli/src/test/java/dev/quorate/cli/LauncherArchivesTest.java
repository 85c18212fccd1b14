package dev.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When the launcher of a package makes class archives and AOT caches, and when it uses them. */
@StartsProcesses
class LauncherArchivesTest extends LauncherChecks {
    @Test
    @Tag("full")
    void aClassArchiveThatDoesNotFitIsMadeAgain() throws Exception {
        Path command = installed();
        run(command);
        Path jar = command.resolveSibling("../lib/gson.jar");
        Files.setLastModifiedTime(jar, FileTime.from(Instant.now().plusSeconds(1000)));
        assertThat(run(command).output()).startsWith(PREPARING);
        assertThat(run(command).output()).startsWith("-XX:SharedArchiveFile=");

        Path moved = Files.move(folder.resolve("usr/lib and more"), folder.resolve("moved"));
        Path cache = folder.resolve(".cache/quorate");
        Files.createDirectories(Path.of(cache + moved.toString()));
        Files.move(
                Path.of(cache + folder.toString(), "usr/lib and more/bin"), Path.of(cache + moved.toString(), "bin"));
        assertThat(run(moved.resolve("bin/kvctl")).output()).startsWith(PREPARING);
        assertThat(run(moved.resolve("bin/kvctl")).output()).startsWith("-XX:SharedArchiveFile=");
    }

    @Test
    void withoutAClassArchiveACommandRunsAllTheSame() throws Exception {
        Path command = installed();
        Result first = run(command, "BROKEN=yes");
        assertThat(first.exitCode()).isZero();
        assertThat(first.output())
                .contains("kvctl: kvctl starts slower, because its class archive could not be made: see ")
                .endsWith("get\nhello\n");
        assertThat(run(command, "BROKEN=yes").output()).startsWith("-Xmx").endsWith("get\nhello\n");
    }

    @Test
    void aCommandDoesNotWaitForTheArchiveThatAnotherOneMakes() throws Exception {
        Path command = installed();
        Path lock = Files.createDirectories(Path.of(folder + "/.cache/quorate" + command.getParent(), "archives.lock"));
        Files.writeString(lock.resolve("pid"), ProcessHandle.current().pid() + "\n");
        Result result = run(command);
        assertThat(result.exitCode()).isZero();
        assertThat(result.output()).startsWith("-Xmx").endsWith("get\nhello\n");
        assertThat(lock).exists();
    }

    private Path installedWithJava25() throws Exception {
        Path command = installed();
        Files.writeString(folder.resolve("jdk/release"), "JAVA_VERSION=\"25.0.3\"\n");
        return command;
    }

    @Test
    @Tag("full")
    void fromJava25OnAPackageMakesAotCachesInTheBackground() throws Exception {
        Path command = installedWithJava25();
        Path state = Path.of(folder + "/.cache/quorate" + command.getParent());
        Path hold = Files.createFile(folder.resolve("hold"));
        try {
            assertThat(run(command).output()).startsWith("-Xmx").endsWith("get\nhello\n");
        } finally {
            Files.delete(hold);
        }

        await().until(() ->
                Files.exists(state.resolve("kvnode-25.0.3.aot")) && Files.notExists(state.resolve("archives.lock")));

        assertThat(run(command).output())
                .startsWith("-XX:AOTCache=" + state + "/kvctl-25.0.3.aot\n")
                .doesNotContain("SharedArchiveFile");
        assertThat(state.resolve("kvctl-25.0.3.aot")).content().contains("-XX:-AOTAdapterCaching");
        assertThat(state.resolve("kvnode-25.0.3.aot"))
                .content()
                .contains("-XX:FreqInlineSize", "-XX:-AOTAdapterCaching");
        assertThat(state.resolve("kvnode-25.0.3.log")).content().contains("-XX:AOTMode=record", "\nprofiles\n");
    }

    /** As the Debian package does when it is installed. */
    @Test
    void aCommandWaitsForAotCachesIfAskedAndTakesNoneThatIsOutdated() throws Exception {
        Path command = installedWithJava25();
        assertThat(run(command, "KVCTL_BUILD=wait").output()).startsWith(PREPARING + "-XX:AOTCache=");
        assertThat(run(command, "KVCTL_BUILD=never").output()).startsWith("-XX:AOTCache=");

        Files.writeString(folder.resolve("jdk/release"), "JAVA_VERSION=\"25.0.4\"\n");
        assertThat(run(command, "KVCTL_BUILD=never").output()).startsWith("-Xmx");

        Files.writeString(folder.resolve("jdk/release"), "JAVA_VERSION=\"25.0.3\"\n");
        Files.setLastModifiedTime(
                command.resolveSibling("../lib/gson.jar"),
                FileTime.from(Instant.now().plusSeconds(1000)));
        assertThat(run(command, "KVCTL_BUILD=never").output()).startsWith("-Xmx");
    }

    @ParameterizedTest
    @CsvSource({
        "25, KVNODE_OPTS, -XX:+UseG1GC -Xmx4g, -XX:AOTCache=file",
        "25, KVNODE_OPTS, -XX:AOTMode=on, -XX:AOTCache=file",
        "25, KVNODE_OPTS, -XX:+UseZGC, ''",
        "25, KVNODE_OPTS, -XX:+UseCompactObjectHeaders, ''",
        "25, KVNODE_OPTS, -Xshare:off, ''",
        "25, KVNODE_OPTS, -XX:SharedArchiveFile=own.jsa, ''",
        "25, KVNODE_OPTS, -XX:AOTCacheOutput=own.aot, ''",
        "25, JAVA_TOOL_OPTIONS, -javaagent:agent.jar, ''",
        "25, JDK_JAVA_OPTIONS, @options, ''",
        "24, KVNODE_OPTS, -XX:+UseZGC, -XX:SharedArchiveFile=file"
    })
    void anAotCacheIsLeftOutBesideOptionsThatContradictIt(int java, String variable, String options, String chosen)
            throws Exception {
        String choose = "archive=file; flags=${KVNODE_OPTS-}; choose_archive_option; echo \"$archive_option\"";

        assertThat(launcher(ROOT, Map.of(variable, options), "java_version=" + java + "; " + choose))
                .isEqualTo(new Result(0, chosen + "\n"));
    }

    /** The Debian package has them. */
    @Test
    void classArchivesForAllUsersAreTaken() throws Exception {
        Path command = installed();
        Path shared =
                Files.createDirectory(command.resolveSibling("../archives").normalize());
        assertThat(run(command).output()).startsWith(PREPARING + "-XX:SharedArchiveFile=" + shared);
        // As for a user who cannot write there.
        Path launcher = command.resolveSibling("../lib/installed.sh");
        Files.writeString(launcher, Files.readString(launcher).replace("[ ! -w ", "[ x != "));
        assertThat(run(command).output()).startsWith("-XX:SharedArchiveFile=" + shared);
    }
}
