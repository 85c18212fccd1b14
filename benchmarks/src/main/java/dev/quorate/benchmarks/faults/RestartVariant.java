package dev.quorate.benchmarks.faults;

import dev.quorate.cli.terminal.CommandFailure;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * How restarted nodes run.
 *
 * @param build the folder of another launcher
 * @param variables for their environment
 */
record RestartVariant(String name, Optional<Path> build, Map<String, String> variables) {
    /** From {@code NAME}, or {@code NAME:VARIABLE=VALUE;build=FOLDER}. */
    static RestartVariant parse(String text) {
        String[] parts = text.split(":", 2);
        CommandFailure.require(
                parts[0].matches("[^=;]+"),
                "--variant must begin with a name, as in cold:QUORATE_WARM_UP=0s, not '" + text + "'");
        Map<String, String> variables = new TreeMap<>();
        for (String assignment : parts.length == 1 ? new String[0] : parts[1].split(";", -1)) {
            String[] sides = assignment.strip().split("=", 2);
            CommandFailure.require(
                    sides.length == 2 && sides[0].matches("\\w+"),
                    "--variant " + parts[0] + " has '" + assignment + "', which is not VARIABLE=VALUE or build=FOLDER");
            variables.put(sides[0], sides[1]);
        }
        Optional<Path> build = Optional.ofNullable(variables.remove("build")).map(Path::of);
        return new RestartVariant(parts[0], build, variables);
    }
}
