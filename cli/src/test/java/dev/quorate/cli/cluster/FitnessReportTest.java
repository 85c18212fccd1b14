package dev.quorate.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import dev.quorate.proto.admin.v1.Limp;
import dev.quorate.proto.admin.v1.LimpCause;
import dev.quorate.proto.admin.v1.NodeFitness;
import java.util.List;
import org.junit.jupiter.api.Test;

class FitnessReportTest {
    private final FitnessReport report = new FitnessReport();

    private void watchesThird(String node, String... late) {
        report.add(
                node,
                NodeFitness.newBuilder()
                        .addWatchedPeers("n3")
                        .addAllLatePeers(List.of(late))
                        .build());
    }

    private String jsonOfThird() {
        JsonObject json = new JsonObject();
        report.addTo(json, "n3");
        return json.toString();
    }

    @Test
    void aNodeOnItsRampDoesNotLimp() {
        report.add("n3", NodeFitness.getDefaultInstance());
        assertThat(report.share("n3")).isEqualTo("0%");
        assertThat(report.line("n3")).isEmpty();
    }

    @Test
    void aNodeThatHasNotAnsweredHasNoShare() {
        assertThat(report.share("n3")).isEqualTo("-");
        assertThat(jsonOfThird()).isEqualTo("{}");
    }

    @Test
    void aNodeIsLateOnlyIfMostOfItsWatchersAgree() {
        watchesThird("n1", "n3");
        watchesThird("n2");
        assertThat(report.limps("n3")).isFalse();
        watchesThird("n2", "n3");
        assertThat(report.line("n3").orElseThrow()).startsWith("n3 limps: its peers find it late. Next: ");
        assertThat(jsonOfThird()).contains("\"cause\":\"LATE\"");
    }

    @Test
    void theNodesOwnCauseComesFirst() {
        watchesThird("n1", "n3");
        Limp.Builder full = Limp.newBuilder()
                .setCause(LimpCause.LIMP_CAUSE_FULL_DISK)
                .setText("its disk is full")
                .setNext("make room");
        report.add("n3", NodeFitness.newBuilder().setLimp(full).build());
        assertThat(report.line("n3")).contains("n3 limps: its disk is full. Next: if it lasts, make room.");
        assertThat(jsonOfThird()).contains("\"sharePercent\":0", "\"cause\":\"FULL_DISK\"");
    }
}
