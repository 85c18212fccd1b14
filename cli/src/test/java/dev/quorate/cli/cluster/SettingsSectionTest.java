package dev.quorate.cli.cluster;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SettingsSectionTest {
    @TempDir
    Path folder;

    @Test
    void aSecretAndADictionaryHaveTheLimitsThatANodeApplies() throws IOException {
        Files.writeString(folder.resolve("large"), "x".repeat((1 << 20) + 1));
        Path file = Files.writeString(folder.resolve("n1.yaml"), "clusterKey: {file: large}\ndictionary: large\n");
        SettingsSection settings = SettingsSection.read(file, Map.of());

        assertThatThrownBy(() -> settings.secret("clusterKey"))
                .hasMessageContaining("a file with a secret has at most 1 MiB");
        assertThatThrownBy(() -> settings.dictionary("dictionary"))
                .hasMessageContaining("a dictionary has at most 112 KiB");
    }
}
