package dev.quorate.integration.dev;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.integration.Alone;
import dev.quorate.integration.Extended;
import dev.quorate.integration.load.Trial;
import dev.quorate.integration.process.DevPorts;
import dev.quorate.integration.process.Programs;
import dev.quorate.integration.process.Programs.Ended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The page in a real browser, and {@code kvctl top} in a real terminal. Screenshots are left in {@code target}. */
@Alone
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@ExtendWith(DevPorts.class)
@Extended
final class LivePageIT {
    private static final Duration SOON = Duration.ofSeconds(30);
    private static final String NAME = "<img src=x onerror=alert(1)> &amp; ü";
    private static final String STATES =
            "[...document.querySelectorAll('#nodes tr')].map(row => row.id + ' ' + row.querySelector('strong').textContent)";

    private static final String FLOWS = "[...document.querySelectorAll('#ring .flow')].map(flow => flow.textContent)";

    @TempDir
    private Path folder;

    private Browser browser;

    private static String quoted(List<String> words) {
        return words.stream()
                .map(word -> "'" + word.replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" "));
    }

    @BeforeEach
    void launcherFromTheClassPath() throws IOException {
        Path kvnode = Files.writeString(
                folder.resolve("kvnode"),
                "#!/bin/sh\nexport LC_ALL=C.UTF-8 QUORATE_CLUSTER_NAME='" + NAME + "'\nexec "
                        + quoted(Programs.kvnode()) + " \"$@\"\n");
        Files.setPosixFilePermissions(kvnode, PosixFilePermissions.fromString("rwx------"));
    }

    @AfterEach
    void nothingIsLeftRunning() throws Exception {
        if (browser != null) {
            browser.close();
        }
        kvctl("dev", "down", "--wipe");
    }

    private Ended run(List<String> command) throws IOException, InterruptedException {
        Map<String, String> environment =
                Map.of("KVCTL_HOME", folder.toString(), "KVCTL_DEV_DIR", "dev", "TERM", "xterm", "SHELL", "/bin/sh");
        return Programs.run(command, environment, folder, Duration.ofMinutes(1));
    }

    private Ended kvctl(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(Programs.kvctl());
        command.addAll(List.of(arguments));
        return run(command);
    }

    private String succeeds(String... arguments) throws IOException, InterruptedException {
        Ended ended = kvctl(arguments);
        assertThat(ended.exitCode()).as("%s", ended).isZero();
        return ended.said();
    }

    private void awaitShown(Duration limit, String script, String expected) {
        await().atMost(limit)
                .untilAsserted(() -> assertThat(browser.evaluate(script)).matches(expected));
    }

    @Test
    void showsNodesAJoinAndAKill() throws Exception {
        browser = Browser.start(folder.resolve("profile"));
        Matcher page =
                Pattern.compile("watch it at (http://127\\.0\\.0\\.1:[0-9]+/)").matcher(succeeds("dev", "up"));
        assertThat(page.find()).isTrue();
        browser.show(1280, "light");
        browser.open(page.group(1));
        awaitShown(SOON, STATES, "n1 NORMAL,n2 NORMAL,n3 NORMAL");
        assertThat(browser.evaluate("document.querySelector('h1').textContent + document.images.length"))
                .isEqualTo(NAME + 0);

        succeeds("put", "\u001b[2J", "value");
        for (int i = 0; i < 3; i++) {
            succeeds("get", "\u001b[2J");
        }
        assertThat(succeeds("key", "hot", "--limit", "100", "-o", "json")).contains("\"key\":\"\\u001b[2J\"");
        assertThat(succeeds("key", "hot", "--limit", "100"))
                .startsWith("BUCKET")
                .doesNotContain("\u001b");

        succeeds("dev", "add", "--stage");
        awaitShown(SOON, STATES, ".*,n4 JOINING");
        awaitShown(
                SOON, "document.querySelector('#problems').textContent", ".*n4: Staged changes.*kvctl cluster plan.*");
        // Else the moves could be over before the test looks.
        succeeds("cluster", "pause");
        succeeds("cluster", "commit");
        awaitShown(SOON, FLOWS, "(256 slots from n[123] to n4,?){3}");

        succeeds("dev", "kill", "3");
        awaitShown(Trial.FULL ? Duration.ofSeconds(5) : SOON, STATES, "n1 NORMAL,n2 NORMAL,n3 DOWN,n4 NORMAL");
        assertLooksRight();
        assertSortsByKeyboard();
        assertThat(browser.errors).isEmpty();
        assertTopShowsTheSame();

        succeeds("cluster", "resume");
        awaitShown(SOON, FLOWS, "(?!.*256 slots from n1).*slots from n3 to n4");

        succeeds("dev", "kill", "1");
        awaitShown(SOON, "document.querySelector('#stale').textContent", "This node does not answer.*");
    }

    private void assertLooksRight() throws IOException {
        String background = "getComputedStyle(document.body).backgroundColor";
        String light = browser.evaluate(background);
        browser.screenshot(Path.of("target/page-1280.png"));
        browser.show(390, "dark");
        assertThat(browser.evaluate(background)).isNotEqualTo(light);
        assertThat(browser.evaluate("document.documentElement.scrollWidth")).isEqualTo("390");
        browser.screenshot(Path.of("target/page-390.png"));
    }

    private void assertSortsByKeyboard() {
        for (int presses = 0;
                !browser.evaluate("document.activeElement.textContent").equals("Moves");
                presses++) {
            assertThat(presses).isLessThan(20);
            browser.press("Tab", 9, "");
        }
        browser.press("Enter", 13, "\r");
        assertThat(browser.evaluate(STATES)).startsWith("n4 ");
    }

    private void assertTopShowsTheSame() throws IOException, InterruptedException {
        assertThat(succeeds("top", "-o", "json")).contains("\"id\":\"n3\",\"state\":\"DOWN\"", "\"to\":\"n4\"");
        if (run(List.of("sh", "-c", "script --version")).exitCode() == 0) {
            Files.writeString(folder.resolve("top"), quoted(Programs.kvctl()) + " top; stty -a\n");
            // Each key is pressed when the screen is ready for it.
            String keys =
                    "(until grep -qs 'by node' out; do sleep 0.1; done; printf m; until grep -q 'by moves' out; do sleep 0.1; done; printf q;"
                            + " until grep -q icanon out; do sleep 0.1; done)";
            run(List.of("sh", "-c", keys + " | script -qfc 'sh top' out"));
            assertThat(Files.readString(folder.resolve("out")))
                    .containsPattern("DISK\\S*\\s+n4 ")
                    .contains("DOWN", " icanon");
        }
    }
}
