package dev.quorate.core.ring;

/** Whether the nodes of a cluster accept connections without encryption. It never goes back. */
public enum Security {
    /** Each node accepts what its configuration allows. */
    PLAINTEXT_ALLOWED,
    /** All ports that carry data accept only TLS. */
    TLS
}
