package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ring.Feature;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A node runs at its own level and at that of the previous release (releasing.md). Whatever serves the lower one names a {@link Feature}, so the commit
 * that adds a level finds all of it. Comments count too, so this test reads the sources.
 */
class TwoLevelsArchitectureTest {
    private static final List<String> MODULES = List.of("core", "server");

    /** These read what any release has stored. */
    private static final Pattern READERS_OF_OLD_DATA = Pattern.compile(".*/(storage/migration/.*|RingCodec\\.java)");

    @Test
    void theOldestLevelIsThatOfThePreviousRelease() {
        assertThat(Feature.OLDEST_LEVEL).isEqualTo(Feature.LATEST_LEVEL - 1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "cli/src/main/java/dev/quorate/cli/connect/Levels.java",
                "sdk-java/src/main/java/dev/quorate/sdk/TopologyCheck.java",
                "sdk-python/src/quorate/_session.py",
                "sdk-go/request.go",
                "sdk-typescript/src/protocol.ts"
            })
    void clientsHaveTheSameOldestLevel(String source) {
        assertThat(Path.of("../..", source))
                .content(StandardCharsets.UTF_8)
                .containsPattern("(OLDEST_LEVEL|oldestLevel) = " + Feature.OLDEST_LEVEL + "\\b");
    }

    @Test
    void everyFeatureHasTheLatestLevel() {
        assertThat(Feature.values())
                .filteredOn(feature -> feature.level() != Feature.LATEST_LEVEL)
                .as("features that every cluster has; delete them with their conditions")
                .isEmpty();
    }

    @Test
    @Tag("full")
    void noWorkaroundOutlivesTheFeatureThatItNames() throws IOException {
        String present =
                Stream.of(Feature.class.getFields()).map(Field::getName).collect(Collectors.joining("|"));

        assertThat(linesWith("\\bFeature[.#](?!(" + present + ")\\b)[A-Z]"))
                .as("workarounds for a release that is no longer the previous one; delete them")
                .isEmpty();
    }

    @Test
    @Tag("full")
    void noLevelIsGivenAsANumber() throws IOException {
        assertThat(linesWith("[lL]evel(Of)?(\\(\\w*\\))? *([<>]=?|[=!]=) *[1-9]|(?<!OLDEST|LATEST)_LEVEL *= *\\d"))
                .as("levels as numbers; ask for a Feature")
                .isEmpty();
    }

    @Test
    @Tag("full")
    void noReleaseIsNamedByItsNumber() throws IOException {
        assertThat(linesWith("(?i)\\b(releases?|Quorate|kvctl|SDKs?)( \\w+){0,2} \\d+\\.\\d+\\.\\d+"))
                .as("code for particular releases; name a Feature, or delete it")
                .isEmpty();
    }

    private static List<String> linesWith(String regex) throws IOException {
        Pattern pattern = Pattern.compile(regex);
        List<String> found = new ArrayList<>();
        for (String module : MODULES) {
            try (Stream<Path> all = Files.walk(Path.of("..", module, "src/main/java"))) {
                for (Path source : all.filter(Files::isRegularFile).toList()) {
                    if (!READERS_OF_OLD_DATA.matcher(source.toString()).matches()) {
                        Files.readAllLines(source).stream()
                                .filter(pattern.asPredicate())
                                .forEach(line -> found.add(source.getFileName() + ": " + line.strip()));
                    }
                }
            }
        }
        return found;
    }
}
