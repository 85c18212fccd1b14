package dev.quorate.integration.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.BiFunction;

/** A mistake that is planted in an SDK by replacing a text in one of its files, and the situation that must then fail. */
record SdkMutant(Sdk sdk, String file, String text, String replacement, Situation catching) {
    private static final Path LISTS = Sdk.REPOSITORY.resolve("integration-tests/sdk-conformance/mutants");

    /** Optimisation and debugging information take more than a third of a build, and a mutant runs only once. */
    private static final String GO_BUILD =
            "go build -gcflags='quorate.dev/sdk-go/...=-N -l -dwarf=false' -ldflags=-s -o bin/mutant ./internal/driver";

    static List<SdkMutant> all() throws IOException {
        List<SdkMutant> all = new ArrayList<>();
        for (Sdk sdk : Sdk.values()) {
            all.addAll(listed(
                    sdk.name().toLowerCase(Locale.ROOT),
                    (parts, catching) -> new SdkMutant(sdk, parts[0], parts[1], parts[2], catching)));
        }
        return all;
    }

    /** @param mutant gets the columns of a line, and the situation that it names */
    static <M> List<M> listed(String language, BiFunction<String[], Situation, M> mutant) throws IOException {
        List<Situation> situations = Situation.all();
        return Files.readAllLines(LISTS.resolve(language + ".txt")).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(line -> line.split(" \\| ", -1))
                .map(parts -> mutant.apply(parts, named(parts[3], situations)))
                .toList();
    }

    private static Situation named(String start, List<Situation> situations) {
        return situations.stream()
                .filter(each -> each.name().startsWith(start))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no situation has a name that begins with: " + start));
    }

    /** The file without the mistake, from the SDK in {@code folder}. Fails if it lacks the text. */
    String sourceIn(Path folder) throws IOException {
        String source = Files.readString(folder.resolve(file));
        assertThat(source)
                .withFailMessage("%s lacks the text of the mutant %s", file, this)
                .contains(text);
        return source;
    }

    /** Starts a driver with the mistake. The SDK's copy in {@code work} is as it was afterwards. */
    DriverProcess driver(Path work) throws IOException, InterruptedException {
        Path copy = sdk.copyIn(work);
        Path source = copy.resolve(file);
        String original = sourceIn(copy);
        Files.writeString(source, original.replace(text, replacement));
        try {
            if (sdk == Sdk.GO) {
                Sdk.succeed(GO_BUILD, work, copy);
            }
            DriverProcess process = new DriverProcess(
                    sdk == Sdk.GO ? "bin/mutant" : "env PYTHONPATH=src PYTHONDONTWRITEBYTECODE=1 " + sdk.driver, copy);
            // It has loaded the file when it answers.
            process.perform(JsonParser.parseString("{op: connect, client: none, seeds: []}")
                    .getAsJsonObject());
            return process;
        } finally {
            Files.writeString(source, original);
        }
    }

    @Override
    public String toString() {
        return sdk.folder + "/" + file + ": '" + replacement + "' for '" + text + "'";
    }
}
