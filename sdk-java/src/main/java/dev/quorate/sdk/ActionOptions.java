package dev.quorate.sdk;

import dev.quorate.proto.kv.v1.TransactWriteRequest.Action;
import java.time.Duration;
import java.util.Objects;

/** The condition of one action of a {@link Transaction}, and the life of the value that it writes. Thread-safe. */
public final class ActionOptions {
    /** No condition, and the bucket's default expiry. */
    public static final ActionOptions DEFAULT = new ActionOptions(Action.getDefaultInstance());

    private final Action fields;

    private ActionOptions(Action fields) {
        this.fields = fields;
    }

    /** The key has no value. */
    public static ActionOptions ifAbsent() {
        return ifVersion(0);
    }

    /** The key has a value. */
    public static ActionOptions ifPresent() {
        return new ActionOptions(Action.newBuilder().setIfPresent(true).build());
    }

    /** The key has this {@link Versioned#version()}, which is 0 for an absent key. */
    public static ActionOptions ifVersion(long version) {
        if (version < 0) {
            throw new IllegalArgumentException("version is " + version + ", below 0");
        }
        return new ActionOptions(Action.newBuilder().setIfVersion(version).build());
    }

    /** For a put, or an increment that creates its key: the value expires after this time, 1 ms to 3650 days. */
    public ActionOptions withTtl(Duration ttl) {
        Options.checkLifetime("ttl", Objects.requireNonNull(ttl, "ttl"));
        return new ActionOptions(
                fields.toBuilder().setExpireAfter(Options.toWire(ttl)).build());
    }

    Action.Builder toAction(Item<?> item) {
        return fields.toBuilder().setBucket(item.bucket()).setKey(item.key);
    }
}
