package dev.quorate.server.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JoinedFileTest {
    @TempDir
    Path folder;

    @Test
    void theReceivedSettingsAreReadBackAndOnlyTheOwnerCanReadThem() throws Exception {
        assertThat(JoinedFile.SETTINGS.read(folder, bytes -> bytes)).isEmpty();
        byte[] told = {1, 0, -1, 10};
        JoinedFile.SETTINGS.write(folder, told);
        assertThat(JoinedFile.SETTINGS.read(folder, bytes -> bytes))
                .hasValueSatisfying(read -> assertThat(read).isEqualTo(told));
        assertThat(PosixFilePermissions.toString(
                        Files.getPosixFilePermissions(folder.resolve(JoinedFile.SETTINGS.fileName()))))
                .isEqualTo("rw-------");
        JoinedFile.SETTINGS.write(folder, new byte[0]);
        assertThat(JoinedFile.SETTINGS.read(folder, bytes -> bytes))
                .hasValueSatisfying(read -> assertThat(read).isEmpty());
    }

    @Test
    void aDamagedFileIsAnErrorAndNoNewStart() throws Exception {
        JoinedFile.SETTINGS.write(folder, new byte[] {1, 2, 3});
        Path file = folder.resolve(JoinedFile.SETTINGS.fileName());
        byte[] good = Files.readAllBytes(file);
        for (int at = 0; at < good.length; at++) {
            byte[] bad = good.clone();
            bad[at] ^= 4;
            Files.write(file, bad);
            assertThatThrownBy(() -> JoinedFile.SETTINGS.read(folder, bytes -> bytes))
                    .isInstanceOf(IdentityException.class)
                    .hasMessageContainingAll("is damaged", DamageAdvice.START_EMPTY);
        }
        Files.write(file, new byte[0]);
        assertThatThrownBy(() -> JoinedFile.SETTINGS.read(folder, bytes -> bytes))
                .isInstanceOf(IdentityException.class);
    }

    @Test
    void aNodeAsksUnderOneUuidForEver() throws Exception {
        String uuid = JoinedFile.uuidToAskUnder(folder);
        assertThat(uuid).matches("[0-9a-f-]{36}");
        assertThat(JoinedFile.uuidToAskUnder(folder)).isEqualTo(uuid);
        Files.writeString(folder.resolve(JoinedFile.UUID_NAME), uuid.substring(5));
        assertThat(JoinedFile.uuidToAskUnder(folder))
                .as("a file that was torn was never asked under")
                .isNotEqualTo(uuid)
                .matches("[0-9a-f-]{36}");
    }
}
