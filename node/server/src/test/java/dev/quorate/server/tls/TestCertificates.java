package dev.quorate.server.tls;

import dev.quorate.certificates.Authority;
import dev.quorate.certificates.Credential;
import io.grpc.ChannelCredentials;
import io.grpc.TlsChannelCredentials;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** Files and credentials for tests with TLS. */
public final class TestCertificates {
    private TestCertificates() {}

    /** Replaces the file in one step; only its owner can read it. */
    public static Path write(Path file, String text) throws IOException {
        Path fresh = Files.createTempFile(Files.createDirectories(file.getParent()), "new", ".tmp");
        return Files.move(Files.writeString(fresh, text), file, StandardCopyOption.ATOMIC_MOVE);
    }

    /** @param own null for none */
    public static ChannelCredentials trusting(Authority authority, Credential own) {
        TlsChannelCredentials.Builder tls = TlsChannelCredentials.newBuilder().trustManager(authority.trustManager());
        return (own == null ? tls : tls.keyManager(own.keyManagers().getKeyManagers())).build();
    }
}
