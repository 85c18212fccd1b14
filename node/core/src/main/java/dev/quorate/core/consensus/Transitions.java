package dev.quorate.core.consensus;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Decimal;
import dev.quorate.core.model.Key;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Mutation;
import dev.quorate.core.operation.Result;
import dev.quorate.core.operation.WriteCommand;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.replica.ValueCompression;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.version.CausalContext;
import dev.quorate.core.version.RegisterState;
import dev.quorate.core.version.Sibling;
import dev.quorate.core.version.VersionedObject;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Computes what an operation makes of a state. It stores and sends nothing. Confined to the event loop. */
final class Transitions {
    private static final long ANY_VERSION = -1;

    private final LocalReplica local;
    private final ValueCompression compression;

    Transitions(LocalReplica local, ValueCompression compression) {
        this.local = local;
        this.compression = compression;
    }

    /** The state itself, unless its value has expired by this node's clock. */
    RegisterState afterExpiry(RegisterState state) {
        boolean expired = state.isPresent()
                && state.expirySeconds() != Sibling.NO_EXPIRY
                && state.expirySeconds() <= local.nowSeconds();
        return expired ? state.expired() : state;
    }

    /** What a read answers if the state is chosen; null if the read has to change it, by an expiry or a touch (consensus.md P10). */
    @Nullable
    RegisterState unchangedBy(RegisterOperation.ReadValue read, Key key, RegisterState state) {
        RegisterState current = afterExpiry(state);
        boolean expires = current != state && local.rules().consensus().writesExpiry();
        return expires || touched(key, current, read.touchSeconds()) != current ? null : current;
    }

    /** The state after the operation, which is the same instance if nothing changes; or why the operation is refused. */
    Result<RegisterState> apply(RegisterOperation operation, Key key, RegisterState state, long version) {
        return operation instanceof RegisterOperation.ReadValue read
                ? Result.of(touched(key, state, read.touchSeconds()))
                : write((RegisterOperation.WriteValue) operation, state, version);
    }

    private RegisterState touched(Key key, RegisterState state, int seconds) {
        if (seconds == 0) {
            return state;
        }
        Bucket bucket = local.keyspace().bucketOf(key);
        VersionedObject shown = state.shown();
        VersionedObject extended =
                bucket == null || shown == null ? null : local.lifetimes().touched(bucket, shown, seconds);
        return extended == null ? state : state.withExpiry(extended.endSeconds());
    }

    private Result<RegisterState> write(RegisterOperation.WriteValue write, RegisterState state, long version) {
        WriteCommand command = write.command();
        long expected = expectedVersion(command);
        // A version never returns, so this proves that no earlier attempt was applied. An absence can return.
        boolean namesPresentValue = state.isPresent() && expected == state.version();
        if (write.inDoubt() && !namesPresentValue) {
            return write.writer() != RegisterState.NO_WRITER && write.writer() == state.writer()
                    ? Result.of(state)
                    : Result.failed(Failure.of(Failure.Kind.OUTCOME_UNKNOWN)
                            .with(Failure.ONLY_EARLIER_ATTEMPTS, true)
                            .with(
                                    "cause",
                                    "this is a retry, and " + local.node().self()
                                            + " cannot tell what became of the earlier attempt"));
        }
        if (expected != ANY_VERSION && expected != state.presentVersion()) {
            return Result.failed(Failure.of(Failure.Kind.PRECONDITION_FAILED)
                    .with("condition", command.ifAbsent() ? "if_absent" : "if_current")
                    .with("version", state.presentVersion()));
        }
        if (command.mutation() instanceof Mutation.Increment increment) {
            return increment(write, state, increment.amount(), version);
        }
        int expiry = expiryOf(command);
        if (namesPresentValue && command.expirySeconds() != 0 && state.expirySeconds() != Sibling.NO_EXPIRY) {
            // A touch keeps the version, so it may have come after the read whose expiry this write keeps.
            expiry = Math.max(expiry, state.expirySeconds());
        }
        return written(write, state, command.value(), expiry, version);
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
            RegisterOperation.WriteValue write, RegisterState state, long amount, long version) {
        if (!state.isPresent()) {
            return written(write, state, Decimal.text(amount), expiryOf(write.command()), version);
        }
        Bytes plain = state.kind() == Sibling.Content.COMPRESSED
                ? compression.decompress(write.command().key().bucketId(), state.value())
                : state.value();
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
        return written(write, state, Decimal.text(sum), state.expirySeconds(), version);
    }

    private int expiryOf(WriteCommand command) {
        if (command.isDelete()) {
            return RegisterState.DELETED;
        }
        int expiry = local.lifetimes().expiryOf(command);
        return expiry == 0 ? Sibling.NO_EXPIRY : Math.max(expiry, RegisterState.DELETED + 1);
    }

    private Result<RegisterState> written(
            RegisterOperation.WriteValue write, RegisterState before, Bytes value, int expirySeconds, long version) {
        local.hybridClock().observe(before.hybridTime());
        return Result.of(new RegisterState(
                write.command().kind(),
                value,
                expirySeconds,
                local.hybridClock().next(),
                version,
                write.writer(),
                before.lineage()));
    }

    private static Result<RegisterState> invalid(String field, String cause) {
        return Result.failed(
                Failure.of(Failure.Kind.REQUEST_INVALID).with("field", field).with("cause", cause));
    }
}
