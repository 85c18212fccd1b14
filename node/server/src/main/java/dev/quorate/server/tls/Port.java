package dev.quorate.server.tls;

/** The listeners that speak gRPC. */
public enum Port {
    CLIENT,
    PEER,
    ADMIN
}
