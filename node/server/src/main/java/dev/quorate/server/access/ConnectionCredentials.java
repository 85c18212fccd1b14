package dev.quorate.server.access;

import org.jspecify.annotations.Nullable;

/** The credentials of one connection. It keeps the last verified token, so that a unary call needs no hash. Confined to the event loop. */
public final class ConnectionCredentials {
    private static final String SCHEME = "Bearer ";

    private final Access access;
    private final boolean trusted;
    private final Credential ofConnection;
    private String lastHeader = "";
    private @Nullable Credential lastToken;

    /**
     * @param ofConnection its certificate, or none
     * @param trusted whether the caller is on this machine, or the node has {@code insecure: true}. Only then is {@code anonymous} an admin, as it is in every
     *     ring from founding files at first
     */
    public ConnectionCredentials(Access access, Credential ofConnection, boolean trusted) {
        this.access = access;
        this.trusted = trusted;
        this.ofConnection = limited(ofConnection);
    }

    private Credential limited(Credential credential) {
        return trusted ? credential : credential.neverAnonymousAdmin();
    }

    /**
     * A token goes before the certificate: an admin can try a user's token, and a proxy can pass on those of its clients.
     *
     * @param authorization the header of a call; schemes other than Bearer are meant for a proxy, and ignored
     */
    public Credential of(@Nullable String authorization) {
        if (authorization == null) {
            return ofConnection;
        }
        if (lastToken != null && isLast(authorization)) {
            return lastToken;
        }
        if (!authorization.regionMatches(true, 0, SCHEME, 0, SCHEME.length())) {
            return ofConnection;
        }
        Credential token =
                limited(access.token(authorization.substring(SCHEME.length()).strip()));
        if (token.user() != null) {
            lastHeader = authorization;
            lastToken = token;
        }
        return token;
    }

    /** In constant time: behind a proxy, the last token may be that of another client. */
    private boolean isLast(String header) {
        if (header.length() != lastHeader.length()) {
            return false;
        }
        int difference = 0;
        for (int i = 0; i < header.length(); i++) {
            difference |= header.charAt(i) ^ lastHeader.charAt(i);
        }
        return difference == 0;
    }
}
