package dev.quorate.server.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.quorate.certificates.Authority;
import dev.quorate.certificates.Pem;
import dev.quorate.certificates.PemException;
import dev.quorate.core.Fuzzing;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Certificates and keys come from files, and in the requests that link clusters. */
class PemFuzzTest {
    private final byte[] file = Authority.create(Instant.EPOCH).pem().getBytes(US_ASCII);

    @Test
    void theText() throws Exception {
        Fuzzing.of(bytes -> Pem.parse("ca.pem", bytes), PemException.class).from(List.of(file));
    }

    /** The content of a block, whose damage the text would mostly turn into invalid base64. */
    @ParameterizedTest
    @ValueSource(strings = {"CERTIFICATE", "PRIVATE KEY"})
    @Tag("full")
    void theContent(String label) throws Exception {
        Pem valid = Pem.parse("ca.pem", file);
        byte[] content = label.equals("CERTIFICATE")
                ? valid.certificates().get(0).getEncoded()
                : valid.keys().get(0).getEncoded();
        Fuzzing.of(bytes -> Pem.parse("ca.pem", block(label, bytes)), PemException.class)
                .from(List.of(content));
    }

    private static byte[] block(String label, byte[] content) {
        return "-----BEGIN %s-----\n%s\n-----END %1$s-----\n"
                .formatted(label, Base64.getEncoder().encodeToString(content))
                .getBytes(US_ASCII);
    }
}
