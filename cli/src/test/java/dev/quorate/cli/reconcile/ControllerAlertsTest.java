package dev.quorate.cli.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ControllerAlertsTest {
    private static final Path ALERTS = Path.of("../deploy/monitoring/alerts.yaml");
    private static final Path PAGE = Path.of("../docs/reference/controller-waits.md");

    private static List<String> found(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .distinct()
                .toList();
    }

    @Test
    void eachWaitThatMayNotEndHasAnAlertAndAllAreInTheManual() throws IOException {
        List<String> labels =
                Stream.of(WaitReason.values()).map(WaitReason::label).toList();

        assertThat(found("quorate_controller_waits\\{reason=\"(\\w+)\"", Files.readString(ALERTS)))
                .hasSameElementsAs(labels.stream()
                        .filter(label -> !label.equals("countdown"))
                        .toList());
        assertThat(found("(?m)^\\|`([a-z]+)`\\|", Files.readString(PAGE))).hasSameElementsAs(labels);
    }

    @Test
    void theAlertsUseOnlyMetricsThatAControllerPublishes() throws IOException {
        assertThat(found("(quorate_(?:controller|autoscale)_\\w+)", Files.readString(ALERTS)))
                .isNotEmpty()
                .isSubsetOf(found("# TYPE (\\w+)", new ControllerMetrics().page()));
    }

    @Test
    void aWaitIsPublishedOnceWhateverTheNameOfItsMachine() {
        ControllerMetrics metrics = new ControllerMetrics();
        Action.Wait wait = new Action.Wait(WaitReason.DISK, "a \"b\"\n", "words");
        metrics.waits("first", List.of(wait, wait));

        assertThat(metrics.page())
                .containsOnlyOnce("quorate_controller_waits{reason=\"disk\",subject=\"a \\\"b\\\"\\n\"} 1\n");
    }
}
