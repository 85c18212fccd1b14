package dev.quorate.integration.install;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.process.ThisRelease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every file that names the version agrees with the root {@code pom.xml}. {@link PackageIT} checks what the built programs report. */
final class VersionsTest {
    private static final String MAVEN = "<artifactId>quorate[a-z-]*</artifactId>\\s*<version>([0-9][^<]*)<";
    private static final String NPM = "\"name\": \"quorate[a-z-]*\",\\s*\"version\": \"(.+?)\"";
    private static final String GO = "quorate\\.dev/sdk-go[@ ]v(\\S+)";

    /** @param pattern its group is the version, in every match */
    record Place(String file, String pattern) {}

    static Stream<Place> placesOutsideMaven() {
        return Stream.of(
                new Place("sdk-python/src/quorate/__init__.py", "__version__ = \"(.+)\""),
                new Place("sdk-go/client.go", "const Version = \"(.+)\""),
                new Place("sdk-go/README.md", GO),
                new Place("sdk-go/examples/opentelemetry/go.mod", GO),
                new Place("sdk-typescript/package.json", NPM),
                new Place("sdk-typescript/package-lock.json", NPM),
                new Place("examples/node/package.json", NPM),
                new Place("deploy/kubernetes/kustomization.yaml", "newTag: (\\S+)"),
                new Place("deploy/kubernetes/redis/kustomization.yaml", "newTag: (\\S+)"),
                new Place("deploy/kubernetes/dynamodb/kustomization.yaml", "newTag: (\\S+)"),
                new Place("deploy/helm/quorate/Chart.yaml", "(?m)^(?:version|appVersion): (\\S+)"),
                new Place("CHANGELOG.md", "(?s)\\A.*?\n## ([0-9]\\S*)"),
                new Place("docs/operate/install.md", "(?:`kvnode|rack1) +([0-9][0-9.]+)"),
                new Place("docs/operate/upgrade.md", "quorate_(\\S+)_all\\.deb"),
                new Place("docs/operate/upgrade.md", "\\|Version\\|.*\n.*\n\\|([^|]+)"));
    }

    @ParameterizedTest
    @MethodSource("placesOutsideMaven")
    void sdksManifestsAndPagesHaveTheNumberOfTheRelease(Place place) throws IOException {
        assertNames(
                Path.of(place.file()), place.pattern(), ThisRelease.version().replace("-SNAPSHOT", ""));
    }

    @Test
    void allModulesHaveOneVersion() throws IOException {
        assertModuleAndItsChildren(Path.of("pom.xml"));
    }

    @Test
    void javaProgramsDependOnThatVersion() throws IOException {
        assertNames(Path.of("sdk-java/README.md"), MAVEN, ThisRelease.version());
        assertNames(Path.of("integration-tests/src/test/data/own-project/pom.xml"), MAVEN, ThisRelease.version());
    }

    private static void assertModuleAndItsChildren(Path pom) throws IOException {
        assertNames(pom, MAVEN, ThisRelease.version());
        for (String module : found(pom, "<module>(.+?)</module>")) {
            assertModuleAndItsChildren(pom.resolveSibling(module).resolve("pom.xml"));
        }
    }

    private static void assertNames(Path file, String pattern, String version) throws IOException {
        assertThat(found(file, pattern)).as("the version in %s", file).containsOnly(version);
    }

    static List<String> found(Path file, String pattern) throws IOException {
        return Pattern.compile(pattern)
                .matcher(Files.readString(ThisRelease.CHECKOUT.resolve(file)))
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}
