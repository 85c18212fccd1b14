package dev.quorate.integration.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.quorate.integration.process.Programs;
import dev.quorate.integration.process.Programs.Ended;
import dev.quorate.integration.sdk.ToolCache;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** A folder with tests of outside libraries, and its script {@code run}. */
public record OutsideClients(Path folder, Duration patience) {
    /** The exit code of {@code run} for a missing tool. */
    private static final int MISSING = 75;

    private static final Pattern OFFLINE = Pattern.compile("ENOTFOUND|EAI_AGAIN|no such host|NewConnectionError");

    /** The script must succeed. It skips the test if a tool or the registry is missing. */
    public Ended run(Map<String, String> environment, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(folder.resolve("run").toString()));
        command.addAll(List.of(arguments));
        Map<String, String> variables = new HashMap<>(environment);
        variables.put("TOOL_CACHE", ToolCache.root().toAbsolutePath().toString());
        Ended ended = Programs.run(command, variables, folder, patience);
        assumeFalse(ended.exitCode() == MISSING, ended::err);
        assumeFalse(ended.exitCode() != 0 && OFFLINE.matcher(ended.err()).find(), "the registry cannot be reached");
        assertThat(ended.exitCode()).as("%s", ended).isZero();
        return ended;
    }
}
