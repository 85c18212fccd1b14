package dev.quorate.cli.autoscale;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.proto.admin.v1.AutoscaleSettings;
import org.junit.jupiter.api.Test;

class SettingsTextTest {
    @Test
    void aMostOfZeroIsExplained() {
        AutoscaleSettings.Builder settings = AutoscaleSettings.newBuilder().setLeast(3);

        assertThat(SettingsText.line(settings.build())).contains("least 3, most 0 (autoscaling is off), ");
        assertThat(SettingsText.line(settings.setMost(6).build())).contains("least 3, most 6, ");
    }
}
