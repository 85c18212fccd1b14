package dev.quorate.sdk.transport;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.KeyStore.PrivateKeyEntry;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.interfaces.ECPublicKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/** Reads a client's PEM files with the JDK alone. Each error names the file and its cause. */
public final class PemFiles {
    private static final int MOST_BYTES = 1 << 20;
    private static final int LARGEST_CURVE_BITS = 384;
    private static final Pattern BLOCK =
            Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----(.*?)(-----END \\1-----|\\z)", Pattern.DOTALL);

    private record Block(String label, String body) {
        byte[] der() {
            return Base64.getDecoder().decode(body.replaceAll("\\s", ""));
        }
    }

    private PemFiles() {}

    /** Trusts all certificates of the file. */
    public static X509ExtendedTrustManager authority(Path file) throws IOException {
        try {
            KeyStore store = KeyStore.getInstance("JKS");
            store.load(null, null);
            for (Certificate certificate : certificates(file)) {
                store.setCertificateEntry("ca-" + store.size(), certificate);
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
            factory.init(store);
            return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot use " + file + " as a CA: " + e.getMessage(), e);
        }
    }

    /** The chain of certificates in the first file, with the RSA or ECDSA key in the second; they may be one file. */
    public static PrivateKeyEntry identity(Path certificate, Path key) throws IOException {
        List<Certificate> chain = certificates(certificate);
        Block block = blocks(key).stream()
                .filter(found -> found.label.endsWith("PRIVATE KEY"))
                .findFirst()
                .orElseThrow(() -> new IOException(key + " holds no private key"));
        if (block.label.startsWith("ENCRYPTED") || block.body.contains("ENCRYPTED")) {
            throw new IOException("the key in " + key + " is encrypted: decrypt it with 'openssl pkey'");
        }
        if (chain.get(0).getPublicKey() instanceof ECPublicKey ec
                && ec.getParams().getCurve().getField().getFieldSize() > LARGEST_CURVE_BITS) {
            throw new IOException("the certificate in " + certificate + " has a key on a curve that gRPC cannot use:"
                    + " issue it for a key on P-256 or P-384, or an RSA key");
        }
        String mismatch =
                "the key in " + key + " is damaged, or does not belong to the first certificate in " + certificate;
        try {
            PublicKey wanted = chain.get(0).getPublicKey();
            byte[] pkcs8 = block.label.equals("PRIVATE KEY") ? block.der() : wrapped(block.der(), wanted);
            PrivateKey found =
                    KeyFactory.getInstance(wanted.getAlgorithm()).generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
            if (!arePair(found, wanted)) {
                throw new IOException(mismatch);
            }
            return new PrivateKeyEntry(found, chain.toArray(Certificate[]::new));
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IOException(mismatch, e);
        }
    }

    /** Java reads only PKCS #8, which is a key of the older formats behind its algorithm. The encoding of the public key begins with that algorithm. */
    private static byte[] wrapped(byte[] key, PublicKey wanted) {
        byte[] encoded = wanted.getEncoded();
        int start = encoded[1] >= 0 ? 2 : 2 + (encoded[1] & 0x7f);
        byte[] algorithm = Arrays.copyOfRange(encoded, start, start + 2 + encoded[start + 1]);
        byte[] version = {0x02, 1, 0};
        return der(0x30, version, algorithm, der(0x04, key));
    }

    private static byte[] der(int tag, byte[]... parts) {
        int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
        int lengthBytes = length < 0x80 ? 0 : length < 0x100 ? 1 : 2;
        ByteBuffer value = ByteBuffer.allocate(2 + lengthBytes + length).put((byte) tag);
        value.put((byte) (lengthBytes == 0 ? length : 0x80 + lengthBytes));
        for (int i = lengthBytes - 1; i >= 0; i--) {
            value.put((byte) (length >> (8 * i)));
        }
        Arrays.stream(parts).forEach(value::put);
        return value.array();
    }

    private static boolean arePair(PrivateKey key, PublicKey wanted) throws GeneralSecurityException {
        Signature signature =
                Signature.getInstance(key.getAlgorithm().equals("RSA") ? "SHA256withRSA" : "SHA256withECDSA");
        signature.initSign(key);
        byte[] signed = signature.sign();
        signature.initVerify(wanted);
        return signature.verify(signed);
    }

    private static List<Certificate> certificates(Path file) throws IOException {
        List<Certificate> certificates = new ArrayList<>();
        for (Block block : blocks(file)) {
            try {
                if (block.label.equals("CERTIFICATE")) {
                    certificates.add(CertificateFactory.getInstance("X.509")
                            .generateCertificate(new ByteArrayInputStream(block.der())));
                }
            } catch (GeneralSecurityException | IllegalArgumentException e) {
                throw new IOException(
                        "certificate " + (certificates.size() + 1) + " in " + file + " is damaged or incomplete", e);
            }
        }
        if (certificates.isEmpty()) {
            throw new IOException(file + " holds no certificate in PEM format (-----BEGIN CERTIFICATE-----)");
        }
        return certificates;
    }

    private static List<Block> blocks(Path file) throws IOException {
        byte[] bytes;
        try (InputStream in = Files.newInputStream(file)) {
            // In Java 18 to 23, the overload without an array asks for the position, which a pipe does not have.
            byte[] buffer = new byte[MOST_BYTES + 1];
            bytes = Arrays.copyOf(buffer, in.readNBytes(buffer, 0, buffer.length));
        } catch (NoSuchFileException e) {
            throw new IOException(file + " does not exist", e);
        } catch (AccessDeniedException e) {
            throw new IOException(file + " cannot be read: permission denied", e);
        } catch (IOException e) {
            throw new IOException(file + " cannot be read: " + e.getMessage(), e);
        }
        if (bytes.length > MOST_BYTES) {
            throw new IOException(file + " is no PEM file: it has more than " + MOST_BYTES + " bytes");
        }
        // PEM is ASCII, so UTF-16 differs by its zero bytes alone.
        Matcher found = BLOCK.matcher(new String(bytes, StandardCharsets.ISO_8859_1).replace("\0", ""));
        return found.results()
                .map(block -> new Block(block.group(1), block.group(2)))
                .toList();
    }
}
