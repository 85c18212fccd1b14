package dev.quorate.certificates;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import java.util.List;

/** Private keys: new ones, the three encodings of PEM files, and signatures. RSA and ECDSA, which every gRPC client verifies. */
final class Keys {
    private static final byte[] RSA = Der.oid("2a864886f70d010101");
    private static final byte[] EC = Der.oid("2a8648ce3d0201");
    private static final byte[] SHA256_WITH_RSA = Der.sequence(Der.oid("2a864886f70d01010b"), Der.nothing());
    private static final byte[] SHA256_WITH_ECDSA = Der.sequence(Der.oid("2a8648ce3d040302"));

    private static final byte[] P256 = Der.oid("2a8648ce3d030107");
    private static final byte[] P384 = Der.oid("2b81040022");

    private Keys() {}

    /** Java 17 signs on no other curves but these and P-521, and the BoringSSL in gRPC agrees on no handshake with P-521. */
    static boolean hasUsableCurve(PublicKey key) {
        List<byte[]> algorithm = Der.parts(Der.parts(key.getEncoded()).get(0));
        return !Arrays.equals(algorithm.get(0), EC)
                || algorithm.stream().anyMatch(curve -> Arrays.equals(curve, P256) || Arrays.equals(curve, P384));
    }

    /** ECDSA on the curve P-256. */
    static KeyPair generate() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            return generator.generateKeyPair();
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("this Java has no elliptic curves (module jdk.crypto.ec)", missing);
        }
    }

    static PrivateKey fromPkcs8(byte[] der) throws GeneralSecurityException {
        List<byte[]> parts = Der.parts(der);
        List<byte[]> algorithm = parts.size() < 3 ? List.of() : Der.parts(parts.get(1));
        if (algorithm.isEmpty()) {
            throw new InvalidKeySpecException("it names no algorithm");
        }
        boolean rsa = Arrays.equals(algorithm.get(0), RSA);
        if (!rsa && !Arrays.equals(algorithm.get(0), EC)) {
            throw new InvalidKeySpecException("it is neither an RSA nor an ECDSA key");
        }
        return KeyFactory.getInstance(rsa ? "RSA" : "EC").generatePrivate(new PKCS8EncodedKeySpec(der));
    }

    static PrivateKey fromPkcs1(byte[] der) throws GeneralSecurityException {
        return wrapped(Der.sequence(RSA, Der.nothing()), der);
    }

    static PrivateKey fromSec1(byte[] der) throws GeneralSecurityException {
        for (byte[] part : Der.parts(der)) {
            if (Der.tag(part) == Der.EXPLICIT) {
                return wrapped(Der.sequence(EC, Der.content(part)), der);
            }
        }
        throw new InvalidKeySpecException("it names no curve");
    }

    private static PrivateKey wrapped(byte[] algorithm, byte[] key) throws GeneralSecurityException {
        return fromPkcs8(Der.sequence(Der.integer(BigInteger.ZERO), algorithm, Der.value(Der.OCTET_STRING, key)));
    }

    /** The algorithm of {@link #sign}, as a certificate names it. */
    static byte[] signatureAlgorithm(PrivateKey key) {
        return isRsa(key) ? SHA256_WITH_RSA : SHA256_WITH_ECDSA;
    }

    static byte[] sign(PrivateKey key, byte[] message) throws GeneralSecurityException {
        Signature signature = signature(key);
        signature.initSign(key);
        signature.update(message);
        return signature.sign();
    }

    /** Java cannot derive a public key from a private one, so this signs and verifies. */
    static boolean belongs(PrivateKey key, X509Certificate certificate) {
        byte[] message = {1};
        try {
            Signature signature = signature(key);
            signature.initVerify(certificate.getPublicKey());
            signature.update(message);
            return signature.verify(sign(key, message));
        } catch (GeneralSecurityException ofAnotherKind) {
            return false;
        }
    }

    private static Signature signature(PrivateKey key) throws GeneralSecurityException {
        return Signature.getInstance(isRsa(key) ? "SHA256withRSA" : "SHA256withECDSA");
    }

    private static boolean isRsa(PrivateKey key) {
        return key.getAlgorithm().equals("RSA");
    }
}
