package dev.quorate.certificates;

import dev.quorate.files.FileLimit;
import dev.quorate.files.FileLimitException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The certificates and private keys of a PEM file (RFC 7468), in their order. Text around the blocks, and blocks of other kinds, are ignored. */
public record Pem(List<X509Certificate> certificates, List<PrivateKey> keys) {
    /** Four times the bundle of all public authorities. */
    private static final FileLimit SIZE =
            new FileLimit("a PEM file", 1 << 20, "name the file with the certificate or the key");

    private static final Pattern BEGIN = Pattern.compile("-----BEGIN ([A-Z0-9 ]{1,40})-----");
    private static final Pattern BLANKS = Pattern.compile("[\\s\\u00a0]+");

    public Pem {
        certificates = List.copyOf(certificates);
        keys = List.copyOf(keys);
    }

    public static Pem read(Path file) throws PemException {
        return parse(file.toString(), bytes(file));
    }

    /** The content of the file, for callers that look for changes before they parse it. */
    public static byte[] bytes(Path file) throws PemException {
        try {
            return SIZE.read(file);
        } catch (FileLimitException tooLarge) {
            throw new PemException(String.valueOf(tooLarge.getMessage()), tooLarge);
        } catch (NoSuchFileException missing) {
            throw new PemException(file + " does not exist", missing);
        } catch (AccessDeniedException denied) {
            throw new PemException(file + " cannot be read by user " + System.getProperty("user.name"), denied);
        } catch (IOException unreadable) {
            throw new PemException(file + " cannot be read: " + unreadable.getMessage(), unreadable);
        }
    }

    /** @param source names the bytes in errors */
    public static Pem parse(String source, byte[] bytes) throws PemException {
        // All that counts is ASCII, which UTF-16 of either byte order only pads with zeros.
        String text = new String(bytes, StandardCharsets.UTF_8).replace("\0", "");
        List<X509Certificate> certificates = new ArrayList<>();
        List<PrivateKey> keys = new ArrayList<>();
        Matcher begin = BEGIN.matcher(text);
        int from = 0;
        while (begin.find(from)) {
            String label = begin.group(1);
            int end = text.indexOf("-----END " + label + "-----", begin.end());
            if (end < 0) {
                throw new PemException(place(source, text, begin) + " has no END line: copy the whole file again");
            }
            String body = text.substring(begin.end(), end);
            if (label.equals("ENCRYPTED PRIVATE KEY") || body.contains("ENCRYPTED")) {
                throw new PemException(place(source, text, begin)
                        + " needs a password: write it without one, with openssl pkey -in " + source);
            }
            try {
                switch (label) {
                    case "CERTIFICATE", "X509 CERTIFICATE" -> certificates.add(certificate(decode(body)));
                    case "PRIVATE KEY" -> keys.add(Keys.fromPkcs8(decode(body)));
                    case "RSA PRIVATE KEY" -> keys.add(Keys.fromPkcs1(decode(body)));
                    case "EC PRIVATE KEY" -> keys.add(Keys.fromSec1(decode(body)));
                    default -> {}
                }
            } catch (GeneralSecurityException | IllegalArgumentException damaged) {
                throw new PemException(
                        place(source, text, begin) + " cannot be used: " + damaged.getMessage(), damaged);
            }
            from = end;
        }
        if (from == 0) {
            throw new PemException(source + withoutBlocks(source, bytes));
        }
        return new Pem(certificates, keys);
    }

    private static String withoutBlocks(String source, byte[] bytes) {
        if (bytes.length == 0) {
            return " is empty";
        }
        return bytes.length > 1 && Der.tag(bytes) == Der.SEQUENCE && bytes[1] < 0
                ? " is binary (DER or PKCS#12), not PEM: convert it, such as with openssl x509 -inform der -in "
                        + source
                : " is no PEM file: it has no line like -----BEGIN CERTIFICATE-----";
    }

    private static String place(String source, String text, Matcher begin) {
        long line = text.substring(0, begin.end()).lines().count();
        return source + ":" + line + ": the " + begin.group(1);
    }

    private static byte[] decode(String body) {
        return Base64.getDecoder().decode(BLANKS.matcher(body).replaceAll(""));
    }

    static X509Certificate certificate(byte[] der) throws CertificateException {
        return (X509Certificate)
                CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(der));
    }

    public static String text(List<X509Certificate> certificates) {
        StringBuilder text = new StringBuilder();
        for (X509Certificate certificate : certificates) {
            try {
                text.append(block("CERTIFICATE", certificate.getEncoded()));
            } catch (CertificateEncodingException impossible) {
                throw new IllegalStateException("a certificate that was read cannot be written", impossible);
            }
        }
        return text.toString();
    }

    static String text(PrivateKey key) {
        return block("PRIVATE KEY", key.getEncoded());
    }

    private static String block(String label, byte[] der) {
        return "-----BEGIN " + label + "-----\n"
                + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der)
                + "\n-----END " + label + "-----\n";
    }

    /** Without the keys. */
    @Override
    public String toString() {
        return certificates.size() + " certificates and " + keys.size() + " keys";
    }
}
