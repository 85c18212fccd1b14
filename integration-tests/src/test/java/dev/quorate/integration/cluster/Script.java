package dev.quorate.integration.cluster;

import dev.quorate.integration.process.InProcessKvctl;
import dev.quorate.integration.process.Programs;
import dev.quorate.integration.process.Programs.Ended;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Runs the commands of a page as {@code sh -e} would, but those of kvctl in this JVM. Their words must need no quotes and no expansion. */
public final class Script {
    private static final String KVCTL = "kvctl ";

    private Script() {}

    /** @param commands separated by line breaks or {@code &&} */
    public static Ended run(String commands, Path folder, Map<String, String> environment)
            throws IOException, InterruptedException {
        StringBuilder out = new StringBuilder();
        StringBuilder err = new StringBuilder();
        int exitCode = 0;
        for (String command : commands.strip().split("\\s*(\n|&&)\\s*", -1)) {
            Ended ended = command.startsWith(KVCTL)
                    ? InProcessKvctl.run(
                            folder,
                            environment,
                            command.substring(KVCTL.length()).split(" +", -1))
                    : Programs.run(List.of("sh", "-ec", command), environment, folder, Patience.LIMIT);
            out.append(ended.out());
            err.append(ended.err());
            exitCode = ended.exitCode();
            if (exitCode != 0) {
                break;
            }
        }
        return new Ended(List.of(commands), exitCode, out.toString(), err.toString());
    }
}
