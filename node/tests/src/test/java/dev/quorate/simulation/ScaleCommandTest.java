package dev.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class ScaleCommandTest {
    private static final long HEAP_BYTES = 1L << 30;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int run(ScaleCommand command, String arguments) {
        return new CommandLine(command)
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(arguments.split(" ", -1));
    }

    private int run(String arguments) {
        return run(new ScaleCommand(new DigestEntries(), HEAP_BYTES), arguments);
    }

    @Test
    @Tag("full")
    void printsTheSameFiguresForTheSameSeed() {
        assertThat(run("--nodes 6 --slots 64 --joining 3")).isZero();
        String first = out.toString();
        assertThat(first)
                .containsPattern("GossipRound +4\\.\\d +[1-9]")
                .containsPattern("know of a failure after \\d+\\.\\d s")
                .containsPattern("A join of 1 takes .* 0 of \\d{4} writes fail")
                .contains("A join of 3 takes", "declared DOWN 0 times");

        run("--nodes 6 --slots 64 --joining 3");
        assertThat(out.toString()).isEqualTo(first + first);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--nodes 2|--nodes must be 3 to 1000, not 2",
                "--nodes 1001|--nodes must be 3 to 1000, not 1001",
                "--joining -1|--joining must be 0 to 30, not -1",
                "--slots 1000|--slots must be a power of two from 64 to 65536, not 1000",
                "--nodes 100 --slots 64|--slots must be a power of two from 128 to 65536, not 64",
                "--nodes 300|is too small for 361 nodes and 8192 slots; run the command with KVCTL_OPTS=-Xmx"
            })
    void refusesWhatItCannotRun(String arguments, String message) {
        assertThat(run(arguments)).isEqualTo(2);
        assertThat(err.toString()).contains(message);
        assertThat(out.toString()).isEmpty();
    }

    @Test
    void saysThatItNeedsTheEncodingOfTheServer() {
        assertThat(run(new ScaleCommand(null, HEAP_BYTES), "--nodes 3")).isOne();
        assertThat(err.toString()).contains("the jar of the server");
    }
}
