package dev.quorate.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each package of a module uses only earlier ones, and those that compute know neither sockets, files, clocks nor the cluster. */
class ArchitectureTest {
    @ParameterizedTest
    @CsvSource({"gateway, refusals store steps server", "redis, protocol commands scripts steps server"})
    void packagesUseOnlyEarlierOnes(String module, String layers) throws IOException {
        List<String> packages = List.of(layers.split(" "));
        try (Stream<Path> folders = Files.list(sourcesOf(module))) {
            assertThat(folders.filter(Files::isDirectory)
                            .map(folder -> folder.getFileName().toString()))
                    .containsExactlyInAnyOrderElementsOf(packages);
        }
        for (int own = 0; own < packages.size(); own++) {
            for (String later : packages.subList(own + 1, packages.size())) {
                assertThat(uses(module + "/" + packages.get(own), "dev\\.quorate\\." + module + "\\." + later))
                        .isEmpty();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"redis/protocol", "redis/commands"})
    void pureCodeHasNoInputOutputOrClock(String name) throws IOException {
        assertThat(uses(name, "java\\.(io|net|nio\\.file|nio\\.channels|time)\\.|System\\.|Thread\\b|Random"))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "gateway/refusals",
                "gateway/store",
                "gateway/steps",
                "redis/protocol",
                "redis/commands",
                "redis/scripts",
                "redis/steps"
            })
    void onlyTheServersUseNetty(String name) throws IOException {
        assertThat(uses(name, "io\\.grpc\\.")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"gateway/server", "redis/protocol", "redis/commands", "redis/scripts", "redis/server"})
    void theSdkStaysBelowTheServersAndOutOfCommands(String name) throws IOException {
        assertThat(uses(name, "dev\\.quorate\\.(sdk|proto)\\.")).isEmpty();
    }

    /** A write to a pipe that nobody reads would stop all clients. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "gateway/refusals",
                "gateway/store",
                "gateway/steps",
                "gateway/server",
                "redis/steps",
                "redis/server"
            })
    void whatRunsOnTheLoopPrintsOnlyThroughTheLog(String name) throws IOException {
        assertThat(uses(name, "System\\.(out|err)|printStackTrace|Logger")).isEmpty();
    }

    /** @param name a module, or a package as in {@code redis/steps} */
    private static Path sourcesOf(String name) {
        return Path.of("../..", name.split("/")[0], "src/main/java/dev/quorate", name);
    }

    private static List<String> uses(String name, String pattern) throws IOException {
        List<String> found = new ArrayList<>();
        try (Stream<Path> files = Files.list(sourcesOf(name))) {
            for (Path file : files.toList()) {
                Pattern.compile(pattern)
                        .matcher(Files.readString(file))
                        .results()
                        .forEach(use -> found.add(file.getFileName() + " uses " + use.group()));
            }
        }
        return found;
    }
}
