package dev.quorate.redis.scripts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.gateway.refusals.Refusal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What depends on a whole process: its end, its heap, its locale and its temporary folder. */
@Tag("full")
class OwnProcessTest {
    private static final String FILL_CACHE = "fill the cache";
    private static final String BACKTRACKING = "return ('a'):rep(200):find(('a*'):rep(30) .. 'b')";

    @TempDir
    private Path folder;

    private final ProcessBuilder command = new ProcessBuilder().redirectErrorStream(true);

    /** Prints the reply of one script. */
    public static void main(String[] arguments) {
        try (OneKey key = arguments[0].equals(BACKTRACKING) ? new OneKey(Watchdog::ofCallingThread) : new OneKey()) {
            for (int n = 0; arguments[0].equals(FILL_CACHE) && n < 1000; n++) {
                key.call("SCRIPT", "LOAD", "return " + n + " ".repeat(65_000));
            }
            System.out.println(key.eval(arguments[0].equals(FILL_CACHE) ? "return 1" : arguments[0]));
        } catch (Refusal refusal) {
            System.out.println(refusal.getMessage());
        }
    }

    @Test
    void aPatternThatBacktracksEndsTheProcess() throws Exception {
        assertThat(run(BACKTRACKING, 1))
                .contains("the script " + ScriptsTest.digest(BACKTRACKING) + " has computed for 5 seconds");
    }

    @Test
    void aSmallHeapHoldsFewerScriptsAndSmallerResults() throws Exception {
        assertThat(run(FILL_CACHE, 0)).contains(":1");
        assertThat(run("local s, t = ('x'):rep(1e6), {} for i = 1, 15 do t[i] = s end return t", 0))
                .contains("result takes at least");
    }

    @Test
    void numbersHaveAPointInALocaleWithCommas() throws Exception {
        assumeTrue(Files.exists(Path.of("/usr/share/i18n/locales/de_DE")), "needs the sources of glibc's locales");
        Process define = new ProcessBuilder(
                        "localedef",
                        "-i",
                        "de_DE",
                        "-f",
                        "ISO-8859-1",
                        folder.resolve("de_DE").toString())
                .start();
        assertThat(define.waitFor()).isZero();
        command.environment().putAll(Map.of("LOCPATH", folder.toString(), "LC_ALL", "de_DE"));

        assertThat(run("return tostring(1 / 2 + '0.25')", 0)).contains("$0.75");
    }

    @Test
    void aTemporaryFolderThatIsMissingGivesTheNextStep() throws Exception {
        command.environment().put("JDK_JAVA_OPTIONS", "-Djava.io.tmpdir=" + folder.resolve("missing"));

        assertThat(run("return 1", 0)).contains("cannot load Lua from " + folder.resolve("missing"), "KVCTL_OPTS");
    }

    private String run(String script, int exitCode) throws IOException, InterruptedException {
        Path output = folder.resolve("output");
        Process process = command.command(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx32m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-cp",
                        System.getProperty("java.class.path"),
                        getClass().getName(),
                        script)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor()).as(Files.readString(output)).isEqualTo(exitCode);
            return Files.readString(output);
        } finally {
            process.destroyForcibly();
        }
    }
}
