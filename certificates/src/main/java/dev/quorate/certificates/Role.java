package dev.quorate.certificates;

import java.util.Locale;

/** What a certificate of the cluster's own authority makes of its holder. It is the organizational unit (OU) of the subject. */
public enum Role {
    NODE,
    ADMIN,
    /** The common name (CN) is a user. Also every certificate with another unit, or none. */
    CLIENT;

    String unit() {
        return name().toLowerCase(Locale.ROOT);
    }
}
