package dev.quorate.certificates;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PemTest {
    private final Authority authority = Authority.create(Instant.now());
    private final String text = authority.pem();

    @TempDir
    Path folder;

    @Test
    void readsAFileHoweverItWasSaved() throws Exception {
        for (byte[] saved : List.of(
                ("\ufeff" + text).getBytes(UTF_8),
                text.replace("\n", " \t\r\n").getBytes(UTF_8),
                text.replace("\n", "\r").getBytes(UTF_8),
                text.replace("\n", " ").getBytes(UTF_8),
                ("Bag Attributes: Zürich\n" + text.indent(4) + "the end").getBytes(UTF_8),
                text.getBytes(UTF_16),
                ("\ufeff" + text).getBytes(UTF_16LE),
                text.getBytes(UTF_16LE))) {
            assertThat(Authority.of("ca.pem", Pem.parse("ca.pem", saved)).pem()).isEqualTo(text);
        }
    }

    @Test
    @Tag("full")
    void readsTheKeysThatOpensslWrites() throws Exception {
        Openssl.run(folder, "ecparam -name secp384r1 -genkey -out sec1.key");
        Openssl.run(folder, "genpkey -algorithm RSA -out pkcs8.key");
        Openssl.run(folder, "pkey -in pkcs8.key -traditional -out pkcs1.key");
        for (String key : List.of("sec1.key", "pkcs8.key", "pkcs1.key")) {
            Openssl.run(folder, "req -x509 -subj /CN=shop -key " + key + " -out tls.crt");

            Credential read = Credential.read(folder.resolve("tls.crt"), folder.resolve(key));

            assertThat(Subject.of(read.certificate()).name()).isEqualTo("shop");
            assertThat(read.keyManagers().getKeyManagers()).hasSize(1);
        }
        assertThatThrownBy(() -> Credential.read(folder.resolve("tls.crt"), folder.resolve("sec1.key")))
                .hasMessageContaining("sec1.key does not belong to the first certificate");

        Openssl.run(folder, "pkey -in sec1.key -aes128 -passout pass:secret -out locked.key");
        assertThatThrownBy(() -> Pem.read(folder.resolve("locked.key"))).hasMessageContaining("needs a password");
    }

    /** A node would take a certificate on P-521, and be cut off once its connections are opened again. */
    @Test
    @Tag("full")
    void refusesCurvesThatGrpcCannotUse() throws Exception {
        for (String curve : List.of("secp521r1", "secp256k1")) {
            Openssl.run(folder, "ecparam -name " + curve + " -genkey -out tls.key");
            Openssl.run(folder, "req -x509 -subj /CN=shop -key tls.key -out tls.crt");
            assertThatThrownBy(() -> Credential.read(folder.resolve("tls.crt"), folder.resolve("tls.key")))
                    .hasMessageContaining("P-256 or P-384");
        }
    }

    @Test
    void namesWhatIsWrongWithAFile() throws Exception {
        assertRefused(new byte[0], "ca.pem is empty");
        assertRefused("hello".getBytes(UTF_8), "ca.pem is no PEM file");
        assertRefused(authority.issuer().getEncoded(), "ca.pem is binary");
        assertRefused(text.substring(0, 200).getBytes(UTF_8), "ca.pem:1: the CERTIFICATE has no END line");
        assertRefused(text.replaceFirst("\nM", "\n?").getBytes(UTF_8), "ca.pem:1: the CERTIFICATE cannot be used");
        assertRefused(new byte[2 << 20], "has 2097152 bytes, and a PEM file has at most 1 MiB");
        assertThatThrownBy(() -> Pem.read(folder.resolve("none"))).hasMessageEndingWith("none does not exist");
    }

    @Test
    void aDamagedKeyIsReadOrRefusedButNeverACrash() throws Exception {
        byte[] key = Pem.parse("ca.pem", text.getBytes(UTF_8)).keys().get(0).getEncoded();
        Random random = new Random(1);
        int refused = 0;
        for (int i = 0; i < 2_000; i++) {
            byte[] damaged = key.clone();
            damaged[random.nextInt(40)] = (byte) random.nextInt();
            String label =
                    List.of("PRIVATE KEY", "EC PRIVATE KEY", "RSA PRIVATE KEY").get(i % 3);
            String block = "-----BEGIN " + label + "-----" + Base64.getEncoder().encodeToString(damaged) + "-----END "
                    + label + "-----";
            try {
                Pem.parse("key", block.getBytes(UTF_8));
            } catch (PemException expected) {
                refused++;
            }
        }
        assertThat(refused).isGreaterThan(1_000);
    }

    private void assertRefused(byte[] content, String message) throws Exception {
        Path file = Files.write(folder.resolve("ca.pem"), content);
        assertThatThrownBy(() -> Pem.read(file))
                .isInstanceOf(PemException.class)
                .hasMessageContaining(message);
    }
}
