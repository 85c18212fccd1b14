package dev.quorate.core.consensus;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Decimal;
import dev.quorate.core.model.Key;
import dev.quorate.core.operation.Absence;
import dev.quorate.core.operation.ClientTransaction.KeyCondition;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Mutation;
import dev.quorate.core.operation.Result;
import dev.quorate.core.operation.TransactionStep;
import dev.quorate.core.operation.WriteCommand;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.replica.TermBase;
import dev.quorate.core.replica.ValueCompression;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.runtime.ClusterClock;
import dev.quorate.core.runtime.HybridClock;
import dev.quorate.core.version.CausalContext;
import dev.quorate.core.version.ExpiryTimes;
import dev.quorate.core.version.Intent;
import dev.quorate.core.version.RegisterState;
import dev.quorate.core.version.Sibling;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Computes what an operation makes of a state. It stores and sends nothing. Confined to the event loop. */
final class Transitions {
    private static final long ANY_VERSION = -1;

    private final LocalReplica local;
    private final ValueCompression compression;
    private final IndexUpkeep indexes;
    private final RecordTransitions records;
    private final StepTransitions steps;

    Transitions(LocalReplica local, ValueCompression compression, IndexUpkeep indexes) {
        this.indexes = indexes;
        this.local = local;
        this.compression = compression;
        this.records = new RecordTransitions(local, this);
        this.steps = new StepTransitions(this, records);
    }

    /** The state itself, unless its value has expired by then. A locked value does not end (transactions.md M3). */
    RegisterState afterExpiry(Key key, RegisterOperation operation, RegisterState state, long nowMillis) {
        if (!hasExpired(state, nowMillis)) {
            return state;
        }
        return local.keyspace().isTransactionRecord(key)
                ? records.expired(operation, state, nowMillis)
                : state.expired();
    }

    private static boolean hasExpired(RegisterState state, long nowMillis) {
        return state.intent() == null && state.expires() && state.expiryMillis() <= nowMillis;
    }

    /** What a read answers if the state is chosen; null if the read has to change it, by an expiry or a touch (consensus.md P10). */
    @Nullable
    RegisterState unchangedBy(Key key, RegisterOperation.ReadValue read, RegisterState state, long nowMillis) {
        RegisterState current = afterExpiry(key, read, state, nowMillis);
        boolean expires = current != state;
        return expires || touched(current, read.touchMillis(), nowMillis) != current ? null : current;
    }

    /** The state after the operation, which is the same instance if nothing changes; or why the operation is refused. */
    Result<RegisterState> apply(RegisterOperation operation, RegisterState state, long version, long nowMillis) {
        if (state.intent() != null && operation.waitsFor(state.intent())) {
            return Result.of(state);
        }
        if (operation instanceof RegisterOperation.CorrectIndex reindex) {
            Failure objection = indexes.objectionToReindex(reindex, state);
            return objection == null ? Result.of(state) : Result.failed(objection);
        }
        if (operation instanceof RegisterOperation.ApplyStep take) {
            return steps.apply(take.key(), take.step(), state, version, nowMillis);
        }
        return operation instanceof RegisterOperation.ReadValue read
                ? Result.of(touched(state, read.touchMillis(), nowMillis))
                : write((RegisterOperation.WriteValue) operation, state, version, nowMillis);
    }

    /** A gain of less than a tenth is skipped, so that a session that is read all the time is seldom written. */
    private RegisterState touched(RegisterState state, long lifeMillis, long nowMillis) {
        if (lifeMillis == 0 || !state.expires() || state.intent() != null) {
            return state;
        }
        long wanted = expiryAfter(lifeMillis, nowMillis);
        return 10 * (wanted - state.expiryMillis()) >= lifeMillis ? state.withExpiry(wanted) : state;
    }

