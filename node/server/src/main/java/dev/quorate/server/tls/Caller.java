package dev.quorate.server.tls;

import io.grpc.Attributes;
import java.util.Set;

/**
 * What the handshake of a connection has shown. A certificate that cannot be verified ends the handshake, so it never appears here.
 *
 * @param name the common name of the certificate; empty without one
 * @param links for {@link Kind#LINKED}, the numbers of the linked clusters whose authority has issued the certificate
 */
public record Caller(boolean encrypted, Kind kind, String name, Set<Integer> links) {
    public static final Caller PLAINTEXT = new Caller(false, Kind.NONE, "");
    public static final Caller WITHOUT_CERTIFICATE = new Caller(true, Kind.NONE, "");

    /** Whose certificate it is. */
    public enum Kind {
        NONE,
        /** The name is a user. */
        CLIENT,
        /** The same, by an authority that was appended to {@code ca.pem} without its key. It never is an admin. */
        FOREIGN_CLIENT,
        ADMIN,
        NODE,
        /** A node of a linked cluster; on the peer port only. */
        LINKED
    }

    public Caller {
        links = Set.copyOf(links);
    }

    public Caller(boolean encrypted, Kind kind, String name) {
        this(encrypted, kind, name, Set.of());
    }

    boolean isClient() {
        return kind == Kind.CLIENT || kind == Kind.FOREIGN_CLIENT;
    }

    /** @param attributes of a call, or of its transport */
    public static Caller of(Attributes attributes) {
        AcceptedConnection connection = attributes.get(AcceptedConnection.KEY);
        return connection == null ? PLAINTEXT : connection.caller;
    }
}
