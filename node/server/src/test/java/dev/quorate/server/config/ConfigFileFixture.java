package dev.quorate.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;

/** Writes a configuration file, and reads it as a node does. */
abstract class ConfigFileFixture {
    @TempDir
    Path folder;

    final List<String> warnings = new ArrayList<>();

    final NodeSettings read(String yaml) throws Exception {
        write(yaml);
        return ConfigFile.read(file(), Map.of(), warnings::add);
    }

    final List<String> problems(String yaml) {
        ConfigException thrown = catchThrowableOfType(ConfigException.class, () -> read(yaml));
        assertThat(thrown).as("problems of:%n%s", yaml).isNotNull();
        return thrown.problems();
    }

    final Path file() {
        return folder.resolve("kvnode.yaml");
    }

    final void write(String yaml) throws IOException {
        Files.writeString(file(), yaml);
        Files.setPosixFilePermissions(file(), PosixFilePermissions.fromString("rw-------"));
    }
}
