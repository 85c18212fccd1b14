package dev.quorate.integration.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.integration.process.DevPorts;
import dev.quorate.integration.process.InProcessKvctl;
import dev.quorate.integration.process.Programs;
import dev.quorate.integration.process.Programs.Ended;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Like {@link StorageFormatIT}, for linked clusters. Their data has the ports of the proxy between them, so {@code kvctl dev} has to start them. */
@ExtendWith(DevPorts.class)
final class LinkedFormatIT {
    private static final Duration POLL = Duration.ofMillis(250);

    @TempDir
    private Path folder;

    @AfterEach
    void nothingIsLeftRunning() {
        kvctl("dev", "down");
    }

    /** Commit e79b3bf6 wrote two linked clusters while they were cut apart. East has its marks in LMDB; west was killed, and has them in its log. */
    @Test
    void sendsTheMarkedKeysOfFormat2() throws Exception {
        StorageFormatIT.unpack("2", folder);
        up();
        kvctl("dev", "heal", "--wait", Patience.LIMIT.toSeconds() + "s");
        for (String cluster : List.of("east", "west")) {
            assertThat(kvctl("get", "cart", "--cluster", cluster)).contains("book", "lamp");
            assertThat(kvctl("get", "before", "--cluster", cluster)).contains("the cut");
            String compared = await().pollInterval(POLL)
                    .ignoreException(AssertionError.class)
                    .until(() -> kvctl("link", "status", "--cluster", cluster), status -> status.contains(" ago "));
            assertThat(compared).as("no comparison had to find a key").containsPattern("ago +0 keys");
        }
        kvctl("cluster", "upgrade", "--yes", "--cluster", "east");

        assertThat(kvctl("get", "cart", "--cluster", "east")).contains("book", "lamp");
    }

    /** Through the launcher, because the proxy that it starts gets its class path. */
    private void up() throws IOException, InterruptedException {
        String launcher = Path.of(System.getProperty("repository"), "kvctl").toString();
        List<String> command = List.of(launcher, "dev", "up", "--wait", Patience.LIMIT.toSeconds() + "s");
        assertThat(outOf(Programs.run(command, environment(), folder, Patience.LIMIT.multipliedBy(3))))
                .contains("n1");
    }

    private String kvctl(String... arguments) {
        return outOf(InProcessKvctl.run(folder, environment(), arguments));
    }

    private Map<String, String> environment() {
        return Map.of(
                "KVCTL_HOME",
                System.getProperty("repository"),
                "KVCTL_DEV_DIR",
                folder.toString(),
                "KVCTL_TIMEOUT",
                Patience.LIMIT.toSeconds() + "s",
                "KVCTL_BUILD",
                "never",
                "KVNODE_BUILD",
                "never");
    }

    private static String outOf(Ended ended) {
        assertThat(ended.exitCode()).as("%s", ended).isZero();
        return ended.out();
    }
}
