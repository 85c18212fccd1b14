package dev.quorate.certificates;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The holder of a certificate.
 *
 * @param name the common name (CN); empty if there is none
 * @param hosts the DNS names and IP addresses among the alternative names
 */
public record Subject(Role role, String name, List<String> hosts) {
    static final int DNS_NAME = 2;
    static final int IP_ADDRESS = 7;

    private static final byte[] COMMON_NAME = Der.oid("550403");
    private static final byte[] UNIT = Der.oid("55040b");
    private static final String OCTET = "(25[0-5]|2[0-4][0-9]|1?[0-9]?[0-9])";
    private static final Pattern IP =
            Pattern.compile(OCTET + "(\\." + OCTET + "){3}|[0-9a-fA-F]*:[0-9a-fA-F:.]+(%.+)?");

    public Subject {
        hosts = List.copyOf(hosts);
    }

    public static Subject of(X509Certificate certificate) {
        Role role = Role.CLIENT;
        String name = "";
        for (byte[] set : Der.parts(certificate.getSubjectX500Principal().getEncoded())) {
            for (byte[] attribute : Der.parts(set)) {
                List<byte[]> pair = Der.parts(attribute);
                String text = new String(
                        Der.content(pair.get(1)),
                        Der.tag(pair.get(1)) == Der.BMP_STRING ? StandardCharsets.UTF_16BE : StandardCharsets.UTF_8);
                if (Arrays.equals(pair.get(0), COMMON_NAME)) {
                    name = text;
                }
                for (Role named : Role.values()) {
                    if (Arrays.equals(pair.get(0), UNIT) && text.equals(named.unit())) {
                        role = named;
                    }
                }
            }
        }
        return new Subject(role, name, hosts(certificate));
    }

    private static List<String> hosts(X509Certificate certificate) {
        Collection<List<?>> names;
        try {
            names = certificate.getSubjectAlternativeNames();
        } catch (CertificateParsingException unreadable) {
            return List.of();
        }
        List<String> hosts = new ArrayList<>();
        for (List<?> name : names == null ? List.<List<?>>of() : names) {
            if (name.get(0).equals(DNS_NAME) || name.get(0).equals(IP_ADDRESS)) {
                hosts.add(String.valueOf(name.get(1)));
            }
        }
        return hosts;
    }

    /** Whether a client that connects to this host accepts the certificate. */
    public boolean isValidFor(String host) {
        return hosts.stream().anyMatch(own -> matches(own, host));
    }

    /** Whether one of its hosts matches the pattern. */
    public boolean isNamed(String pattern) {
        return hosts.stream().anyMatch(own -> matches(pattern, own));
    }

    /** A leading {@code *.} stands for exactly one label, as in TLS. */
    private static boolean matches(String pattern, String host) {
        Optional<byte[]> address = address(host);
        if (address.isPresent()) {
            return address(pattern)
                    .filter(other -> Arrays.equals(other, address.get()))
                    .isPresent();
        }
        String wanted = dnsName(pattern);
        String given = dnsName(host);
        int dot = given.indexOf('.');
        return wanted.equals(given) || dot > 0 && wanted.equals("*" + given.substring(dot));
    }

    static String dnsName(String host) {
        return (host.endsWith(".") ? host.substring(0, host.length() - 1) : host).toLowerCase(Locale.ROOT);
    }

    /** Empty for a name, which is never looked up. */
    static Optional<byte[]> address(String host) {
        if (!IP.matcher(host).matches()) {
            return Optional.empty();
        }
        String literal = host.contains(":") ? "[" + host.replaceFirst("%.*", "") + "]" : host;
        try {
            return Optional.of(InetAddress.getByName(literal).getAddress());
        } catch (UnknownHostException malformed) {
            return Optional.empty();
        }
    }

    static byte[] distinguishedName(String unit, String name) {
        return Der.sequence(attribute(UNIT, unit), attribute(COMMON_NAME, name));
    }

    private static byte[] attribute(byte[] type, String text) {
        return Der.value(
                Der.SET, Der.sequence(type, Der.value(Der.UTF8_STRING, text.getBytes(StandardCharsets.UTF_8))));
    }
}
