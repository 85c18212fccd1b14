package dev.quorate.server.access;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.User;
import dev.quorate.core.ring.UserCatalog;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The users of one ring, by name and by token. Immutable. */
final class UserIndex {
    /** Of a node that waits for its first ring. */
    static final UserIndex WITHOUT_RING = new UserIndex(UserCatalog.NONE);

    private final UserCatalog catalog;
    private final Map<String, User> byName = new HashMap<>();
    private final Map<Bytes, User> byToken = new HashMap<>();

    private UserIndex(UserCatalog catalog) {
        this.catalog = catalog;
        for (User user : catalog.users()) {
            byName.put(user.name(), user);
            user.tokens().forEach(token -> byToken.put(token.sha256(), user));
        }
    }

    /** This one if the users are the same: a ring changes several times a second while slots move. */
    UserIndex after(RingState ring) {
        boolean same = this != WITHOUT_RING && catalog.equals(ring.users());
        return same ? this : new UserIndex(ring.users());
    }

    @Nullable
    User anonymous() {
        return byName.get(User.ANONYMOUS);
    }

    /** A name that is no user counts as no certificate, so that clients which had one before there were users keep working. */
    @Nullable
    User certified(String name) {
        User user = byName.get(name);
        return user == null ? anonymous() : user;
    }

    /** The rights of {@code anonymous} do not come from the certificate, so they stay. */
    @Nullable
    User certifiedUnlessAdmin(String name) {
        User user = certified(name);
        return user != null && user.admin() && !user.name().equals(User.ANONYMOUS) ? null : user;
    }

    /** An unknown token never counts as none: its sender has to learn that it is wrong while {@code anonymous} still exists. */
    @Nullable
    User holding(Bytes sha256) {
        return byToken.get(sha256);
    }
}
