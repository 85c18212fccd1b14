package dev.quorate.server.tls;

import io.grpc.Attributes;

/** Notes what {@code cluster status} lists about the open connections . Confined to the event loop. */
public final class Callers {
    private Callers() {}

    /** A call on this connection had no credentials. */
    public static void servedAnonymously(Attributes attributes) {
        AcceptedConnection connection = attributes.get(AcceptedConnection.KEY);
        if (connection != null) {
            connection.anonymous = true;
        }
    }
}
