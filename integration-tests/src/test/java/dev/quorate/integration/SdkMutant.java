package dev.quorate.integration;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** A mistake that is planted in an SDK by replacing a text in one of its files, and the situation that must then fail. */
record SdkMutant(Sdk sdk, String file, String text, String replacement, Situation catching) {
    private static final Path LISTS = Sdk.REPOSITORY.resolve("integration-tests/sdk-conformance/mutants");

    static List<SdkMutant> all() throws IOException {
        List<Situation> situations = Situation.all();
        List<SdkMutant> all = new ArrayList<>();
        for (Sdk sdk : Sdk.values()) {
            Files.readAllLines(LISTS.resolve(sdk.name().toLowerCase(Locale.ROOT) + ".txt")).stream()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .forEach(line -> all.add(parse(sdk, line, situations)));
        }
        return all;
    }

    private static SdkMutant parse(Sdk sdk, String line, List<Situation> situations) {
        String[] parts = line.split(" \\| ", -1);
        Situation catching = situations.stream()
                .filter(each -> each.name().startsWith(parts[3]))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no situation has the name in: " + line));
        return new SdkMutant(sdk, parts[0], parts[1], parts[2], catching);
    }

    /** Starts a driver with the mistake. The SDK's copy in {@code work} is as it was afterwards. */
    DriverProcess driver(Path work) throws IOException, InterruptedException {
        Path copy = sdk.copyIn(work);
        Path source = copy.resolve(file);
        String original = Files.readString(source);
        assertThat(original)
                .withFailMessage("%s lacks the text of the mutant %s", file, this)
                .contains(text);
        Files.writeString(source, original.replace(text, replacement));
        try {
            if (sdk == Sdk.GO) {
                Sdk.succeed("go build -ldflags=-s -o bin/mutant ./internal/driver", work, copy);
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
