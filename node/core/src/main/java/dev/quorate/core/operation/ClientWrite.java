package dev.quorate.core.operation;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Mode;
import java.time.Duration;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * An unchecked write request of a client.
 *
 * @param value null deletes; empty with a mutation
 * @param contextToken from an earlier answer; empty for a blind write
 * @param requestId at most {@link #MAX_REQUEST_ID} bytes; empty if the client gave none
 * @param attempt 0 or 1 for the first
 * @param mode null for the bucket's default
 * @param expireAfter null for the bucket's default
 * @param fixedExpiry overrides {@code expireAfter}
 * @param carried whether an SDK has remembered the context, and the caller gave none
 * @param mutation null for a put or delete
 * @param window null if the client gave none
 * @param callAgeMillis since the call's first attempt that may have been applied was sent; 0 if the client gave none
 * @param backfill whether the put needs an absent key, and loses against every concurrent write
 * @param tombstoneValue what a delete leaves for clients that merge; empty for nothing
 * @param absentSince with {@code ifAbsent}, the version of an {@link Absence} that must have lasted; 0 for none
 * @param allowsOversize whether only the size of an answer limits the key's siblings or items
 */
public record ClientWrite(
        String bucket,
        Bytes key,
        @Nullable Bytes value,
        Bytes contextToken,
        Consistency consistency,
        OptionalInt w,
        OptionalInt pw,
        boolean returnSiblings,
        boolean ifAbsent,
        Bytes requestId,
        int attempt,
        @Nullable Mode mode,
        boolean ifCurrent,
        @Nullable Duration expireAfter,
        boolean carried,
        @Nullable Mutation mutation,
        @Nullable FixedExpiry fixedExpiry,
        @Nullable AttemptWindow window,
        int callAgeMillis,
        boolean backfill,
        Bytes tombstoneValue,
        long absentSince,
        boolean allowsOversize) {
    /** In bytes. */
    public static final int MAX_REQUEST_ID = 64;

    /** With none of the components after the window. */
    public ClientWrite(
            String bucket,
            Bytes key,
            @Nullable Bytes value,
            Bytes contextToken,
            Consistency consistency,
            OptionalInt w,
            OptionalInt pw,
            boolean returnSiblings,
            boolean ifAbsent,
            Bytes requestId,
            int attempt,
            @Nullable Mode mode,
            boolean ifCurrent,
            @Nullable Duration expireAfter,
            boolean carried,
            @Nullable Mutation mutation,
            @Nullable FixedExpiry fixedExpiry,
            @Nullable AttemptWindow window) {
        this(
                bucket,
                key,
                value,
                contextToken,
                consistency,
                w,
                pw,
                returnSiblings,
                ifAbsent,
                requestId,
                attempt,
                mode,
                ifCurrent,
                expireAfter,
                carried,
                mutation,
                fixedExpiry,
                window,
                0,
                false,
                Bytes.EMPTY,
                0,
                false);
    }

    /** Without a window. */
    public ClientWrite(
            String bucket,
            Bytes key,
            @Nullable Bytes value,
            Bytes contextToken,
            Consistency consistency,
            OptionalInt w,
            OptionalInt pw,
            boolean returnSiblings,
            boolean ifAbsent,
            Bytes requestId,
            int attempt,
            @Nullable Mode mode,
            boolean ifCurrent,
            @Nullable Duration expireAfter,
            boolean carried,
            @Nullable Mutation mutation,
            @Nullable FixedExpiry fixedExpiry) {
        this(
                bucket,
                key,
                value,
                contextToken,
                consistency,
                w,
                pw,
                returnSiblings,
                ifAbsent,
                requestId,
                attempt,
                mode,
                ifCurrent,
                expireAfter,
                carried,
                mutation,
                fixedExpiry,
                null);
    }

    /** Without a fixed expiry or a carried context. */
    public ClientWrite(
            String bucket,
            Bytes key,
            @Nullable Bytes value,
            Bytes contextToken,
            Consistency consistency,
            OptionalInt w,
            OptionalInt pw,
            boolean returnSiblings,
            boolean ifAbsent,
            Bytes requestId,
            int attempt,
            @Nullable Mode mode,
            boolean ifCurrent,
            @Nullable Duration expireAfter) {
        this(
                bucket,
                key,
                value,
                contextToken,
                consistency,
                w,
                pw,
                returnSiblings,
                ifAbsent,
                requestId,
                attempt,
                mode,
                ifCurrent,
                expireAfter,
                false,
                null,
                null);
    }

    /** Without {@code ifCurrent} and without an expiry. */
    public ClientWrite(
            String bucket,
            Bytes key,
            @Nullable Bytes value,
            Bytes contextToken,
            Consistency consistency,
            OptionalInt w,
            OptionalInt pw,
            boolean returnSiblings,
            boolean ifAbsent,
            Bytes requestId,
            int attempt,
            @Nullable Mode mode) {
        this(
                bucket,
                key,
                value,
                contextToken,
                consistency,
                w,
                pw,
                returnSiblings,
                ifAbsent,
                requestId,
                attempt,
                mode,
                false,
                null);
    }

    /** The same write as a later attempt: an earlier one may have been applied. The number 2 would claim that there was only one (consensus.md P9). */
    public ClientWrite inLaterAttempt() {
        return new ClientWrite(
                bucket,
                key,
                value,
                contextToken,
                consistency,
                w,
                pw,
                returnSiblings,
                ifAbsent,
                requestId,
                Math.max(3, attempt),
                mode,
                ifCurrent,
                expireAfter,
                carried,
                mutation,
                fixedExpiry,
                window,
                callAgeMillis,
                backfill,
                tombstoneValue,
                absentSince,
                allowsOversize);
    }

    /** The same key and options, with a mutation in place of the value. */
    public ClientWrite with(Mutation change) {
        return new ClientWrite(
                bucket,
                key,
                Bytes.EMPTY,
                contextToken,
                consistency,
                w,
                pw,
                returnSiblings,
                ifAbsent,
                requestId,
                attempt,
                mode,
                ifCurrent,
                expireAfter,
                carried,
                change,
                fixedExpiry,
                window,
                callAgeMillis,
                backfill,
                tombstoneValue,
                absentSince,
                allowsOversize);
    }

    public ClientWrite within(@Nullable AttemptWindow times) {
        return new ClientWrite(
                bucket,
                key,
                value,
                contextToken,
                consistency,
                w,
                pw,
                returnSiblings,
                ifAbsent,
                requestId,
                attempt,
                mode,
                ifCurrent,
                expireAfter,
                carried,
                mutation,
                fixedExpiry,
                times,
                callAgeMillis,
                backfill,
                tombstoneValue,
                absentSince,
                allowsOversize);
    }

    public ClientWrite withCallAge(int millis) {
        return with(millis, backfill, tombstoneValue, absentSince, allowsOversize);
    }

    public ClientWrite asBackfill() {
        return with(callAgeMillis, true, tombstoneValue, absentSince, allowsOversize);
    }

    public ClientWrite withTombstoneValue(Bytes left) {
        return with(callAgeMillis, backfill, left, absentSince, allowsOversize);
    }

    public ClientWrite withAbsentSince(long version) {
        return with(callAgeMillis, backfill, tombstoneValue, version, allowsOversize);
    }

    public ClientWrite allowingOversize() {
        return with(callAgeMillis, backfill, tombstoneValue, absentSince, true);
    }

    private ClientWrite with(int ageMillis, boolean isBackfill, Bytes left, long since, boolean oversize) {
        return new ClientWrite(
                bucket,
                key,
                value,
                contextToken,
                consistency,
                w,
                pw,
                returnSiblings,
                ifAbsent,
                requestId,
                attempt,
                mode,
                ifCurrent,
                expireAfter,
                carried,
                mutation,
                fixedExpiry,
                window,
                ageMillis,
                isBackfill,
                left,
                since,
                oversize);
    }

    /** The size of the value or mutation. */
    public int payloadBytes() {
        if (mutation != null) {
            return mutation.bytes();
        }
        return (value == null ? tombstoneValue : value).length();
    }
}
