package dev.quorate.integration.dev;

import static dev.quorate.integration.process.Complaints.assertComplains;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import dev.quorate.integration.Extended;
import dev.quorate.integration.process.DevPorts;
import dev.quorate.integration.process.Programs;
import dev.quorate.integration.process.Programs.Ended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Two projects on one machine: a command in one folder never acts on the cluster of the other. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@ExtendWith(DevPorts.class)
@Extended
final class TwoFoldersIT {
    @TempDir
    private Path temporary;

    private Path shop;
    private Path blog;

    @BeforeEach
    void launcherFromTheClassPath() throws IOException {
        String command = Programs.kvnode().stream()
                .map(word -> "'" + word.replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" "));
        Path kvnode = Files.writeString(temporary.resolve("kvnode"), "#!/bin/sh\nexec " + command + " \"$@\"\n");
        Files.setPosixFilePermissions(kvnode, PosixFilePermissions.fromString("rwx------"));
        shop = Files.createDirectory(temporary.resolve("shop"));
        blog = Files.createDirectory(temporary.resolve("blog"));
    }

    @AfterEach
    void nothingIsLeftRunning() throws Exception {
        kvctl(shop, "dev", "down", "--wipe");
        kvctl(blog, "dev", "down", "--wipe");
    }

    private Ended kvctl(Path folder, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(Programs.kvctl());
        command.addAll(Arrays.asList(arguments));
        return Programs.run(
                command,
                Map.of("KVCTL_HOME", temporary.toString(), "KVCTL_TIMEOUT", "20s"),
                folder,
                Duration.ofMinutes(2));
    }

    private String succeeds(Path folder, String... arguments) throws IOException, InterruptedException {
        Ended ended = kvctl(folder, arguments);
        assertThat(ended.exitCode()).as(ended.toString()).isZero();
        return ended.out();
    }

    private String address(Path folder) throws IOException, InterruptedException {
        return JsonParser.parseString(
                        kvctl(folder, "dev", "status", "-o", "json").out())
                .getAsJsonObject()
                .getAsJsonArray("nodes")
                .get(0)
                .getAsJsonObject()
                .get("clientAddress")
                .getAsString();
    }

    @Test
    void clusterWhosePortsAreTakenGetsOtherPortsAndKeepsItsData() throws Exception {
        succeeds(shop, "dev", "up", "--nodes", "1");
        succeeds(shop, "put", "owner", "shop");
        succeeds(shop, "dev", "down");
        succeeds(blog, "dev", "up", "--nodes", "1");
        // Causes the conflict by hand, since other clusters on this machine may use any port.
        String taken = address(blog);
        moveTo(shop, taken);
        succeeds(blog, "put", "owner", "blog");

        for (String command : List.of("put owner thief", "get owner", "del owner", "cluster status", "hints ls")) {
            assertComplains(
                    kvctl(shop, command.split(" ")), 6, blog.toRealPath().toString());
        }
        assertThat(succeeds(blog, "get", "owner")).isEqualTo("blog\n");

        assertThat(kvctl(shop, "dev", "up").err()).contains("of n1 is taken");
        assertThat(address(shop)).isNotEqualTo(taken);
        assertThat(succeeds(shop, "get", "owner")).isEqualTo("shop\n");
        assertThat(succeeds(blog, "get", "owner")).isEqualTo("blog\n");
    }

    @Test
    void copyKeepsItsDataAndNeverMixesWithTheOriginal() throws Exception {
        succeeds(shop, "dev", "up", "--nodes", "2");
        succeeds(shop, "mput", "owner=shop", "colour=red");
        succeeds(shop, "dev", "down");
        copy(shop.resolve(".quorate"), blog.resolve(".quorate"));

        succeeds(blog, "dev", "up");
        assertThat(succeeds(blog, "get", "owner")).isEqualTo("shop\n");
        succeeds(blog, "put", "owner", "blog");
        succeeds(shop, "dev", "up");

        for (Path folder : List.of(shop, blog)) {
            succeeds(folder, "dev", "status");
            assertThat(succeeds(folder, "get", "owner", "-c", "all")).isEqualTo(folder.getFileName() + "\n");
            assertThat(succeeds(folder, "get", "colour", "-c", "all")).isEqualTo("red\n");
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> all = Files.walk(from)) {
            for (Path each : all.toList()) {
                Files.copy(each, to.resolve(from.relativize(each).toString()), StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
    }

    private void moveTo(Path folder, String clientAddress) throws IOException, InterruptedException {
        int from = port(address(folder));
        int to = port(clientAddress);
        for (int i = 0; i < 3 && from != to; i++) {
            for (String file : List.of("cluster.json", "n1/kvnode.yaml")) {
                Path path = folder.resolve(".quorate/dev").resolve(file);
                Files.writeString(path, Files.readString(path).replace(":" + (from + i), ":" + (to + i)));
            }
        }
    }

    private static int port(String address) {
        return Integer.parseInt(address.substring(address.indexOf(':') + 1));
    }
}
