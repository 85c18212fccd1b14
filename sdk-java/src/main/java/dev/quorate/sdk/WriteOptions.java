package dev.quorate.sdk;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * How one write is done. Null means the bucket's or the client's default.
 *
 * @param w replicas that must hold the write durably before the answer; overrides the level
 * @param pw owners among them
 * @param timeout the deadline of the whole call, retries included
 * @param ifAbsent refuse with {@link QuorateException.Reason#PRECONDITION_FAILED} when R owners know a value, whatever this client
 *     has seen of the key before. Outside linearizable buckets it is not a lock: two writers may both be accepted, and {@link Report#contested()} tells. Both values stay
 *     then, as siblings; {@link Bucket#putIfAbsent(String, Object)} lets at most one writer succeed
 * @param returnSiblings answer with what the coordinator holds after the write, and a context that has seen all of it
 * @param allowDuplicates retry at another node although an earlier attempt may have been applied. Such a retry never replaces another
 *     write, but the key may come to hold the value twice, as siblings, or again after another client has replaced it; without it the call ends
 *     with {@link QuorateException#outcomeUnknown()}
 * @param carryContext whether a write without a context of its own continues this client's previous write of the key (see
 *     {@link Bucket}); false sends it blind, neither waiting for earlier writes of the key nor remembered for later ones
 * @param mode which nodes count
 * @param expireAfter the value is not shown after this time, 1 s to 3650 days. A write inherits no expiry from the values that it replaces,
 *     unless {@code keepTtl} is set. Deletes ignore it. Needs cluster level 3
 * @param ifCurrent refuse with {@link QuorateException.Reason#PRECONDITION_FAILED} when R owners know a value that the {@link Versioned}
 *     of the put or delete has not seen; {@code update} then reads again. Needs cluster level 3
 * @param keepTtl the new value expires when the key's present value would have, or never if that has no expiry; of siblings, the one that lives
 *     longest counts. A put reads the key first, with the write's consistency and within its deadline, and so needs the right to read;
 *     {@code update} uses its own read. {@code expireAfter}, or else the bucket's default, then applies only if the key is absent. Deletes ignore it
 */
public record WriteOptions(
        Consistency consistency,
        @Nullable Integer w,
        @Nullable Integer pw,
        @Nullable Duration timeout,
        boolean ifAbsent,
        boolean returnSiblings,
        boolean allowDuplicates,
        boolean carryContext,
        Mode mode,
        @Nullable Duration expireAfter,
        boolean ifCurrent,
        boolean keepTtl) {
    public static final WriteOptions DEFAULT =
            new WriteOptions(Consistency.DEFAULT, null, null, null, false, false, false, true, Mode.DEFAULT);

    public WriteOptions {
        requireNonNull(consistency, "consistency");
        requireNonNull(mode, "mode");
        Options.checkQuorum("w", w);
        Options.checkQuorum("pw", pw);
        Options.checkTimeout(timeout);
        Options.checkLifetime("expireAfter", expireAfter);
        if (ifAbsent && ifCurrent) {
            throw new IllegalArgumentException(
                    "ifAbsent and ifCurrent are both set; a write has at most one condition");
        }
    }

    /** Without {@code keepTtl}. */
    public WriteOptions(
            Consistency consistency,
            @Nullable Integer w,
            @Nullable Integer pw,
            @Nullable Duration timeout,
            boolean ifAbsent,
            boolean returnSiblings,
            boolean allowDuplicates,
            boolean carryContext,
            Mode mode,
            @Nullable Duration expireAfter,
            boolean ifCurrent) {
        this(
                consistency,
                w,
                pw,
                timeout,
                ifAbsent,
                returnSiblings,
                allowDuplicates,
                carryContext,
                mode,
                expireAfter,
                ifCurrent,
                false);
    }

    /** Without {@code expireAfter}, {@code ifCurrent} and {@code keepTtl}. */
    public WriteOptions(
            Consistency consistency,
            @Nullable Integer w,
            @Nullable Integer pw,
            @Nullable Duration timeout,
            boolean ifAbsent,
            boolean returnSiblings,
            boolean allowDuplicates,
            boolean carryContext,
            Mode mode) {
        this(consistency, w, pw, timeout, ifAbsent, returnSiblings, allowDuplicates, carryContext, mode, null, false);
    }

    public WriteOptions withConsistency(Consistency consistency) {
        return new WriteOptions(
                consistency,
                w,
                pw,
                timeout,
                ifAbsent,
                returnSiblings,
                allowDuplicates,
                carryContext,
                mode,
                expireAfter,
                ifCurrent,
                keepTtl);
    }

    public WriteOptions withW(int replicas) {
        return new WriteOptions(
                consistency,
                replicas,
                pw,
                timeout,
                ifAbsent,
                returnSiblings,
                allowDuplicates,
                carryContext,
                mode,
                expireAfter,
                ifCurrent,
                keepTtl);
    }

    public WriteOptions withPw(int owners) {
        return new WriteOptions(
                consistency,
                w,
                owners,
                timeout,
                ifAbsent,
                returnSiblings,
                allowDuplicates,
                carryContext,
                mode,
                expireAfter,
                ifCurrent,
                keepTtl);
    }

    /** Null for the client's. */
    public WriteOptions withTimeout(@Nullable Duration timeout) {
        return new WriteOptions(
                consistency,
                w,
                pw,
                timeout,
                ifAbsent,
                returnSiblings,
                allowDuplicates,
                carryContext,
                mode,
                expireAfter,
                ifCurrent,
                keepTtl);
    }

    public WriteOptions withIfAbsent(boolean only) {
        return new WriteOptions(
                consistency,
                w,
                pw,
                timeout,
                only,
                returnSiblings,
                allowDuplicates,
                carryContext,
                mode,
                expireAfter,
                ifCurrent,
                keepTtl);
    }

    public WriteOptions withReturnSiblings(boolean wanted) {
        return new WriteOptions(
                consistency,
                w,
                pw,
                timeout,
                ifAbsent,
                wanted,
                allowDuplicates,
                carryContext,
                mode,
                expireAfter,
                ifCurrent,
                keepTtl);
    }

    public WriteOptions withAllowDuplicates(boolean allowed) {
        return new WriteOptions(
                consistency,
                w,
                pw,
                timeout,
                ifAbsent,
                returnSiblings,
                allowed,
                carryContext,
                mode,
                expireAfter,
                ifCurrent,
                keepTtl);
    }

    public WriteOptions withCarryContext(boolean carried) {
        return new WriteOptions(
                consistency,
                w,
                pw,
                timeout,
                ifAbsent,
                returnSiblings,
                allowDuplicates,
                carried,
                mode,
                expireAfter,
                ifCurrent,
                keepTtl);
    }

    public WriteOptions withMode(Mode mode) {
        return new WriteOptions(
                consistency,
                w,
                pw,
                timeout,
                ifAbsent,
                returnSiblings,
                allowDuplicates,
                carryContext,
                mode,
                expireAfter,
                ifCurrent,
                keepTtl);
    }

    /** Null for the bucket's default, if it has one. */
    public WriteOptions withExpireAfter(@Nullable Duration expireAfter) {
        return new WriteOptions(
                consistency,
                w,
                pw,
                timeout,
                ifAbsent,
                returnSiblings,
                allowDuplicates,
                carryContext,
                mode,
                expireAfter,
                ifCurrent,
                keepTtl);
    }

    public WriteOptions withIfCurrent(boolean only) {
        return new WriteOptions(
                consistency,
                w,
                pw,
                timeout,
                ifAbsent,
                returnSiblings,
                allowDuplicates,
                carryContext,
                mode,
                expireAfter,
                only,
                keepTtl);
    }

    public WriteOptions withKeepTtl(boolean kept) {
        return new WriteOptions(
                consistency,
                w,
                pw,
                timeout,
                ifAbsent,
                returnSiblings,
                allowDuplicates,
                carryContext,
                mode,
                expireAfter,
                ifCurrent,
                kept);
    }
}
