package dev.quorate.integration.dev;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.quorate.cli.terminal.ShellWord;
import dev.quorate.integration.process.DevPorts;
import dev.quorate.integration.process.InProcessKvctl;
import dev.quorate.integration.process.Programs;
import dev.quorate.integration.process.Programs.Ended;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** A project's folder in which {@code kvctl dev} runs. The commands run in this JVM, and the nodes are processes from the class path of the tests, on ports of their own. */
record DevFolder(Path path) implements AutoCloseable {
    /** For {@code --wait} and {@code --timeout}. */
    static final String PATIENCE = Patience.LIMIT.toSeconds() + "s";

    /** @param nodeVariables assignments for the shell that starts each node */
    static DevFolder create(Path path, String... nodeVariables) throws IOException {
        return create(path, Programs.kvnode(), nodeVariables);
    }

    static DevFolder create(Path path, List<String> kvnode, String... nodeVariables) throws IOException {
        Path bin = Files.createDirectories(path.resolve("bin"));
        String exports = "export LC_ALL=C.UTF-8 " + line(List.of(nodeVariables));
        program(bin.resolve("kvnode"), exports + "\nexec " + line(kvnode) + " \"$@\"");
        return new DevFolder(path);
    }

    static void program(Path file, String script) throws IOException {
        Files.writeString(file, "#!/bin/sh\n" + script + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    static String line(List<String> words) {
        return words.stream().map(ShellWord::of).collect(Collectors.joining(" "));
    }

    Path cluster() {
        return path.resolve(".quorate/dev");
    }

    /** @param words the arguments, none of which has a space */
    Ended kvctl(String words) {
        Map<String, String> variables = Map.of(
                "KVCTL_HOME",
                path.resolve("bin").toString(),
                "KVCTL_TIMEOUT",
                "30s",
                // Neither the developer's kvctl nor a test in another JVM may find this cluster.
                "XDG_STATE_HOME",
                Path.of("target/state-" + ProcessHandle.current().pid())
                        .toAbsolutePath()
                        .toString());
        String patient = words.matches("dev (up|start|add|heal)\\b.*") ? words + " --wait " + PATIENCE : words;
        String ports = words.startsWith("dev up") && !Files.exists(cluster()) ? " " + DevPorts.ownOption() : "";
        return InProcessKvctl.run(path, variables, (patient + ports).split(" "));
    }

    Ended succeeds(String words) {
        Ended ended = kvctl(words);
        assertThat(ended.exitCode()).as("%s", ended).isZero();
        return ended;
    }

    JsonObject status() {
        return JsonParser.parseString(kvctl("dev status -o json").out()).getAsJsonObject();
    }

    @Override
    public void close() {
        kvctl("dev down --wipe");
    }
}
