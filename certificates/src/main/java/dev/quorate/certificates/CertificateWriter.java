package dev.quorate.certificates;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/** Writes X.509 certificates (RFC 5280) that one key signs, for one period. */
final class CertificateWriter {
    /** A certificate is valid from this long before it was issued, for machines whose clocks are behind. */
    private static final Duration BACKDATED = Duration.ofHours(1);

    private static final String SUBJECT_KEY_ID = "551d0e";
    private static final String KEY_USAGE = "551d0f";
    private static final String ALTERNATIVE_NAMES = "551d11";
    private static final String BASIC_CONSTRAINTS = "551d13";
    private static final String AUTHORITY_KEY_ID = "551d23";
    private static final String EXTENDED_KEY_USAGE = "551d25";
    private static final byte[] SERVER = Der.oid("2b06010505070301");
    private static final byte[] CLIENT = Der.oid("2b06010505070302");
    private static final byte[] SIGNS_HANDSHAKES = Der.value(Der.BIT_STRING, new byte[] {7, (byte) 0x80});
    private static final byte[] SIGNS_CERTIFICATES = Der.value(Der.BIT_STRING, new byte[] {1, 0x06});
    private static final SecureRandom SERIALS = new SecureRandom();

    private final byte[] issuer;
    private final byte[] issuerKeyId;
    private final PrivateKey issuerKey;
    private final byte[] validity;

    CertificateWriter(Credential issuer, Instant now, Duration life) {
        this(name(issuer.certificate()), keyId(issuer.certificate()), issuer.key(), now, life);
    }

    private CertificateWriter(byte[] issuer, byte[] issuerKeyId, PrivateKey issuerKey, Instant now, Duration life) {
        this.issuer = issuer;
        this.issuerKeyId = issuerKeyId;
        this.issuerKey = issuerKey;
        this.validity = Der.sequence(Der.time(now.minus(BACKDATED)), Der.time(now.plus(life)));
    }

    /** A new authority. Its name holds the start of its key's id, so that two of them in one file differ. */
    static X509Certificate selfSigned(KeyPair keys, Instant now, Duration life) {
        byte[] keyId = keyId(keys.getPublic());
        byte[] name = Subject.distinguishedName(
                "authority", "Quorate " + HexFormat.of().formatHex(keyId, 0, 4));
        return new CertificateWriter(name, keyId, keys.getPrivate(), now, life)
                .authority(name, keys.getPublic(), keyId);
    }

    /** Whether it has a name as {@link #selfSigned} gives them. */
    static boolean isNamedAsOwn(X509Certificate authority) {
        return authority.getSubjectX500Principal().getName().matches("CN=Quorate [0-9a-f]{8},OU=authority");
    }

    /** The name and key of another authority, vouched for by this one. */
    X509Certificate crossSigned(X509Certificate other) {
        return authority(name(other), other.getPublicKey(), keyId(other));
    }

    private X509Certificate authority(byte[] name, PublicKey key, byte[] keyId) {
        return signed(
                name,
                key,
                keyId,
                List.of(critical(BASIC_CONSTRAINTS, Der.sequence(Der.yes())), critical(KEY_USAGE, SIGNS_CERTIFICATES)));
    }

    /** Only a node's certificate is good for a server, so that no client can pose as one. */
    X509Certificate leaf(Subject subject, PublicKey key) {
        List<byte[]> extensions = new ArrayList<>();
        extensions.add(critical(BASIC_CONSTRAINTS, Der.sequence()));
        extensions.add(critical(KEY_USAGE, SIGNS_HANDSHAKES));
        extensions.add(extension(
                EXTENDED_KEY_USAGE, subject.role() == Role.NODE ? Der.sequence(SERVER, CLIENT) : Der.sequence(CLIENT)));
        if (!subject.hosts().isEmpty()) {
            byte[][] names =
                    subject.hosts().stream().map(CertificateWriter::host).toArray(byte[][]::new);
            extensions.add(extension(ALTERNATIVE_NAMES, Der.sequence(names)));
        }
        return signed(Subject.distinguishedName(subject.role().unit(), subject.name()), key, keyId(key), extensions);
    }

    private static byte[] host(String host) {
        return Subject.address(host)
                .map(address -> Der.value(Der.IMPLICIT + Subject.IP_ADDRESS, address))
                .orElseGet(() -> Der.value(
                        Der.IMPLICIT + Subject.DNS_NAME, Subject.dnsName(host).getBytes(StandardCharsets.US_ASCII)));
    }

    private X509Certificate signed(byte[] subject, PublicKey key, byte[] keyId, List<byte[]> ofItsKind) {
        List<byte[]> extensions = new ArrayList<>(ofItsKind);
        extensions.add(extension(SUBJECT_KEY_ID, Der.value(Der.OCTET_STRING, keyId)));
        extensions.add(extension(AUTHORITY_KEY_ID, Der.sequence(Der.value(Der.IMPLICIT, issuerKeyId))));
        byte[] algorithm = Keys.signatureAlgorithm(issuerKey);
        byte[] body = Der.sequence(
                Der.value(Der.EXPLICIT, Der.integer(BigInteger.TWO)),
                Der.integer(new BigInteger(126, SERIALS).setBit(126)),
                algorithm,
                issuer,
                validity,
                subject,
                key.getEncoded(),
                Der.value(Der.EXPLICIT + 3, Der.sequence(extensions.toArray(byte[][]::new))));
        try {
            byte[] signature = Der.value(Der.BIT_STRING, new byte[] {0}, Keys.sign(issuerKey, body));
            return Pem.certificate(Der.sequence(body, algorithm, signature));
        } catch (GeneralSecurityException failed) {
            throw new IllegalStateException("cannot write a certificate: " + failed.getMessage(), failed);
        }
    }

    private static byte[] extension(String oid, byte[] value) {
        return Der.sequence(Der.oid(oid), Der.value(Der.OCTET_STRING, value));
    }

    private static byte[] critical(String oid, byte[] value) {
        return Der.sequence(Der.oid(oid), Der.yes(), Der.value(Der.OCTET_STRING, value));
    }

    private static byte[] name(X509Certificate certificate) {
        return certificate.getSubjectX500Principal().getEncoded();
    }

    /** The id that the certificate states, since other programs compute it differently. */
    private static byte[] keyId(X509Certificate certificate) {
        byte[] stated = certificate.getExtensionValue("2.5.29.14");
        return stated == null ? keyId(certificate.getPublicKey()) : Der.content(Der.content(stated));
    }

    private static byte[] keyId(PublicKey key) {
        try {
            return Arrays.copyOf(MessageDigest.getInstance("SHA-256").digest(key.getEncoded()), 20);
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every Java has SHA-256", impossible);
        }
    }
}
