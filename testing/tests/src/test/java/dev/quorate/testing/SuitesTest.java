package dev.quorate.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.testing.Suites.Rule;
import dev.quorate.testing.Suites.TestCase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** It reads the sources, so the quick build also checks the modules that it does not compile. */
final class SuitesTest {
    private static final Path CHECKOUT = Path.of("../..");

    @Test
    void everyTestIsInASuite() throws IOException {
        List<TestCase> tests = TestSources.in(CHECKOUT);

        assertThat(tests).extracting(TestCase::module).contains("testing/tests", "node/tests", "integration-tests");
        assertThat(inNoSuite(CHECKOUT, tests))
                .as(
                        "classes that no suite runs. Add a pattern to %s, and end the name with Test, or with IT in a module that has the Failsafe plugin",
                        Suites.FILE)
                .isEmpty();
    }

    /** After a test is renamed, its pattern would otherwise pass it on to another suite. */
    @Test
    void everyPatternIsTheFirstMatchOfATest() throws IOException {
        Suites suites = Suites.of(CHECKOUT);
        List<Rule> used = TestSources.in(CHECKOUT).stream()
                .flatMap(test -> suites.ruleFor(test).stream())
                .distinct()
                .toList();

        assertThat(suites.rules()).as("the patterns of %s", Suites.FILE).isSubsetOf(used);
    }

    @Test
    void findsTheClassesThatNoSuiteWouldRun(@TempDir Path checkout) throws IOException {
        write(checkout.resolve(Suites.FILE), "base its faults.* Split#one\nbase unit *");
        write(checkout.resolve("its/pom.xml"), "maven-failsafe-plugin");
        write(checkout.resolve("unit/pom.xml"), "");
        write(checkout.resolve("new/pom.xml"), "");
        String test = "{\n@Test void one() {} }";
        write(checkout.resolve("its/src/test/java/faults/KillIT.java"), "class KillIT " + test);
        write(checkout.resolve("its/src/test/java/faults/Fixture.java"), "class Fixture {}");
        write(checkout.resolve("its/src/test/java/other/Contract.java"), "abstract class Contract " + test);
        write(checkout.resolve("its/src/test/java/other/HeirIT.java"), "class HeirIT extends Contract {}");
        write(checkout.resolve("its/src/test/java/faults/Misnamed.java"), "class Misnamed " + test);
        write(checkout.resolve("unit/src/test/java/NoFailsafeIT.java"), "class NoFailsafeIT " + test);
        write(checkout.resolve("new/src/test/java/NewTest.java"), "class NewTest " + test);

        assertThat(inNoSuite(checkout, TestSources.in(checkout)))
                .containsExactlyInAnyOrder("other.HeirIT", "faults.Misnamed", "NoFailsafeIT", "NewTest");
    }

    @Test
    void aTestBelongsToTheFirstLineThatMatchesIt() {
        Suites suites = Suites.parse("""
                # A comment
                method   its UpgradeIT#previous*
                tag      its @mistake
                package  its dev.* faults.*
                rest     its *
                """);

        assertThat(suiteOf(suites, "faults.UpgradeIT", "previousRelease", "mistake"))
                .contains("method");
        assertThat(suiteOf(suites, "faults.UpgradeIT", "oldestRelease", "mistake"))
                .contains("tag");
        assertThat(suiteOf(suites, "faults.RollingUpgradeIT", "previousRelease", "full"))
                .contains("package");
        assertThat(suiteOf(suites, "defaults.KillIT", "any", "full")).contains("rest");
        assertThat(suites.ruleFor(new TestCase("other", "KillIT", "any", Set.of())))
                .isEmpty();
    }

    @Test
    void aLineWithoutAPatternIsRefused() {
        assertThatThrownBy(() -> Suites.parse("base cli")).hasMessageContainingAll(Suites.FILE, "base cli");
    }

    private static Optional<String> suiteOf(Suites suites, String className, String method, String tag) {
        return suites.ruleFor(new TestCase("its", "dev.quorate.integration." + className, method, Set.of(tag)))
                .map(Rule::suite);
    }

    private static List<String> inNoSuite(Path checkout, List<TestCase> tests) {
        Suites suites = Suites.of(checkout);
        return tests.stream()
                .filter(test -> suites.ruleFor(test).isEmpty() || !TestSources.isFoundByMaven(checkout, test))
                .map(TestCase::className)
                .distinct()
                .toList();
    }

    private static void write(Path file, String text) throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }
}
