package dev.quorate.core.coordination.request;

import dev.quorate.core.coordination.request.ClientGate.RefusedException;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.FixedExpiry;
import dev.quorate.core.operation.Mutation;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.version.ExpiryTimes;
import dev.quorate.core.version.Sibling;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Checks the expiry that a client asks for against its bucket, and rounds it up to what the bucket keeps. */
final class ExpiryChecks {
    /** The fields of the same names in a {@code WriteCommand}. */
    record CheckedExpiry(int expireAfterSeconds, int expirySeconds, int earlyMillis, boolean shortens) {
        static final CheckedExpiry NONE = new CheckedExpiry(0, 0, 0, false);
    }

    private static final long FIRST_MILLIS = 1000 * Sibling.EPOCH_SECONDS;

    private final LocalReplica local;

    ExpiryChecks(LocalReplica local) {
        this.local = local;
    }

    CheckedExpiry of(ClientWrite write, Bucket bucket) throws RefusedException {
        FixedExpiry fixed = write.fixedExpiry();
        if (write.value() == null && (fixed != null || lifeMillis("expire_after", write.expireAfter(), bucket) != 0)) {
            throw ClientGate.invalid(fixed == null ? "expire_after" : fixed.field(), "a delete has no expiry");
        }
        if (write.value() == null) {
            return CheckedExpiry.NONE;
        }
        CheckedExpiry expiry = fixed == null ? ofLife(write.expireAfter(), bucket) : ofTime(fixed, bucket);
        if (write.mutation() instanceof Mutation.Increment increment
                && increment.ensuresExpiry()
                && expiry.equals(CheckedExpiry.NONE)) {
            throw ClientGate.invalid(
                    "ensure_expiry",
                    "the increment has no TTL, and bucket " + bucket.name()
                            + " has no default. Nothing was written: give the increment a TTL");
        }
        if (write.mutation() instanceof Mutation.SetUpdate update
                && !update.addExpirySeconds().isEmpty()
                && update.addExpirySeconds().size() != update.add().size()) {
            throw ClientGate.invalid(
                    "add_expire_times",
                    "it has " + update.addExpirySeconds().size() + " times for "
                            + update.add().size()
                            + " added items. Nothing was written: give one time for each item, or none");
        }
        return expiry;
    }

    private CheckedExpiry ofLife(@Nullable Duration life, Bucket bucket) throws RefusedException {
        long millis = lifeMillis("expire_after", life, bucket);
        int asked = (int) ExpiryTimes.wholeSeconds(millis);
        int longest = bucket.longestLifeSeconds();
        if (longest != 0 && asked > longest) {
            throw ClientGate.invalid(
                    "expire_after",
                    asked + " s is more than the maximum TTL in bucket " + bucket.name() + ", " + longest + " s");
        }
        int seconds = asked != 0 ? asked : bucket.expireAfterSeconds() != 0 ? bucket.expireAfterSeconds() : longest;
        return seconds == 0
                ? CheckedExpiry.NONE
                : new CheckedExpiry(seconds, 0, ExpiryTimes.millisToWholeSecond(millis), false);
    }

    private CheckedExpiry ofTime(FixedExpiry fixed, Bucket bucket) throws RefusedException {
        long millis = fixed.unixMillis();
        if (millis == ExpiryTimes.NEVER) {
            return new CheckedExpiry(bucket.longestLifeSeconds(), 0, 0, false);
        }
        int longest = bucket.longestLifeSeconds() == 0 ? Bucket.MAX_LIFE_SECONDS : bucket.longestLifeSeconds();
        int seconds = ExpiryTimes.secondsOf(millis);
        if (fixed.kept() && (millis <= FIRST_MILLIS || millis > ExpiryTimes.millisOf(seconds, 0))) {
            throw ClientGate.invalid(
                    "kept_expiry",
                    "no value can expire " + millis / 1000
                            + " s after 1970: pass the expire_time of a read, unchanged");
        }
        // Without the time, ClockGate refuses the write in a way that lets the client try again.
        if (!fixed.kept()
                && local.node().time().isKnown()
                && seconds > local.lifetimes().expiryAfter(longest)) {
            throw ClientGate.invalid(
                    "expire_time",
                    Instant.ofEpochMilli(millis) + " is more than " + longest + " s ahead, which is the maximum TTL in"
                            + " bucket " + bucket.name() + ". Nothing was written");
        }
        return new CheckedExpiry(0, seconds, isExact(bucket) ? ExpiryTimes.earlyMillisOf(millis) : 0, !fixed.kept());
    }

    /** Rounded up to what the bucket keeps; 0 for null. */
    long lifeMillis(String field, @Nullable Duration life, Bucket bucket) throws RefusedException {
        if (life == null) {
            return 0;
        }
        if (life.isNegative() || life.isZero() || life.compareTo(Duration.ofSeconds(Bucket.MAX_LIFE_SECONDS)) > 0) {
            throw ClientGate.invalid(field, "it must be above 0 and at most 3650 days, not " + life.toSeconds() + " s");
        }
        long millis = life.plusNanos(999_999).toMillis();
        return isExact(bucket) ? millis : 1000 * ExpiryTimes.wholeSeconds(millis);
    }

    private static boolean isExact(Bucket bucket) {
        return bucket.type() == BucketType.LINEARIZABLE;
    }
}
