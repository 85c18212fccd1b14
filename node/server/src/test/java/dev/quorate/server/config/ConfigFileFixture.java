package dev.quorate.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.assertj.core.api.Assertions.tuple;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.replica.ReplicationConfig;
import dev.quorate.core.ring.Bucket;
import dev.quorate.server.lmdb.StorageConfig;
import dev.quorate.server.zstd.Carts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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
