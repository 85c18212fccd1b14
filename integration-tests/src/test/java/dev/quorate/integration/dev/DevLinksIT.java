package dev.quorate.integration.dev;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.cli.local.ProcessIdentity;
import dev.quorate.integration.Extended;
import dev.quorate.integration.process.DevPorts;
import dev.quorate.integration.process.Programs;
import dev.quorate.integration.process.Programs.Ended;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** {@code kvctl dev up --clusters}, with the launchers and jars of this build. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@ExtendWith(DevPorts.class)
@Extended
final class DevLinksIT {
    @TempDir
    private Path folder;

    private Ended kvctl(String line) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(
                List.of(Path.of(System.getProperty("repository"), "kvctl").toString()));
        command.addAll(List.of(line.split(" ")));
        return Programs.run(command, Map.of("KVCTL_BUILD", "never"), folder, Duration.ofMinutes(2));
    }

    private String succeeds(String line) throws IOException, InterruptedException {
        Ended ended = kvctl(line);
        assertThat(ended.exitCode()).as("%s", ended).isZero();
        return ended.said();
    }

    @AfterEach
    void nothingIsLeftRunning() throws Exception {
        kvctl("dev down --wipe");
    }

    @Test
    void secureClustersTakeOnlyTheirTokenAndAreLinkedOverTls() throws Exception {
        assertThat(succeeds("dev up --secure --clusters east,west --nodes 1")).contains("qt_", "linked: east, west");
        String asUser = "--cluster east --ca .quorate/dev/ca.crt --token-file .quorate/dev/east/token ";

        succeeds(asUser + "put alice book");
        assertThat(kvctl(asUser + "cluster status").exitCode()).as("no admin").isEqualTo(7);
        assertThat(kvctl("--cluster east --ca .quorate/dev/ca.crt get alice").exitCode())
                .as("no token")
                .isEqualTo(7);
        succeeds("link wait --cluster east --for 90s");
        assertThat(succeeds("get alice --cluster west")).contains("book");

        succeeds("dev down --wipe");
        assertThat(folder.resolve(".quorate/dev")).doesNotExist();
    }

    @Test
    void clustersAreCutApartHealedAndFoundedAnew() throws Exception {
        assertThat(succeeds("dev up --clusters east,west --nodes 1 --bucket carts"))
                .contains("linked: east, west");
        assertThat(succeeds("dev partition east west")).contains("east->west cut", "west->east cut");
        succeeds("put alice book --bucket carts --cluster east");
        succeeds("--cluster west put alice lamp --bucket carts");
        assertThat(succeeds("dev status")).contains("cluster east", "cluster west", "east->west cut");
        succeeds("dev heal");
        assertThat(succeeds("get alice --bucket carts --cluster east")).contains("book", "lamp");

        succeeds("dev down --wipe --cluster west");
        assertThat(succeeds("dev kill 1 --cluster east")).contains("kvctl dev start 1 --cluster east");
        String status = succeeds("dev up --nodes 1 -o json");
        succeeds("link wait --cluster east --for 90s");
        assertThat(succeeds("get alice --bucket carts --cluster west")).contains("book", "lamp");

        succeeds("dev down --wipe");
        assertThat(Pattern.compile("[pP]id\":(\\d+)")
                        .matcher(status)
                        .results()
                        .map(pid -> ProcessIdentity.of(Long.parseLong(pid.group(1)))))
                .hasSize(3)
                .allMatch(Optional::isEmpty);
        assertThat(folder.resolve(".quorate/dev")).doesNotExist();
    }
}
