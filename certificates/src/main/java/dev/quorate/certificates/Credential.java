package dev.quorate.certificates;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;

/**
 * A certificate with its private key.
 *
 * @param chain the certificate, then those that lead from it to an authority. A handshake must present all of them.
 */
public record Credential(List<X509Certificate> chain, PrivateKey key) {
    public Credential {
        chain = List.copyOf(chain);
    }

    /** Both may be one file. */
    public static Credential read(Path certificate, Path key) throws PemException {
        Pem certificates = Pem.read(certificate);
        return of(
                certificate.toString(),
                certificates,
                key.toString(),
                key.equals(certificate) ? certificates : Pem.read(key));
    }

    public static Credential of(String certificateFile, Pem certificates, String keyFile, Pem keys)
            throws PemException {
        if (certificates.certificates().isEmpty()) {
            throw new PemException(certificateFile + " holds no certificate");
        }
        if (keys.keys().isEmpty()) {
            throw new PemException(keyFile + " holds no private key");
        }
        X509Certificate first = certificates.certificates().get(0);
        if (!Keys.hasUsableCurve(first.getPublicKey())) {
            throw new PemException(
                    "the certificate in " + certificateFile + " has a key on a curve that gRPC cannot use:"
                            + " issue it for a key on P-256 or P-384, or an RSA key");
        }
        for (PrivateKey key : keys.keys()) {
            if (Keys.belongs(key, first)) {
                return new Credential(certificates.certificates(), key);
            }
        }
        throw new PemException(
                "the key in " + keyFile + " does not belong to the first certificate in " + certificateFile + " ("
                        + first.getSubjectX500Principal() + "): use the pair that was issued together");
    }

    public X509Certificate certificate() {
        return chain.get(0);
    }

    /** The earliest end of a certificate in the chain. */
    public Instant end() {
        return chain.stream()
                .map(certificate -> certificate.getNotAfter().toInstant())
                .min(Comparator.naturalOrder())
                .orElseThrow();
    }

    /** The chain and the key. */
    public String pem() {
        return Pem.text(chain) + Pem.text(key);
    }

    public KeyManagerFactory keyManagers() {
        try {
            // PKCS12 would encrypt the key with 10,000 rounds, although it never leaves memory.
            KeyStore store = KeyStore.getInstance("JKS");
            char[] password = {};
            store.load(null, password);
            store.setKeyEntry("key", key, password, chain.toArray(X509Certificate[]::new));
            KeyManagerFactory managers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            managers.init(store, password);
            return managers;
        } catch (GeneralSecurityException | IOException failed) {
            throw new IllegalStateException("cannot use the key of " + this + ": " + failed.getMessage(), failed);
        }
    }

    /** Without the key. */
    @Override
    public String toString() {
        return certificate().getSubjectX500Principal().toString();
    }
}