    Result<RegisterState> write(RegisterOperation.WriteValue write, RegisterState state, long version, long nowMillis) {
        WriteCommand command = write.command();
        long expected = expectedVersion(command);
        // A version never returns, so each of these proves that no earlier attempt was applied. A mere absence can.
        boolean namesPresentValue = state.isPresent() && expected == state.version();
        boolean namesAbsence = command.absentSince() != 0 && isAbsentSince(command.key(), state, command.absentSince());
        if (write.inDoubt() && !namesPresentValue && !namesAbsence) {
            return write.writer() != RegisterState.NO_WRITER && write.writer() == state.writer()
                    ? confirmed(state, command, nowMillis)
                    : Result.failed(Failure.of(Failure.Kind.OUTCOME_UNKNOWN)
                            .with(Failure.ONLY_EARLIER_ATTEMPTS, true)
                            .with(
                                    "cause",
                                    "this is a retry, and " + local.node().self()
                                            + " cannot tell what became of the earlier attempt"));
        }
        if (command.absentSince() != 0 && !namesAbsence) {
            return unmet("if_absent_since", state);
        }
        if (expected != ANY_VERSION && expected != state.presentVersion()) {
            return unmet(command.ifAbsent() ? "if_absent" : "if_current", state);
        }
        long expiry = expiryOf(command, nowMillis);
        if (command.mutation() instanceof Mutation.Increment increment) {
            boolean keepsExpiry = state.expires() || state.isPresent() && !increment.ensuresExpiry();
            return increment(write, state, increment.amount(), keepsExpiry ? state.expiryMillis() : expiry, version);
        }
        if (namesPresentValue && command.expirySeconds() != 0 && !command.shortens() && state.expires()) {
            // A touch keeps the version, so it may have come after the read whose expiry this write keeps.
            expiry = Math.max(expiry, state.expiryMillis());
        }
        Failure objection = local.keyspace().indexesOf(command.key().bucketId()).isEmpty()
                ? null
                : indexes.objectionToValue(command.key(), command.kind(), command.value());
        return objection == null ? written(write, state, command.value(), expiry, version) : Result.failed(objection);
    }

    /**
     * The state that an earlier attempt has written. The machine of its coordinator may have stood still, and no other owner can tell that from a slow
     * call. So a life that is over a second short counts from the retry, as after a touch (clocks.md Z6). An increment may have kept an older expiry,
     * which must stay, so its retry fails instead.
     */
    Result<RegisterState> confirmed(RegisterState state, WriteCommand command, long nowMillis) {
        if (!state.expires() || !command.expires() || command.expirySeconds() != 0) {
            return Result.of(state);
        }
        long wanted = expiryOf(command, nowMillis);
        boolean isShort = wanted - state.expiryMillis() > ClusterClock.TOLERANCE_MILLIS;
        if (!(command.mutation() instanceof Mutation.Increment increment)) {
            return Result.of(isShort ? state.withExpiry(wanted) : state);
        }
        if (isShort && mayHaveSetExpiry(increment, state, nowMillis)) {
            return Result.failed(Failure.of(Failure.Kind.OUTCOME_UNKNOWN)
                    .with("node", local.node().self())
                    .with(
                            "cause",
                            "an earlier attempt has counted, but the number expires " + (wanted - state.expiryMillis())
                                    + " ms before its TTL would end, as after a pause of a machine"));
        }
        return Result.of(state);
    }

    /** A new number equals its amount. Of an older one, only the age of the state tells whether a time that stood still can have dated it. */
    private static boolean mayHaveSetExpiry(Mutation.Increment increment, RegisterState state, long nowMillis) {
        long ageMillis = nowMillis - HybridClock.millisOf(state.hybridTime());
        return state.value().equals(Decimal.text(increment.amount()))
                || (increment.ensuresExpiry() && ageMillis > ClusterClock.TOLERANCE_MILLIS);
    }

    /** Whether a time that is behind would let the operation replace, extend or lock a value that has expired (clocks.md Z6). */
    static boolean needsLivingValue(RegisterOperation operation, RegisterState state) {
        return state.expires() && state.intent() == null && reliesOn(operation, state.version());
    }

    /** The same before a batch, in which an earlier request may end the intent either way. */
    static boolean mayNeedLivingValue(RegisterOperation operation, RegisterState state) {
        Intent intent = state.intent();
        if (intent != null
                && intent.next() != null
                && intent.next().expiryMillis() != ExpiryTimes.NEVER
                && reliesOn(operation, intent.version())) {
            return true;
        }
        return state.expires() && reliesOn(operation, state.version());
    }

    private static boolean reliesOn(RegisterOperation operation, long version) {
        if (operation instanceof RegisterOperation.WriteValue write) {
            return expectedVersion(write.command()) == version;
        }
        return operation instanceof RegisterOperation.ReadValue read
                ? read.touchMillis() != 0
                : operation instanceof RegisterOperation.ApplyStep take && take.step() instanceof TransactionStep.Lock;
    }

    /** 0 if the key must be absent. */
    private static long expectedVersion(WriteCommand command) {
        if (command.ifAbsent()) {
            return 0;
        }
        CausalContext seen = command.seen();
        return seen == null || command.carried() && !command.ifCurrent() ? ANY_VERSION : RegisterState.versionIn(seen);
    }

