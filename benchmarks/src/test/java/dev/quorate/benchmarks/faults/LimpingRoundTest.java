package dev.quorate.benchmarks.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.benchmarks.load.Recording;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.TypeName;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class LimpingRoundTest {
    @Test
    void failuresDuringTheRecoveryCountForTheFault() {
        Recording recording = new Recording();
        recording.success(0, 1_000_000, 4_000_000);
        recording.failure("OUTCOME_UNKNOWN");

        LimpingRound round = LimpingRound.of(
                "pause 2",
                Map.of(TypeName.counter, recording.take()),
                new TreeMap<>(Map.of("OUTCOME_UNKNOWN", 2L)),
                "n2 is unreachable");

        assertThat(LimpingRound.table(List.of(round)))
                .contains("| Fault | p99, counter | Slowest |")
                .contains("| pause 2 | 4.0 ms | 4.0 ms | 1 | {OUTCOME_UNKNOWN=3} | n2 is unreachable |");
    }

    @Test
    void namesEachNodeThatTheStatusNames() {
        String status = """
                {"members": [{"id": "n1", "problem": ""}, {"id": "n2", "problem": "", "limp": {"cause": "CUT_OFF"}},
                             {"id": "n3", "problem": "no answer within 5 s"}]}""";

        assertThat(LimpingRound.problems(status)).isEqualTo("n2 limps: cut off, n3 is unreachable");
        assertThat(LimpingRound.problems("{\"members\": [{\"id\": \"n1\", \"problem\": \"\"}]}"))
                .isEqualTo("-");
    }

    @Test
    void aFaultThatCannotBeUndoneIsRefused() {
        assertThat(DevFault.parse(" disk  2 --stall").words()).containsExactly("disk", "2", "--stall");
        assertThatThrownBy(() -> DevFault.parse("wipe 2"))
                .isInstanceOf(CommandFailure.class)
                .hasMessageContaining("does not begin with one of disk, pause");
    }
}
