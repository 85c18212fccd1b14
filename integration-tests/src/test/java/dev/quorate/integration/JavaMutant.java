package dev.quorate.integration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.cli.terminal.ShellWord;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import javax.tools.ToolProvider;

/** As {@link SdkMutant}, for the Java SDK: the changed file is compiled, and comes first on the class path of a driver's process. */
record JavaMutant(String file, String text, String replacement, Situation catching) {
    private static final Path SOURCES = Sdk.REPOSITORY.resolve("sdk-java/src/main/java/dev/quorate/sdk");

    static List<JavaMutant> all() throws IOException {
        return SdkMutant.listed("java", (parts, catching) -> new JavaMutant(parts[0], parts[1], parts[2], catching));
    }

    DriverProcess driver(Path work) throws IOException {
        String original = Files.readString(SOURCES.resolve(file));
        assertThat(original).contains(text);
        Path classes = Files.createTempDirectory(work, "mutant");
        Path source =
                Files.writeString(classes.resolve(Path.of(file).getFileName()), original.replace(text, replacement));
        String classPath = classes + File.pathSeparator + System.getProperty("java.class.path");
        String[] arguments = {"-proc:none", "-cp", classPath, "-d", classes.toString(), source.toString()};
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments))
                .as("javac for %s", this)
                .isZero();
        List<String> command = Programs.server(classPath, JavaDriver.class.getName(), List.of());
        return new DriverProcess(command.stream().map(ShellWord::of).collect(Collectors.joining(" ")), classes);
    }

    @Override
    public String toString() {
        return "sdk-java/" + file + ": '" + replacement + "' for '" + text + "'";
    }
}
