package dev.quorate.cli.connect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.certificates.Authority;
import dev.quorate.certificates.Credential;
import java.nio.file.Files;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class CertificateFileTest {
    @Test
    void aRenewalReplacesTheCertificateAndKeepsItPrivate() throws Exception {
        Authority authority = Authority.create(Instant.now());
        AtomicReference<Credential> current = new AtomicReference<>(authority.issueAdmin("first", Instant.now()));
        CertificateFile file = new CertificateFile(current::get);
        file.cancel();
        assertThat(file.path()).hasContent(current.get().pem());

        current.set(authority.issueAdmin("second", Instant.now()));
        file.run();

        assertThat(file.path()).hasContent(current.get().pem());
        assertThat(Files.getPosixFilePermissions(file.path())).isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }
}
