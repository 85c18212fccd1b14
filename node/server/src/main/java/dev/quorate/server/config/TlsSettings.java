package dev.quorate.server.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The section {@code tls}. It only names files: they are read at the start, and again while the node runs.
 *
 * @param ca the trusted authorities; with a key, unless the node's certificate is {@code given}
 * @param names further names and addresses for the certificate that the node issues itself, such as that of a load balancer
 */
public record TlsSettings(Path ca, List<String> names, Optional<GivenCertificate> given) {
    public TlsSettings {
        names = List.copyOf(names);
    }

    /**
     * A certificate from the operator's own authority.
     *
     * @param nodes patterns for the names in the certificates of nodes; every other certificate is a client's
     */
    public record GivenCertificate(Path certificate, Path key, List<String> nodes) {
        public GivenCertificate {
            nodes = List.copyOf(nodes);
        }
    }

    /** Empty if the section sets nothing. Relative paths begin at {@code directory}. */
    static Optional<TlsSettings> read(YamlSection root, Path directory) {
        YamlSection section = root.section("tls");
        Optional<Path> ca = file(section, "ca", directory);
        Optional<Path> certificate = file(section, "certificate", directory);
        Optional<Path> key = file(section, "key", directory);
        List<String> nodes = section.values("nodes", TlsSettings::host);
        List<String> names = section.values("names", TlsSettings::host);
        section.end();
        boolean own = certificate.isPresent() || key.isPresent() || !nodes.isEmpty();
        if (ca.isEmpty() && (own || !names.isEmpty() || root.has("tls"))) {
            section.problem("ca", "tls.ca is missing: name the file of the CA (kvctl cert ca creates one)");
        }
        if (!own) {
            return ca.map(file -> new TlsSettings(file, names, Optional.empty()));
        }
        if (certificate.isEmpty() || key.isEmpty() || nodes.isEmpty()) {
            section.problem(
                    "certificate",
                    "tls.certificate, tls.key and tls.nodes belong together; tls.nodes lists the names in the"
                            + " certificates of nodes, such as [\"*.db.example.com\"]");
            return Optional.empty();
        }
        if (!names.isEmpty()) {
            section.problem("names", "tls.names has no effect on the certificate in tls.certificate: remove it");
        }
        return ca.map(file ->
                new TlsSettings(file, names, Optional.of(new GivenCertificate(certificate.get(), key.get(), nodes))));
    }

    private static Optional<Path> file(YamlSection section, String key, Path directory) {
        return section.value(key, Optional.empty(), name -> Optional.of(directory.resolve(name)));
    }

    private static String host(String text) {
        if (!text.matches("(\\*\\.)?[A-Za-z0-9._-]{1,253}|[0-9a-fA-F]*:[0-9a-fA-F.]*:[0-9a-fA-F:.]*")) {
            throw new IllegalArgumentException(
                    "'" + text + "' is no host name or address; it has no port, and * stands only for the first label");
        }
        return text;
    }
}
