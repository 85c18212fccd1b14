package dev.quorate.server.tls;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.certificates.Authority;
import dev.quorate.certificates.Credential;
import dev.quorate.certificates.Pem;
import io.grpc.ChannelCredentials;
import io.grpc.TlsChannelCredentials;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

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

    public static Authority endingAt(Instant end) {
        return Authority.create(end.minus(Duration.ofDays(3653)));
    }

    /** An authority that Quorate has not made. */
    static Authority ofCompany(Path folder) throws Exception {
        Path file = folder.resolve("company.p12");
        String password = "of-this-test";
        List<String> keytool = new ArrayList<>(List.of(
                System.getProperty("java.home") + "/bin/keytool",
                "-keystore",
                file.toString(),
                "-storepass",
                password));
        keytool.addAll(List.of("-genkeypair -alias root -dname CN=Company -keyalg EC -ext bc:c".split(" ")));
        assertThat(new ProcessBuilder(keytool).start().waitFor()).isZero();
        KeyStore store = KeyStore.getInstance(file.toFile(), password.toCharArray());
        return Authority.of(
                "company", new Pem(List.of((X509Certificate) store.getCertificate("root")), List.of((PrivateKey)
                        store.getKey("root", password.toCharArray()))));
    }
}
