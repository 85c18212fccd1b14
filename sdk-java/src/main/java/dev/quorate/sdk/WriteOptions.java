package dev.quorate.sdk;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.time.Instant;
import java.util.function.Consumer;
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
 * @param allowDuplicates retry at another node although an earlier attempt may have been applied. Such a retry replaces no write that has
 *     followed that attempt. But unless it is a plain write that a majority of the owners answer, the key may come to hold the value twice, as siblings, or
 *     again after a later write or delete, even if this call has succeeded. Without this option, the call ends with {@link QuorateException#outcomeUnknown()}
 * @param carryContext whether a write without a context of its own continues this client's previous write of the key (see
 *     {@link Bucket}); false sends it blind, neither waiting for earlier writes of the key nor remembered for later ones
 * @param mode which nodes count
 * @param expireAfter the value is not shown after this time, 1 ms to 3650 days; only linearizable buckets keep milliseconds. A write inherits no expiry from the values that it replaces,
 *     unless {@code keepTtl} is set. Deletes ignore it
 * @param ifCurrent refuse with {@link QuorateException.Reason#PRECONDITION_FAILED} when R owners know a value that the {@link Versioned}
 *     of the put or delete has not seen; {@code update} then reads again
 * @param keepTtl the new value expires when the key's present value would have, or never if that has no expiry; of siblings, the one that lives
 *     longest counts. A put reads the key first, with the write's consistency and within its deadline, and so needs the right to read;
 *     {@code update} uses its own read. {@code expireAfter}, or else the bucket's default, then applies only if the key is absent. Deletes ignore it
 * @param ensureTtl an increment also gives {@code expireAfter}, or else the bucket's default, to a number that has no expiry. Other calls ignore it
 * @param expireTime a put's value is not shown from this time on, even if the value that it replaces would have lived longer. With {@link Instant#MAX} it
 *     never expires. It overrides {@code expireAfter} and the bucket's default. Deletes ignore it, and increments and changes of sets refuse it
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
        boolean keepTtl,
        boolean ensureTtl,
        @Nullable Instant expireTime) {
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
        if (keepTtl && expireTime != null) {
            throw new IllegalArgumentException(
                    "keepTtl and expireTime are both set; a write keeps its expiry or sets one");
        }
    }

    /** Without {@code ensureTtl} and {@code expireTime}. */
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
            boolean ifCurrent,
            boolean keepTtl) {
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
                keepTtl,
                false,
                null);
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
        return with(copy -> copy.consistency = consistency);
    }

    public WriteOptions withW(int replicas) {
        return with(copy -> copy.w = replicas);
    }

    public WriteOptions withPw(int owners) {
        return with(copy -> copy.pw = owners);
    }

    /** Null for the client's. */
    public WriteOptions withTimeout(@Nullable Duration timeout) {
        return with(copy -> copy.timeout = timeout);
    }

    public WriteOptions withIfAbsent(boolean only) {
        return with(copy -> copy.ifAbsent = only);
    }

    public WriteOptions withReturnSiblings(boolean wanted) {
        return with(copy -> copy.returnSiblings = wanted);
    }

    public WriteOptions withAllowDuplicates(boolean allowed) {
        return with(copy -> copy.allowDuplicates = allowed);
    }

    public WriteOptions withCarryContext(boolean carried) {
        return with(copy -> copy.carryContext = carried);
    }

    public WriteOptions withMode(Mode mode) {
        return with(copy -> copy.mode = mode);
    }

    /** Null for the bucket's default, if it has one. */
    public WriteOptions withExpireAfter(@Nullable Duration expireAfter) {
        return with(copy -> copy.expireAfter = expireAfter);
    }

    public WriteOptions withIfCurrent(boolean only) {
        return with(copy -> copy.ifCurrent = only);
    }

    public WriteOptions withKeepTtl(boolean kept) {
        return with(copy -> copy.keepTtl = kept);
    }

    public WriteOptions withEnsureTtl(boolean ensured) {
        return with(copy -> copy.ensureTtl = ensured);
    }

    /** Null to leave the expiry to the other options. */
    public WriteOptions withExpireTime(@Nullable Instant expireTime) {
        return with(copy -> copy.expireTime = expireTime);
    }

    /** The value never expires, whatever the bucket's default is. */
    public WriteOptions withoutExpiry() {
        return withExpireTime(Instant.MAX);
    }

    private WriteOptions with(Consumer<Copy> change) {
        Copy copy = new Copy();
        change.accept(copy);
        return new WriteOptions(
                copy.consistency,
                copy.w,
                copy.pw,
                copy.timeout,
                copy.ifAbsent,
                copy.returnSiblings,
                copy.allowDuplicates,
                copy.carryContext,
                copy.mode,
                copy.expireAfter,
                copy.ifCurrent,
                copy.keepTtl,
                copy.ensureTtl,
                copy.expireTime);
    }

    /** The components of this record, to be changed by name. */
    private final class Copy {
        Consistency consistency = consistency();

        @Nullable
        Integer w = w();

        @Nullable
        Integer pw = pw();

        @Nullable
        Duration timeout = timeout();

        boolean ifAbsent = ifAbsent();
        boolean returnSiblings = returnSiblings();
        boolean allowDuplicates = allowDuplicates();
        boolean carryContext = carryContext();
        Mode mode = mode();

        @Nullable
        Duration expireAfter = expireAfter();

        boolean ifCurrent = ifCurrent();
        boolean keepTtl = keepTtl();
        boolean ensureTtl = ensureTtl();

        @Nullable
        Instant expireTime = expireTime();
    }
}
