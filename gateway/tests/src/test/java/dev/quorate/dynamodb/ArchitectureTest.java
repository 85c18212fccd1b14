package dev.quorate.dynamodb;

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
    private static final Path SOURCES = Path.of("../../dynamodb/src/main/java/dev/quorate/dynamodb");
    private static final List<String> PACKAGES =
            List.of("requests", "items", "expressions", "tables", "calls", "server");

    @Test
    void packagesUseOnlyEarlierOnes() throws IOException {
        List<String> present;
        try (Stream<Path> folders = Files.list(SOURCES)) {
            present = folders.filter(Files::isDirectory)
                    .map(folder -> folder.getFileName().toString())
                    .toList();
        }
        assertThat(present).isNotEmpty().isSubsetOf(PACKAGES);
        for (String own : present) {
            for (String later : PACKAGES.subList(PACKAGES.indexOf(own) + 1, PACKAGES.size())) {
                assertThat(uses(own, "dev\\.quorate\\.dynamodb\\." + later)).isEmpty();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"requests", "items", "expressions"})
    void pureCodeHasNoInputOutputOrClock(String name) throws IOException {
        assertThat(
                        uses(
                                name,
                                "java\\.(net|nio\\.file|nio\\.channels|io\\.File)|\\bClock\\b|\\.now\\(|System\\.|Thread\\b|Random|io\\.grpc\\."))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"requests", "items", "expressions"})
    void pureCodeUsesOnlyTheFormatsOfOtherModules(String name) throws IOException {
        assertThat(uses(
                        name,
                        "dev\\.quorate\\.(?!dynamodb|sdk\\.routing\\.PartitionFormat|fields\\.OrderedEncoding)\\w+"))
                .isEmpty();
    }

    private static List<String> uses(String name, String pattern) throws IOException {
        List<String> found = new ArrayList<>();
        try (Stream<Path> files = Files.walk(SOURCES.resolve(name))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Pattern.compile(pattern)
                        .matcher(Files.readString(file))
                        .results()
                        .forEach(use -> found.add(file.getFileName() + " uses " + use.group()));
            }
        }
        return found;
    }
}