    private Result<RegisterState> increment(
            RegisterOperation.WriteValue write, RegisterState state, long amount, long expiryMillis, long version) {
        if (!state.isPresent()) {
            return written(write, state, Decimal.text(amount), expiryMillis, version);
        }
        Bytes plain = plainValue(write.command().key(), state);
        OptionalLong number = plain == null ? OptionalLong.empty() : Decimal.parse(plain);
        if (number.isEmpty()) {
            return invalid(
                    "key",
                    "its value is no decimal number of 64 bits. Nothing was written: put a number, or delete the key");
        }
        long sum;
        try {
            sum = Math.addExact(number.getAsLong(), amount);
        } catch (ArithmeticException overflow) {
            return invalid(
                    "amount",
                    "adding " + amount + " to " + number.getAsLong() + " overflows 64 bits. Nothing was written");
        }
        return written(write, state, Decimal.text(sum), expiryMillis, version);
    }

    /** Null if it cannot be decompressed. */
    @Nullable
    Bytes plainValue(Key key, RegisterState state) {
        return state.kind() == Sibling.Content.COMPRESSED
                ? compression.decompress(key.bucketId(), state.value())
                : state.value();
    }

    /** Whether the version and the value meet the condition of a transaction. A value that cannot be read is neither equal nor different. */
    Result<Boolean> meets(Key key, KeyCondition condition, RegisterState state) {
        boolean allowed = condition.allowsVersion(state.presentVersion())
                && (condition.absentSince() == 0 || isAbsentSince(key, state, condition.absentSince()));
        if (!allowed || condition.value() == null) {
            return Result.of(allowed);
        }
        Bytes plain = plainValue(key, state);
        return plain == null
                ? Result.failed(Failure.of(Failure.Kind.RECORD_CORRUPT).with("cause", ValueCompression.UNREADABLE))
                : Result.of(plain.equals(condition.value()));
    }

    private boolean isAbsentSince(Key key, RegisterState state, long version) {
        return !state.isPresent() && absenceOf(key, state, local.node().asOf()).continues(version);
    }

    /**
     * For a state without a value. A tombstone that is stored after the read goes only when the floor has passed that ring (consensus.md P15).
     *
     * @param asOf taken before the state was read
     */
    Absence absenceOf(Key key, RegisterState state, long asOf) {
        if (state.version() != 0) {
            return new Absence(state.version(), 0);
        }
        Bucket bucket = local.keyspace().bucketOf(key);
        if (bucket == null) {
            // It was dropped with its tombstones, so this continues no absence, and none continues it.
            return new Absence(1, Long.MAX_VALUE);
        }
        long floor = local.node().ring().state().floor();
        return new Absence(Math.max(1, TermBase.of(bucket, asOf)), Math.max(1, TermBase.of(bucket, floor)));
    }

    private long expiryOf(WriteCommand command, long nowMillis) {
        if (command.expirySeconds() != 0) {
            long fixed = ExpiryTimes.millisOf(command.expirySeconds(), command.earlyMillis());
            return Math.min(ExpiryTimes.storable(fixed), expiryAfter(1000L * Bucket.MAX_LIFE_SECONDS, nowMillis));
        }
        return command.expireAfterSeconds() == 0
                ? ExpiryTimes.NEVER
                : expiryAfter(1000L * command.expireAfterSeconds() - command.earlyMillis(), nowMillis);
    }

    /** The clock drops the part of the millisecond that has passed, so the life counts from the next one, and no value expires early. */
    private long expiryAfter(long lifeMillis, long nowMillis) {
        return ExpiryTimes.storable(nowMillis + 1 + lifeMillis);
    }

    private Result<RegisterState> written(
            RegisterOperation.WriteValue write, RegisterState before, Bytes value, long expiryMillis, long version) {
        return Result.of(replaced(before, write.command().kind(), value, expiryMillis, version, write.writer()));
    }

    /** It keeps the lineage (consensus.md P8), and has no intent. */
    RegisterState replaced(
            RegisterState before, Sibling.Content kind, Bytes value, long expiryMillis, long version, long writer) {
        local.hybridClock().observe(before.hybridTime());
        return new RegisterState(
                kind, value, expiryMillis, local.hybridClock().next(), version, writer, before.lineage());
    }

    private static Result<RegisterState> unmet(String condition, RegisterState state) {
        return Result.failed(Failure.of(Failure.Kind.PRECONDITION_FAILED)
                .with("condition", condition)
                .with("version", state.presentVersion()));
    }

    private static Result<RegisterState> invalid(String field, String cause) {
        return Result.failed(
                Failure.of(Failure.Kind.REQUEST_INVALID).with("field", field).with("cause", cause));
    }
}
