package dev.quorate.integration.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.process.Programs.Ended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** A mistake that is planted in an SDK by replacing a text in one of its files, and the SDK's own test that must then fail. */
record SdkMutant(Sdk sdk, String file, String text, String replacement, String test) {
    private static final Path LISTS = Sdk.REPOSITORY.resolve("integration-tests/sdk-conformance/mutants");

    static List<SdkMutant> of(Sdk sdk) throws IOException {
        return Files.readAllLines(LISTS.resolve(sdk.name().toLowerCase(Locale.ROOT) + ".txt")).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(line -> line.split(" \\| ", -1))
                .map(parts -> new SdkMutant(sdk, parts[0], parts[1], parts[2], parts[3]))
                .toList();
    }

    /** The file with the mistake, from the SDK in {@code folder}. Fails if it lacks the text. */
    String plantedIn(Path folder) throws IOException {
        String source = Files.readString(folder.resolve(file));
        assertThat(source)
                .withFailMessage("%s lacks the text of the mutant %s", file, this)
                .contains(text);
        return source.replace(text, replacement);
    }

    /**
     * Runs the test with the mistake. Its output must name it as failed, since a mutant that does not compile would also end with an error.
     *
     * @param prepared a copy of the SDK with its tools for Python and TypeScript, and the program of {@link GoMutants} for Go
     */
    void assertCaught(Path prepared, Path work) throws IOException, InterruptedException {
        Ended ended = switch (sdk) {
            case PYTHON ->
                runWithMistake("PYTHONPATH=src:tests venv/bin/python -B -m unittest " + test, work, prepared);
            case GO -> Sdk.run(GoMutants.command(prepared, this), work, sdk.sources());
            case TYPESCRIPT -> {
                String[] fileAndName = test.split(": ", 2);
                String command = "node --test-reporter=tap --test-name-pattern='^%s$' dist/test/%s.test.js"
                        .formatted(fileAndName[1], fileAndName[0]);
                yield runWithMistake(command, work, prepared);
            }
        };
        String failure = switch (sdk) {
            case PYTHON -> "(?m)^(FAIL|ERROR): \\w+ \\(" + Pattern.quote(test) + "\\)";
            case GO -> "(?m)^--- FAIL: " + test + " ";
            case TYPESCRIPT -> "(?m)^not ok \\d+ - " + Pattern.quote(test.split(": ", 2)[1]) + "$";
        };
        assertThat(ended.said()).as("%s", this).containsPattern(failure);
    }

    /** The original file comes back with its time of modification, by which Python recognises its compiled form. */
    private Ended runWithMistake(String command, Path work, Path copy) throws IOException, InterruptedException {
        String planted = plantedIn(copy);
        Path source = copy.resolve(file);
        Path original = Files.move(source, work.resolve("original"));
        try {
            Files.writeString(source, planted);
            return Sdk.run(command, work, copy);
        } finally {
            Files.move(original, source, StandardCopyOption.REPLACE_EXISTING);
        }
    }

    @Override
    public String toString() {
        return sdk.folder + "/" + file + ": '" + replacement + "' for '" + text + "'";
    }
}
