package dev.quorate.core.operation;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.ring.Right;
import dev.quorate.core.ring.User;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides whether a user may start an operation. It is asked before the bucket is looked up, so a refusal does not tell whether that exists. */
public final class Permissions {
    private Permissions() {}

    /** A touch changes the stored expiry, so it is a write. */
    public static boolean allow(User user, ClientGet get) {
        return get.touch() == null ? user.mayRead(get.bucket(), get.key()) : user.mayWrite(get.bucket(), get.key());
    }

    public static boolean allow(User user, ClientWrite write) {
        return user.mayWrite(write.bucket(), write.key());
    }

    /** A key that is only checked or read needs the right to read. */
    public static boolean allow(User user, ClientTransaction.KeyAction action) {
        return action.write() == null ? user.mayRead(action.bucket(), action.key()) : allow(user, action.write());
    }

    /** A scan that goes beyond the user's rights is refused, not filtered: a backup must not lack keys unnoticed. */
    public static boolean allow(User user, ClientScan scan) {
        String bucket = scan.bucket();
        return user.mayRead(bucket == null ? Right.ALL_BUCKETS : bucket, scan.prefix());
    }

    public static boolean allow(User user, ClientQuery query) {
        return user.mayRead(query.bucket(), query.prefix());
    }

    /** Page tokens show fields of keys that the query does not return, so a right to a prefix is not enough. */
    public static boolean allow(User user, ClientIndexQuery query) {
        return user.mayRead(query.bucket(), Bytes.EMPTY);
    }

    public static boolean allow(User user, ClientChanges changes) {
        return user.mayRead(changes.bucket(), changes.prefix());
    }

    /** Counts tell only whether a bucket is written, so an export needs no more than its own right. A pause holds up all buckets. */
    public static boolean allow(User user, ClientPause pause) {
        return pause.pauseId() == 0 && !pause.buckets().isEmpty()
                ? pause.buckets().stream().allMatch(user::maySee)
                : mayBackUp(user);
    }

    public static boolean mayBackUp(User user) {
        return user.mayRead(Right.ALL_BUCKETS, Bytes.EMPTY);
    }

    /** The failure without the names of buckets in which the user has no right; null stands for one that was removed meanwhile. */
    public static Failure shownTo(@Nullable User user, Failure failure) {
        String buckets = failure.details().get("buckets");
        return buckets == null
                ? failure
                : failure.with(
                        "buckets",
                        Stream.of(buckets.split(","))
                                .filter(name -> user != null && user.maySee(name))
                                .toList());
    }
}
