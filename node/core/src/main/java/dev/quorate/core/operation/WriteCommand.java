package dev.quorate.core.operation;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.Mode;
import dev.quorate.core.version.CausalContext;
import dev.quorate.core.version.RegisterState;
import dev.quorate.core.version.Sibling;
import dev.quorate.core.version.VersionedObject;
import org.jspecify.annotations.Nullable;

/**
 * A write to coordinate. Already checked against the bucket's limits.
 *
 * @param kind of what is stored: a value, compressed or not, or a tombstone
 * @param value empty for a mutation, and for most tombstones
 * @param seen what the client has read; null for a blind write, for which the bucket's policy decides
 * @param requestId identifies the client's write across its attempts; empty if the client gave none
 * @param attempt 1 for the first attempt
 * @param localQuorum whether only nodes of the coordinator's datacenter count; the coordinator then takes {@code w} from its own ring
 * @param expireAfterSeconds 0 if the value does not expire
 * @param expirySeconds since 2020: a fixed expiry, which overrides {@code expireAfterSeconds}; 0 for none
 * @param earlyMillis 0 to 999: in a linearizable bucket, the expiry that counts is so much earlier than its whole seconds say
 * @param shortens whether the fixed expiry also replaces a later one, to which a touch has moved it
 * @param carried whether an SDK has remembered {@code seen}, and the caller gave no context
 * @param mutation null for a put or delete
 * @param level from which {@code w} was computed, and is computed again if the replicas are raised; null if the client gave a number
 * @param window null unless the client gave one, and the bucket has the type latest or set
 * @param callAgeMillis since the call's first attempt that may have been applied was sent; 0 for a first attempt, below level 12, and if it is not known
 * @param backfill whether the put needs an absent key, and loses against every concurrent write; it is then strict, with a majority as W
 * @param absentSince with {@code ifAbsent}, the version of an {@link Absence} that must have lasted; 0 for none
 * @param allowsOversize whether only the size of an answer limits the key's siblings or items
 */
public record WriteCommand(
        Key key,
        Sibling.Content kind,
        Bytes value,
        @Nullable CausalContext seen,
        int w,
        int pw,
        boolean ifAbsent,
        boolean returnSiblings,
        Bytes requestId,
        int attempt,
        Mode mode,
        boolean localQuorum,
        boolean ifCurrent,
        int expireAfterSeconds,
        int expirySeconds,
        int earlyMillis,
        boolean shortens,
        boolean carried,
        @Nullable Mutation mutation,
        @Nullable Consistency level,
        @Nullable AttemptWindow window,
        int callAgeMillis,
        boolean backfill,
        long absentSince,
        boolean allowsOversize) {
    /** With none of the components after the window. */
    public WriteCommand(
            Key key,
            Sibling.Content kind,
            Bytes value,
            @Nullable CausalContext seen,
            int w,
            int pw,
            boolean ifAbsent,
            boolean returnSiblings,
            Bytes requestId,
            int attempt,
            Mode mode,
            boolean localQuorum,
            boolean ifCurrent,
            int expireAfterSeconds,
            int expirySeconds,
            int earlyMillis,
            boolean shortens,
            boolean carried,
            @Nullable Mutation mutation,
            @Nullable Consistency level,
            @Nullable AttemptWindow window) {
        this(
                key,
                kind,
                value,
                seen,
                w,
                pw,
                ifAbsent,
                returnSiblings,
                requestId,
                attempt,
                mode,
                localQuorum,
                ifCurrent,
                expireAfterSeconds,
                expirySeconds,
                earlyMillis,
                shortens,
                carried,
                mutation,
                level,
                window,
                0,
                false,
                0,
                false);
    }

    public WriteCommand withW(int required) {
        return with(required, requestId, expirySeconds, callAgeMillis);
    }

    public WriteCommand withRequestId(Bytes id) {
        return with(w, id, expirySeconds, callAgeMillis);
    }

    public WriteCommand withExpiry(int seconds) {
        return with(w, requestId, seconds, callAgeMillis);
    }

    /** The same attempt after it has waited so long. An age that is not known stays so. */
    public WriteCommand agedBy(long millis) {
        if (callAgeMillis == 0 || millis <= 0) {
            return this;
        }
        return with(
                w, requestId, expirySeconds, callAgeMillis + (int) Math.min(millis, Integer.MAX_VALUE - callAgeMillis));
    }

    private WriteCommand with(int required, Bytes id, int expiry, int ageMillis) {
        return new WriteCommand(
                key,
                kind,
                value,
                seen,
                required,
                pw,
                ifAbsent,
                returnSiblings,
                id,
                attempt,
                mode,
                localQuorum,
                ifCurrent,
                expireAfterSeconds,
                expiry,
                earlyMillis,
                shortens,
                carried,
                mutation,
                level,
                window,
                ageMillis,
                backfill,
                absentSince,
                allowsOversize);
    }

    /** The size of the value or mutation. */
    public int payloadBytes() {
        return mutation == null ? value.length() : mutation.bytes();
    }

    /** For a linearizable key: whether the write takes effect only on one version of a value or an absence. That never returns, so no two attempts of it can. */
    public boolean namesVersion() {
        return ifAbsent
                ? absentSince != 0
                : seen != null && (ifCurrent || !carried) && RegisterState.versionIn(seen) > 0;
    }

    public boolean isConditional() {
        return ifAbsent || ifCurrent;
    }

    public boolean expires() {
        return expireAfterSeconds != 0 || expirySeconds != 0 && expirySeconds != Sibling.NO_EXPIRY;
    }

    public boolean isDelete() {
        return kind == Sibling.Content.TOMBSTONE;
    }

    /**
     * A write that reached its quorum.
     *
     * @param context what the write superseded, and the write itself; with {@code object}, the object's whole context
     *     (rules.md A1)
     * @param object the coordinator's record after the write; null unless siblings were requested
     * @param version in a linearizable bucket; 0 in the others
     * @param number what the key holds after an increment
     * @param expiryMillis when that number expires, in Unix time; 0 if it does not, and for other writes
     */
    public record WriteAnswer(
            CausalContext context,
            @Nullable VersionedObject object,
            Report report,
            long version,
            long number,
            long expiryMillis) {
        public WriteAnswer(CausalContext context, @Nullable VersionedObject object, Report report) {
            this(context, object, report, 0, 0, 0);
        }

        public WriteAnswer with(Overwrite achieved) {
            return new WriteAnswer(context, object, report.with(achieved), version, number, expiryMillis);
        }
    }
}
