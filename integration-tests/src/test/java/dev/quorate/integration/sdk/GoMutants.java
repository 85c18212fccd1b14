package dev.quorate.integration.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Compiles the tests of the SDK for Go once for all mutants, since a build takes a hundred times as long as a test. A function with the text of a mutant gets
 * a second body, and an environment variable chooses between them.
 */
final class GoMutants {
    /** Optimisation and debugging information take more than a third of a build, and a mutant runs only once. */
    private static final String BUILD = "go test -c -vet=off -gcflags='-N -l -dwarf=false' -ldflags=-s";

    private static final String VARIABLE = "PLANTED_MUTANT";

    private static final String CHOICE = """
            package quorate

            import "os"

            var plantedMutant = os.Getenv("%s")
            """.formatted(VARIABLE);

    /** The signature and the body of a function as gofmt writes it, on one line or on several. */
    private static final Pattern FUNCTION = Pattern.compile(
            "(?m)^(?:(func .*? \\{ )(.*) }|(func (?:.*\\(\\n(?:\\t.*\\n)*\\))?.* \\{\\n)((?s:.*?))^})$");

    private GoMutants() {}

    /** Returns the program with the tests. Fails unless the tests of these mutants pass while none is chosen. */
    static Path build(List<SdkMutant> mutants, Path work) throws IOException, InterruptedException {
        Map<String, String> overlay = new TreeMap<>();
        for (Map.Entry<String, String> file : sourcesWith(mutants).entrySet()) {
            Path planted = Files.writeString(work.resolve(file.getKey()), file.getValue());
            overlay.put(file.getKey(), planted.toString());
        }
        Path overlayFile =
                Files.writeString(work.resolve("overlay.json"), new Gson().toJson(Map.of("Replace", overlay)));
        Path tests = work.resolve("tests");
        Sdk.GO.succeedOrSkip(
                "go mod download; %s -overlay '%s' -o '%s' .".formatted(BUILD, overlayFile, tests),
                work,
                Sdk.GO.sources());
        String names = mutants.stream().map(SdkMutant::test).distinct().collect(Collectors.joining("|"));
        Sdk.succeed("'%s' -test.run '^(%s)$'".formatted(tests, names), work, Sdk.GO.sources());
        return tests;
    }

    /** The command that runs the mutant's test with that mutant alone. */
    static String command(Path tests, SdkMutant mutant) {
        return "%s=%s '%s' -test.failfast -test.run '^%s$'".formatted(VARIABLE, nameOf(mutant), tests, mutant.test());
    }

    /** The files that differ from the SDK's, by their names. Fails if the text of a mutant is in no function. */
    static Map<String, String> sourcesWith(List<SdkMutant> mutants) throws IOException {
        Map<String, String> sources = new TreeMap<>(Map.of("planted.go", CHOICE));
        Map<String, List<SdkMutant>> byFile = mutants.stream().collect(Collectors.groupingBy(SdkMutant::file));
        for (Map.Entry<String, List<SdkMutant>> file : byFile.entrySet()) {
            String source = FUNCTION.matcher(Files.readString(Sdk.GO.sources().resolve(file.getKey())))
                    .replaceAll(function -> Matcher.quoteReplacement(withBodies(function, file.getValue())));
            for (SdkMutant mutant : file.getValue()) {
                assertThat(source)
                        .withFailMessage("no function has the text of the mutant %s", mutant)
                        .contains(caseOf(mutant));
            }
            sources.put(file.getKey(), source);
        }
        return sources;
    }

    private static String withBodies(MatchResult function, List<SdkMutant> mutants) {
        int signature = function.group(1) != null ? 1 : 3;
        String body = function.group(signature + 1);
        String cases = mutants.stream()
                .filter(mutant -> body.contains(mutant.text()))
                .map(mutant -> caseOf(mutant) + body.replace(mutant.text(), mutant.replacement()) + "\n")
                .collect(Collectors.joining());
        return cases.isEmpty()
                ? function.group()
                : function.group(signature) + "switch plantedMutant {\n" + cases + "default:\n" + body + "\n}\n}";
    }

    private static String caseOf(SdkMutant mutant) {
        return "case \"" + nameOf(mutant) + "\":\n";
    }

    private static String nameOf(SdkMutant mutant) {
        return UUID.nameUUIDFromBytes((mutant + mutant.test()).getBytes(StandardCharsets.UTF_8))
                .toString();
    }
}
