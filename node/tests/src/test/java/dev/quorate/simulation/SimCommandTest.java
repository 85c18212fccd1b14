package dev.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.simulation.plan.Plan;
import dev.quorate.simulation.world.Subject;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

/** The three commands that run plans share their options. */
class SimCommandTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    static Stream<SweepCommand> commands() {
        return Stream.of(new SimCommand(), new SimCommand.OfLinks(), new SimCommand.OfLifecycle());
    }

    @ParameterizedTest
    @MethodSource("commands")
    @Tag("full")
    void theReplayCommandRepeatsTheRun(SweepCommand command) {
        Plan plan = command.plan(2);
        String replay = command.replay(plan);
        long trace = Simulation.run(plan, new Subject()).trace();

        assertThat(sim(replay.substring("./kvctl sim".length(), replay.indexOf('#'))))
                .isZero();
        assertThat(out.toString()).contains(plan.describe(), "trace " + Long.toHexString(trace));
    }

    @ParameterizedTest
    @CsvSource({"links, link_sent_records_total", "lifecycle, tombstones_collected_total"})
    @Tag("full")
    void aSweepPrintsTheCountersOfItsSubject(String command, String counter) {
        assertThat(sim(command + " --seeds 1 --from 3")).isZero();
        assertThat(out.toString()).containsPattern("^seeds +1\n").containsPattern(counter + " +[1-9]");
    }

    @ParameterizedTest
    @CsvSource({"links --seeds 0, --seeds 0 is not positive", "lifecycle --loops 5, --loops must be 1 to 4"})
    void refusesANumberOutOfRange(String arguments, String message) {
        assertThat(sim(arguments)).isEqualTo(2);
        assertThat(err.toString()).contains(message);
    }

    private int sim(String arguments) {
        return new CommandLine(new SimCommand())
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(arguments.strip().split(" ", -1));
    }
}
