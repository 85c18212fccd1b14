package dev.quorate.benchmarks.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import dev.quorate.benchmarks.faults.OutageSecond.Stage;
import dev.quorate.benchmarks.load.Recording;
import dev.quorate.benchmarks.report.Latencies;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RestartRoundTest {
    private final Recording recording = new Recording();

    private OutageSecond second(Stage stage, int operations, long millis) {
        for (int i = 0; i < operations; i++) {
            recording.success(0, 0, millis * 1_000_000);
        }
        return new OutageSecond(stage, 1, recording.take(), OutageSecond.NOT_COUNTED, List.of());
    }

    @Test
    void aBadSecondShowsEvenIfThePercentileHidesIt() {
        Latencies before = RestartRound.medianSecond(
                List.of(second(Stage.QUIET, 100, 1), second(Stage.QUIET, 100, 200), second(Stage.QUIET, 100, 2)));
        recording.failure("TIMEOUT");

        RestartRound round =
                RestartRound.of("cold", before, List.of(second(Stage.AWAY, 1000, 3), second(Stage.REPLAY, 5, 40)));

        assertThat(round.ratio()).isCloseTo(1.5, within(0.01));
        assertThat(round.slow()).isEqualTo(5);
        assertThat(round.worstP99Micros()).isCloseTo(40_000, within(100.0));
        assertThat(round.json().get("failures").getAsLong()).isEqualTo(1);
        assertThat(RestartRound.table(List.of(round))).contains("cold", "1.50", "TIMEOUT=1");
    }

    @Test
    void aVariantHasVariablesAndABuild() {
        assertThat(RestartVariant.parse("c1:KVNODE_OPTS=-XX:TieredStopAtLevel=1 -Xss1m; build=../old"))
                .isEqualTo(new RestartVariant(
                        "c1", Optional.of(Path.of("../old")), Map.of("KVNODE_OPTS", "-XX:TieredStopAtLevel=1 -Xss1m")));
        assertThat(RestartVariant.parse("plain").variables()).isEmpty();
        assertThatThrownBy(() -> RestartVariant.parse("A=b")).hasMessageContaining("must begin with a name");
        assertThatThrownBy(() -> RestartVariant.parse("a:b")).hasMessageContaining("not VARIABLE=VALUE");
    }
}
