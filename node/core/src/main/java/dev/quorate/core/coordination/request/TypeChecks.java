package dev.quorate.core.coordination.request;

import dev.quorate.core.coordination.request.ClientGate.RefusedException;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Decimal;
import dev.quorate.core.model.Mode;
import dev.quorate.core.operation.ClientGet;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Mutation;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketType;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/** Refuses the calls and options that the type of a bucket cannot serve, and names a type that can. */
public final class TypeChecks {
    private TypeChecks() {}

    static void check(Bucket bucket, ClientGet get) throws RefusedException {
        if (bucket.type() == BucketType.COUNTER && get.touch() != null) {
            throw wrongType(bucket, "a touch", "linearizable");
        }
        checkQuorum(bucket, get.r(), get.consistency(), get.mode());
    }

    static void check(Bucket bucket, ClientWrite write) throws RefusedException {
        BucketType type = bucket.type();
        boolean conditional = write.ifAbsent() || write.ifCurrent();
        if (conditional && type != BucketType.SIBLINGS && type != BucketType.LINEARIZABLE) {
            throw wrongType(bucket, "a condition", "linearizable");
        }
        if (write.absentSince() != 0 && type != BucketType.LINEARIZABLE) {
            throw wrongType(bucket, "if_absent_since", "linearizable");
        }
        Mutation mutation = write.mutation();
        Bytes value = write.value();
        if (write.backfill() && type != BucketType.LATEST && type != BucketType.COUNTER) {
            throw wrongType(bucket, "a backfill", "latest or counter");
        }
        if (write.backfill() && (value == null || mutation != null)) {
            throw ClientGate.invalid("backfill", "only a put can be one");
        }
        if (mutation instanceof Mutation.SetUpdate update) {
            checkSetUpdate(bucket, update);
        } else if (mutation != null) {
            checkIncrement(bucket, conditional);
        } else if (value != null) {
            checkPut(bucket, value);
        }
        checkQuorum(bucket, write.w(), write.consistency(), write.mode());
    }

    public static void checkTransaction(Bucket bucket) throws RefusedException {
        if (bucket.type() != BucketType.LINEARIZABLE) {
            throw wrongType(bucket, "a transaction", "linearizable");
        }
    }

    private static void checkPut(Bucket bucket, Bytes value) throws RefusedException {
        if (bucket.type() == BucketType.SET) {
            throw wrongType(bucket, "a put", "latest, linearizable or siblings");
        }
        if (bucket.type() == BucketType.COUNTER && Decimal.parse(value).isEmpty()) {
            throw ClientGate.invalid(
                    "value",
                    "bucket " + bucket.name() + " holds counters, so the value must be a decimal number of 64 bits,"
                            + " such as 17. Nothing was written: other values fit a bucket of the type latest");
        }
    }

    private static void checkIncrement(Bucket bucket, boolean conditional) throws RefusedException {
        if (bucket.type() != BucketType.COUNTER && bucket.type() != BucketType.LINEARIZABLE) {
            throw wrongType(bucket, "an increment", "counter or linearizable");
        }
        if (conditional) {
            throw ClientGate.invalid("options", "an increment has no condition: use a put with that condition");
        }
    }

    private static void checkSetUpdate(Bucket bucket, Mutation.SetUpdate update) throws RefusedException {
        if (bucket.type() != BucketType.SET) {
            throw wrongType(bucket, "adding or removing items", "set");
        }
        int items = Math.max(update.add().size(), update.remove().size());
        if (items == 0 || items > Mutation.SetUpdate.MAX_ITEMS) {
            throw ClientGate.invalid(
                    items == update.add().size() ? "add" : "remove",
                    "one call adds or removes 1 to " + Mutation.SetUpdate.MAX_ITEMS + " items, not " + items);
        }
    }

    /** A linearizable operation always ends with a majority, so a larger quorum would be a false promise, too. */
    public static void checkQuorum(Bucket bucket, OptionalInt given, Consistency level, @Nullable Mode mode)
            throws RefusedException {
        if (bucket.type() != BucketType.LINEARIZABLE) {
            return;
        }
        int majority = bucket.n() / 2 + 1;
        if (mode == Mode.SLOPPY
                || given.isEmpty() && level == Consistency.LOCAL_QUORUM
                || given.orElse(level.of(bucket.n(), majority)) != majority) {
            throw wrongType(
                    bucket,
                    "a quorum other than " + majority + " of all " + bucket.n() + " owners",
                    "latest or siblings");
        }
    }

    private static RefusedException wrongType(Bucket bucket, String call, String fitting) {
        return new RefusedException(Failure.of(Failure.Kind.WRONG_BUCKET_TYPE)
                .with("bucket", bucket.name())
                .with("type", bucket.type().text())
                .with("call", call)
                .with("fitting_type", fitting));
    }
}
