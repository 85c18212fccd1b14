package dev.quorate.server.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecoverFileTest {
    @TempDir
    Path directory;

    @Test
    void anEmptyDirectoryIsNoCopy() {
        assertThatThrownBy(new RecoverFile(directory)::create).hasMessageContaining("holds no data of a node");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void theRequestStaysUnlessThereIsAReplicaToRecoverFrom() throws Exception {
        Files.createFile(directory.resolve(IdentityFile.NAME));
        RecoverFile file = new RecoverFile(directory);
        file.create();
        assertThatThrownBy(() -> file.consume(1)).hasMessageContainingAll("no other replica", "without --recover");
        assertThat(file.exists()).isTrue();
        file.consume(2);
        assertThat(file.exists()).isFalse();
    }
}
