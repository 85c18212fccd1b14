package dev.quorate.integration.dev;

import static dev.quorate.integration.process.Complaints.assertComplains;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.process.PassingFailures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two projects on one machine: a command in one folder never acts on the cluster of the other. */
final class DevFoldersIT {
    @TempDir
    private Path temporary;

    private DevFolder shop;
    private DevFolder blog;

    @BeforeEach
    void createProjects() throws IOException {
        shop = DevFolder.create(temporary.resolve("shop"));
        blog = DevFolder.create(temporary.resolve("blog"));
    }

    @AfterEach
    void nothingIsLeftRunning() {
        shop.close();
        blog.close();
    }

    private static String address(DevFolder project) {
        return project.status()
                .getAsJsonArray("nodes")
                .get(0)
                .getAsJsonObject()
                .get("clientAddress")
                .getAsString();
    }

    @Test
    void clusterWhosePortsAreTakenGetsOtherPortsAndKeepsItsData() throws Exception {
        shop.succeeds("dev up --nodes 1");
        shop.succeeds("put owner shop");
        shop.succeeds("dev down");
        blog.succeeds("dev up --nodes 1");
        // Causes the conflict by hand, since each project has ports of its own.
        String taken = address(blog);
        moveTo(shop, taken);
        blog.succeeds("put owner blog");

        for (String command : List.of("put owner thief", "get owner", "del owner", "cluster status", "hints ls")) {
            assertComplains(shop.kvctl(command), 6, blog.path().toRealPath().toString());
        }
        assertThat(blog.succeeds("get owner").out()).isEqualTo("blog\n");

        assertThat(shop.kvctl("dev up").err()).contains("of n1 is taken");
        assertThat(address(shop)).isNotEqualTo(taken);
        assertThat(shop.succeeds("get owner").out()).isEqualTo("shop\n");
        assertThat(blog.succeeds("get owner").out()).isEqualTo("blog\n");
    }

    @Test
    void copyKeepsItsDataAndNeverMixesWithTheOriginal() throws Exception {
        shop.succeeds("dev up --nodes 2");
        shop.succeeds("mput owner=shop colour=red");
        shop.succeeds("dev down");
        copy(shop.path().resolve(".quorate"), blog.path().resolve(".quorate"));

        blog.succeeds("dev up");
        assertThat(blog.succeeds("get owner").out()).isEqualTo("shop\n");
        blog.succeeds("put owner blog");
        shop.succeeds("dev up");

        for (DevFolder folder : List.of(shop, blog)) {
            PassingFailures.statusOfAllNodes(() -> folder.kvctl("dev status"));
            assertThat(folder.succeeds("get owner -c all").out())
                    .isEqualTo(folder.path().getFileName() + "\n");
            assertThat(folder.succeeds("get colour -c all").out()).isEqualTo("red\n");
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> all = Files.walk(from)) {
            for (Path each : all.toList()) {
                Files.copy(each, to.resolve(from.relativize(each).toString()), StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
    }

    private void moveTo(DevFolder folder, String clientAddress) throws IOException {
        int from = port(address(folder));
        int to = port(clientAddress);
        for (int i = 0; i < 3; i++) {
            for (String file : List.of("cluster.json", "n1/kvnode.yaml")) {
                Path path = folder.cluster().resolve(file);
                Files.writeString(
                        path,
                        Files.readString(path).replaceAll("(Port\":|127\\.0\\.0\\.1:)" + (from + i), "$1" + (to + i)));
            }
        }
    }

    private static int port(String address) {
        return Integer.parseInt(address.substring(address.indexOf(':') + 1));
    }
}
