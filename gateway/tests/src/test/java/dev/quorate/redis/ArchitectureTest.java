package dev.quorate.redis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each package uses only earlier ones, and those that compute know neither sockets, files, clocks nor the cluster. */
class ArchitectureTest {
    private static final Path SOURCES = Path.of("../src/main/java/dev/quorate/redis");
    private static final List<String> PACKAGES = List.of("protocol", "commands", "scripts", "steps", "server");

    @Test
    void packagesUseOnlyEarlierOnes() throws IOException {
        try (Stream<Path> folders = Files.list(SOURCES)) {
            assertThat(folders.map(folder -> folder.getFileName().toString()))
                    .containsExactlyInAnyOrderElementsOf(PACKAGES);
        }
        for (int own = 0; own < PACKAGES.size(); own++) {
            for (String later : PACKAGES.subList(own + 1, PACKAGES.size())) {
                assertThat(uses(PACKAGES.get(own), "dev\\.quorate\\.redis\\." + later))
                        .isEmpty();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"protocol", "commands"})
    void pureCodeHasNoInputOutputOrClock(String name) throws IOException {
        assertThat(uses(name, "java\\.(io|net|nio\\.file|nio\\.channels|time)\\.|System\\.|Thread\\b|Random"))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"protocol", "commands", "scripts", "steps"})
    void onlyTheServerUsesNetty(String name) throws IOException {
        assertThat(uses(name, "io\\.grpc\\.")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"protocol", "commands", "scripts", "server"})
    void onlyStepsUseTheSdk(String name) throws IOException {
        assertThat(uses(name, "dev\\.quorate\\.(sdk|proto)\\.")).isEmpty();
    }

    private static List<String> uses(String name, String pattern) throws IOException {
        List<String> found = new ArrayList<>();
        try (Stream<Path> files = Files.list(SOURCES.resolve(name))) {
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
