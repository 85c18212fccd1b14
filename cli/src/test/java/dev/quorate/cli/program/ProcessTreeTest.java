package dev.quorate.cli.program;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.cli.StartsProcesses;
import dev.quorate.testing.Patience;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

@StartsProcesses
final class ProcessTreeTest {
    @Test
    void aChildIsStoppedAfterItsParentHasEnded() throws Exception {
        // The cat ends when the child does, even where nobody collects the exit codes of orphans.
        List<Process> pipeline = ProcessBuilder.startPipeline(List.of(
                new ProcessBuilder("sh", "-c", "trap '' TERM; sleep 600 & echo started; wait"),
                new ProcessBuilder("cat")));
        Process shell = pipeline.get(0);
        Process cat = pipeline.get(1);
        assertThat(cat.inputReader(StandardCharsets.UTF_8).readLine()).isEqualTo("started");
        ProcessTree tree = new ProcessTree();
        tree.add(shell.toHandle());
        assertThat(tree.look()).hasSize(2);
        shell.destroyForcibly().waitFor();

        tree.stop(Duration.ZERO);

        assertThat(cat.waitFor(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    }
}
