package dev.quorate.cli.dev;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.cli.StartsProcesses;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@StartsProcesses
class DetachedProcessTest {
    @Test
    void aSmallJvmHasTheSerialCollector() {
        assertThat(DetachedProcess.java("16m", "Main", Map.of("JAVA_TOOL_OPTIONS", "-Dany=thing")))
                .contains("-XX:+UseSerialGC");
    }

    @ParameterizedTest
    @ValueSource(strings = {"JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"})
    void aSmallJvmStartsAlthoughAVariableNamesAnotherCollector(String variable, @TempDir Path folder) throws Exception {
        Map<String, String> environment =
                new HashMap<>(Map.of("JAVA_TOOL_OPTIONS", "", "JDK_JAVA_OPTIONS", "", "_JAVA_OPTIONS", ""));
        environment.put(variable, "-Dany=thing -XX:+UseG1GC");

        List<String> command = DetachedProcess.java("16m", "-version", environment);
        Process process = DetachedProcess.attached(command, folder, environment);
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(process.waitFor()).as(said).isZero();
    }
}
