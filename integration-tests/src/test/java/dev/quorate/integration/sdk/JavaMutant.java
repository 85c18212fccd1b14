package dev.quorate.integration.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** As {@link SdkMutant}, for the Java SDK: the changed file is compiled, and comes first on the class path of a driver's process. */
record JavaMutant(String file, String text, String replacement, Situation catching) {
    private static final Path SOURCES = Sdk.REPOSITORY.resolve("sdk-java/src/main/java/dev/quorate/sdk");

    static List<JavaMutant> all() throws IOException {
        return SdkMutant.listed("java", (parts, catching) -> new JavaMutant(parts[0], parts[1], parts[2], catching));
    }

    /** The file without the mistake. Fails if it lacks the text. */
    String source() throws IOException {
        String source = Files.readString(SOURCES.resolve(file));
        assertThat(source)
                .withFailMessage("%s lacks the text of the mutant %s", file, this)
                .contains(text);
        return source;
    }

    DriverProcess driver(Path work) throws IOException {
        String original = source();
        Path classes = Files.createTempDirectory(work, "mutant");
        Path source =
                Files.writeString(classes.resolve(Path.of(file).getFileName()), original.replace(text, replacement));
        return JavaDriver.inProcessWith(List.of(source), classes);
    }

    @Override
    public String toString() {
        return "sdk-java/" + file + ": '" + replacement + "' for '" + text + "'";
    }
}
