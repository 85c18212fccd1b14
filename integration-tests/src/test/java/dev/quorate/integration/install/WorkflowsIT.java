package dev.quorate.integration.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.integration.process.Programs;
import dev.quorate.integration.process.Programs.Ended;
import dev.quorate.integration.process.ThisRelease;
import dev.quorate.testing.Patience;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A mistake in the workflow for releases would otherwise show only when a tag is pushed. */
final class WorkflowsIT {
    private static final int COMMAND_NOT_FOUND = 127;

    @Test
    void actionlintFindsNoMistake() throws Exception {
        assertPasses("actionlint .github/workflows/*.yml");
    }

    @Test
    void shellcheckFindsNoMistakeInTheScriptsThatTheyRun() throws Exception {
        assertPasses("shellcheck --external-sources .ci/run distribution/release distribution/check-release");
    }

    private static void assertPasses(String command) throws Exception {
        Ended ended = Programs.run(List.of("sh", "-c", command), Map.of(), ThisRelease.CHECKOUT, Patience.LIMIT);

        assumeTrue(ended.exitCode() != COMMAND_NOT_FOUND, "this needs " + command.split(" ")[0]);
        assertThat(ended.exitCode()).as("%s", ended).isZero();
    }
}
