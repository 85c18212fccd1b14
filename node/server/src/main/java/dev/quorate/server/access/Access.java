package dev.quorate.server.access;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.ring.CurrentRing;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.User;
import dev.quorate.core.runtime.Metrics;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The users of this node's ring, as callers meet them. Until {@link #follow}, only admin and node certificates count. Confined to the event loop. */
public final class Access {
    /** What an admin or node certificate stands for. It is in no ring, so no change of users can take its rights. */
    private static final User ADMIN_CERTIFICATE = User.admin("admin-certificate");

    private final Metrics.Counter unknown;
    private final Metrics.Counter denied;
    private final Credential none = new Credential(this, UserIndex::anonymous, Denial.NO_CREDENTIALS);
    private final Credential admin = new Credential(this, any -> ADMIN_CERTIFICATE, Denial.NO_CREDENTIALS);
    private UserIndex users = UserIndex.WITHOUT_RING;
    private @Nullable Denial toLocalFounders;
    private BiConsumer<Predicate<RingState>, Runnable> changes = (isAdmin, submitting) -> submitting.run();

    public Access(Metrics metrics) {
        this.unknown = metrics.counter("access_unknown_total", "Calls and operations refused: credentials of no user");
        this.denied = metrics.counter("access_denied_total", "Calls and operations refused: right missing");
    }

    /**
     * Makes {@code cluster init} need a certificate on loopback too, where a sidecar proxy puts every caller.
     *
     * @param files where a caller on this machine finds one, as details of the refusal
     */
    public void requireCertificateToFound(Map<String, String> files) {
        toLocalFounders = Denial.noFounder(files);
    }

    /** For a caller on loopback without a certificate. Null if it may found the cluster. Not counted, since the usual {@code cluster init} begins with it. */
    @Nullable
    Denial objectionToLocalFounder() {
        return toLocalFounders;
    }

    /** From now on, the users of the ring count. */
    public void follow(CurrentRing ring) {
        users = users.after(ring.state());
        ring.onChange((before, now) -> users = users.after(now));
    }

    /** @param askedBy runs a task so that the changes of the ring which it submits depend on a condition */
    public void checkChangesWith(BiConsumer<Predicate<RingState>, Runnable> askedBy) {
        changes = askedBy;
    }

    void changing(Predicate<RingState> isAdmin, Runnable submitting) {
        changes.accept(isAdmin, submitting);
    }

    UserIndex users() {
        return users;
    }

    Denial counted(Denial denial) {
        (denial.isOfKnownUser() ? denied : unknown).increment();
        return denial;
    }

    public Credential none() {
        return none;
    }

    /** Of an admin or a node, verified by the handshake. */
    public Credential adminCertificate() {
        return admin;
    }

    /** @param name the CN, verified by the handshake */
    public Credential clientCertificate(String name) {
        return new Credential(this, index -> index.certified(name), Denial.UNKNOWN_CERTIFICATE);
    }

    /** As {@link #clientCertificate}, of an authority that may not make admins. */
    public Credential foreignCertificate(String name) {
        return new Credential(this, index -> index.certifiedUnlessAdmin(name), Denial.FOREIGN_CERTIFICATE);
    }

    public Credential token(String text) {
        Bytes hash = sha256(text);
        return new Credential(this, index -> index.holding(hash), Denial.UNKNOWN_TOKEN);
    }

    public static Bytes sha256(String token) {
        try {
            return Bytes.owning(MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every JDK has SHA-256", impossible);
        }
    }
}
