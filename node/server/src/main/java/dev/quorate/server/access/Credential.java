package dev.quorate.server.access;

import dev.quorate.core.operation.ClientChanges;
import dev.quorate.core.operation.ClientGet;
import dev.quorate.core.operation.ClientIndexQuery;
import dev.quorate.core.operation.ClientPause;
import dev.quorate.core.operation.ClientQuery;
import dev.quorate.core.operation.ClientScan;
import dev.quorate.core.operation.ClientTransaction;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Permissions;
import dev.quorate.core.ring.Right;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.User;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What a caller has shown: a token, a certificate or nothing. Its user is looked up again when the users have changed, so a stream loses a
 * revoked right with its next operation. Each {@code objectionTo} returns null if the caller may go on. Confined to the event loop.
 */
public final class Credential {
    private final Access access;
    private final Function<UserIndex, @Nullable User> lookUp;
    private final Denial ifUnknown;
    private @Nullable UserIndex lookedUpIn;
    private @Nullable User user;
    private boolean anonymous;

    Credential(Access access, Function<UserIndex, @Nullable User> lookUp, Denial ifUnknown) {
        this.access = access;
        this.lookUp = lookUp;
        this.ifUnknown = ifUnknown;
    }

    /** The same, except that it never makes an admin of a caller who has shown nothing. */
    Credential neverAnonymousAdmin() {
        return new Credential(
                access,
                users -> {
                    User found = lookUp.apply(users);
                    return found != null && found.admin() && found.name().equals(User.ANONYMOUS) ? null : found;
                },
                ifUnknown);
    }

    /** Null if it belongs to none now. */
    public @Nullable User user() {
        UserIndex users = access.users();
        if (users != lookedUpIn) {
            user = lookUp.apply(users);
            anonymous = user != null && user.name().equals(User.ANONYMOUS);
            lookedUpIn = users;
        }
        return user;
    }

    /** The changes of the ring that the task submits commit only while this is still the credential of an admin. */
    public void changing(Runnable submitting) {
        access.changing(this::isAdminIn, submitting);
    }

    /** For a ring that this node may not have adopted yet. */
    private boolean isAdminIn(RingState ring) {
        User there = lookUp.apply(access.users().after(ring));
        return there != null && there.admin();
    }

    public boolean isAnonymous() {
        return user() != null && anonymous;
    }

    /** @param local whether the caller is on this machine */
    public @Nullable Denial objectionTo(String method, MethodRights.Need need, boolean local) {
        if (need == MethodRights.Need.USER && access.users() == UserIndex.WITHOUT_RING) {
            return null;
        }
        User known = user();
        if (known == null) {
            boolean founds = need == MethodRights.Need.FOUNDING && local && access.users() == UserIndex.WITHOUT_RING;
            return founds ? access.objectionToLocalFounder() : access.counted(ifUnknown);
        }
        if (known.admin() || need == MethodRights.Need.KEYS || need == MethodRights.Need.USER) {
            return null;
        }
        String name = method.substring(method.indexOf('/') + 1);
        if (need == MethodRights.Need.ANY_RIGHT) {
            return known.hasAnyRight() ? null : access.counted(Denial.noRight(known, name));
        }
        return access.counted(Denial.noAdmin(known, name));
    }

    public @Nullable Denial objectionTo(ClientGet get) {
        User known = user();
        if (known != null && Permissions.allow(known, get)) {
            return null;
        }
        boolean touches = get.touch() != null;
        return denial(touches ? "touch keys of" : "read", touches, get.bucket());
    }

    public @Nullable Denial objectionTo(ClientWrite write) {
        User known = user();
        return known != null && Permissions.allow(known, write) ? null : denial("write to", true, write.bucket());
    }

    public @Nullable Denial objectionTo(ClientTransaction transaction) {
        User known = user();
        for (int index = 0; index < transaction.actions().size(); index++) {
            ClientTransaction.KeyAction action = transaction.actions().get(index);
            if (known == null || !Permissions.allow(known, action)) {
                boolean writes = action.write() != null;
                return denial(writes ? "write to" : "read", writes, action.bucket())
                        .inAction(index);
            }
        }
        return known == null ? access.counted(ifUnknown) : null;
    }

    public @Nullable Denial objectionTo(ClientScan scan) {
        User known = user();
        String bucket = scan.bucket();
        return known != null && Permissions.allow(known, scan)
                ? null
                : denial("scan", false, bucket == null ? Right.ALL_BUCKETS : bucket);
    }

    public @Nullable Denial objectionTo(ClientQuery query) {
        User known = user();
        return known != null && Permissions.allow(known, query) ? null : denial("query", false, query.bucket());
    }

    public @Nullable Denial objectionTo(ClientIndexQuery query) {
        User known = user();
        if (known != null && Permissions.allow(known, query)) {
            return null;
        }
        return access.counted(known == null ? ifUnknown : Denial.noWholeBucket(known, query.bucket()));
    }

    public @Nullable Denial objectionTo(ClientChanges changes) {
        User known = user();
        return known != null && Permissions.allow(known, changes) ? null : denial("watch", false, changes.bucket());
    }

    public @Nullable Denial objectionTo(ClientPause pause) {
        User known = user();
        return known != null && Permissions.allow(known, pause)
                ? null
                : denial("watch the transactions of", false, Right.ALL_BUCKETS);
    }

    public @Nullable Denial objectionToHold() {
        User known = user();
        return known != null && Permissions.mayBackUp(known)
                ? null
                : denial("hold the feeds of", false, Right.ALL_BUCKETS);
    }

    private Denial denial(String verb, boolean write, String bucket) {
        User known = user();
        return access.counted(known == null ? ifUnknown : Denial.noKeys(known, verb, write, bucket));
    }
}
