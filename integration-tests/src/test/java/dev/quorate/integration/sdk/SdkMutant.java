package dev.quorate.integration.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import dev.quorate.integration.process.Programs.Ended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/** A mistake that is planted in an SDK by replacing a text in one of its files, and the SDK's own test that must then fail. */
record SdkMutant(Sdk sdk, String file, String text, String replacement, String test) {
    private static final Path LISTS = Sdk.REPOSITORY.resolve("integration-tests/sdk-conformance/mutants");

    /** Optimisation and debugging information take more than a third of a build, and a mutant runs only once. */
    private static final String GO_TEST = "go test -vet=off -gcflags='-N -l -dwarf=false' -ldflags=-s -failfast";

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
     * @param prepared the interpreter for Python, the compiled SDK for TypeScript, and the sources for Go
     */
    void assertCaught(Path prepared, Path work) throws IOException, InterruptedException {
        Ended ended = switch (sdk) {
            case PYTHON -> inPython(prepared, work);
            case GO -> inGo(prepared, work);
            case TYPESCRIPT -> inTypeScript(prepared, work);
        };
        String failure = switch (sdk) {
            case PYTHON -> "(?m)^(FAIL|ERROR): \\w+ \\(" + Pattern.quote(test) + "\\)";
            case GO -> "(?m)^--- FAIL: " + test + " ";
            case TYPESCRIPT -> "(?m)^not ok \\d+ - " + Pattern.quote(test.split(": ", 2)[1]) + "$";
        };
        assertThat(ended.said()).as("%s", this).containsPattern(failure);
    }

    private Ended inPython(Path python, Path work) throws IOException, InterruptedException {
        Path copy = sdk.copyTo(work);
        Files.writeString(copy.resolve(file), plantedIn(copy));
        return run("PYTHONDONTWRITEBYTECODE= PYTHONPATH=src:tests '" + python + "' -m unittest " + test, work, copy);
    }

    /** With an overlay the paths stay the same, so Go's cache has the mutant from the last run unless the SDK has changed. */
    private Ended inGo(Path sources, Path work) throws IOException, InterruptedException {
        Path planted = Files.writeString(work.resolve(file), plantedIn(sources));
        String overlay = new Gson().toJson(Map.of("Replace", Map.of(file, planted.toString())));
        Path overlayFile = Files.writeString(work.resolve("overlay.json"), overlay);
        return run(GO_TEST + " -overlay '" + overlayFile + "' -run '^" + test + "$' .", work, sources);
    }

    private Ended inTypeScript(Path built, Path work) throws IOException, InterruptedException {
        Path copy = sdk.copyTo(work);
        Sdk.succeed("cp -R '%1$s/dist' .; ln -s '%1$s/node_modules' .".formatted(built), work, copy);
        Files.writeString(copy.resolve(file), plantedIn(copy));
        String[] fileAndName = test.split(": ", 2);
        return run(
                "node --test-reporter=tap --test-name-pattern='^%s$' dist/test/%s.test.js"
                        .formatted(fileAndName[1], fileAndName[0]),
                work,
                copy);
    }

    private static Ended run(String script, Path work, Path folder) throws IOException, InterruptedException {
        return Sdk.run(Sdk.atLowPriority(script), work, folder);
    }

    @Override
    public String toString() {
        return sdk.folder + "/" + file + ": '" + replacement + "' for '" + text + "'";
    }
}
