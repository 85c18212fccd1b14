package dev.quorate.server.grpc.kv;

import static dev.quorate.server.grpc.wire.FieldReader.DELIMITED;
import static dev.quorate.server.grpc.wire.FieldReader.VARINT;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.operation.AttemptWindow;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.FixedExpiry;
import dev.quorate.core.operation.Mutation;
import dev.quorate.core.operation.Result;
import dev.quorate.core.version.ExpiryTimes;
import dev.quorate.proto.kv.v1.DeleteRequest;
import dev.quorate.proto.kv.v1.IncrementRequest;
import dev.quorate.proto.kv.v1.KeptExpiry;
import dev.quorate.proto.kv.v1.Mode;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.proto.kv.v1.UpdateSetRequest;
import dev.quorate.proto.kv.v1.WriteOptions;
import dev.quorate.server.grpc.StatusMapping;
import dev.quorate.server.grpc.wire.FieldReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/** A {@link PutRequest}, {@link DeleteRequest}, {@link IncrementRequest} or {@link UpdateSetRequest} on the wire. */
final class WriteFields extends KeyRequest {
    private record SetItems(List<Bytes> add, List<Bytes> remove, List<Integer> addExpirySeconds) {}

    private final KeyCall kind;
    private Bytes value = Bytes.EMPTY;
    private Bytes context = Bytes.EMPTY;
    private long amount;
    private boolean ensureExpiry;
    private @Nullable SetItems items;

    // The options.
    private int consistency;
    private OptionalInt w = OptionalInt.empty();
    private OptionalInt pw = OptionalInt.empty();
    private boolean returnSiblings;
    private boolean ifAbsent;
    private Bytes requestId = Bytes.EMPTY;
    private int attempt;
    private int mode;
    private @Nullable TimeFields expireAfter;
    private boolean ifCurrent;
    private boolean carried;
    private boolean keepsExpiry;
    private @Nullable TimeFields keptExpireTime;
    private @Nullable TimeFields expireTime;
    private @Nullable AttemptWindow window;
    private int callAgeMillis;
    private boolean backfill;
    private long absentSince;
    private boolean allowsOversize;

    WriteFields(KeyCall kind) {
        this.kind = kind;
    }

    @Override
    KeyCall kind() {
        return kind;
    }

    @Override
    boolean isRetry() {
        return Integer.toUnsignedLong(attempt) > 1;
    }

    @Override
    void mergeField(FieldReader in) throws IOException {
        switch (kind) {
            case PUT -> mergeFieldOfPut(in);
            case DELETE -> mergeFieldOfDelete(in);
            case INCREMENT -> mergeFieldOfIncrement(in);
            case UPDATE_SET -> mergeFieldOfUpdateSet(in);
            case GET -> throw new IllegalStateException("a get is no write");
        }
    }

    private void mergeFieldOfPut(FieldReader in) throws IOException {
        switch (in.field()) {
            case PutRequest.BUCKET_FIELD_NUMBER | DELIMITED -> bucket = in.string();
            case PutRequest.KEY_FIELD_NUMBER | DELIMITED -> key = in.bytes();
            case PutRequest.VALUE_FIELD_NUMBER | DELIMITED -> value = in.bytes();
            case PutRequest.CONTEXT_FIELD_NUMBER | DELIMITED -> context = in.bytes();
            case PutRequest.OPTIONS_FIELD_NUMBER | DELIMITED -> mergeOptions(in);
            default -> in.skip();
        }
    }

    private void mergeFieldOfDelete(FieldReader in) throws IOException {
        switch (in.field()) {
            case DeleteRequest.BUCKET_FIELD_NUMBER | DELIMITED -> bucket = in.string();
            case DeleteRequest.KEY_FIELD_NUMBER | DELIMITED -> key = in.bytes();
            case DeleteRequest.CONTEXT_FIELD_NUMBER | DELIMITED -> context = in.bytes();
            case DeleteRequest.OPTIONS_FIELD_NUMBER | DELIMITED -> mergeOptions(in);
            case DeleteRequest.TOMBSTONE_VALUE_FIELD_NUMBER | DELIMITED -> value = in.bytes();
            default -> in.skip();
        }
    }

    private void mergeFieldOfIncrement(FieldReader in) throws IOException {
        switch (in.field()) {
            case IncrementRequest.BUCKET_FIELD_NUMBER | DELIMITED -> bucket = in.string();
            case IncrementRequest.KEY_FIELD_NUMBER | DELIMITED -> key = in.bytes();
            case IncrementRequest.AMOUNT_FIELD_NUMBER | VARINT -> amount = in.sint64();
            case IncrementRequest.OPTIONS_FIELD_NUMBER | DELIMITED -> mergeOptions(in);
            case IncrementRequest.ENSURE_EXPIRY_FIELD_NUMBER | VARINT -> ensureExpiry = in.bool();
            default -> in.skip();
        }
    }

    private void mergeFieldOfUpdateSet(FieldReader in) throws IOException {
        switch (in.field()) {
            case UpdateSetRequest.BUCKET_FIELD_NUMBER | DELIMITED -> bucket = in.string();
            case UpdateSetRequest.KEY_FIELD_NUMBER | DELIMITED -> key = in.bytes();
            case UpdateSetRequest.ADD_FIELD_NUMBER | DELIMITED -> items().add.add(in.bytes());
            case UpdateSetRequest.REMOVE_FIELD_NUMBER | DELIMITED ->
                items().remove.add(in.bytes());
            case UpdateSetRequest.OPTIONS_FIELD_NUMBER | DELIMITED -> mergeOptions(in);
            case UpdateSetRequest.ADD_EXPIRE_TIMES_FIELD_NUMBER | DELIMITED ->
                items().addExpirySeconds
                        .add(ExpiryTimes.secondsOf(
                                in.mergeInto(new TimeFields()).epochMillis()));
            default -> in.skip();
        }
    }

    private SetItems items() {
        if (items == null) {
            items = new SetItems(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        }
        return items;
    }

    private void mergeOptions(FieldReader in) throws IOException {
        int outer = in.enter();
        while (in.next()) {
            switch (in.field()) {
                case WriteOptions.CONSISTENCY_FIELD_NUMBER | VARINT -> consistency = in.int32();
                case WriteOptions.W_FIELD_NUMBER | VARINT -> w = KvCodec.count(true, in.int32());
                case WriteOptions.PW_FIELD_NUMBER | VARINT -> pw = KvCodec.count(true, in.int32());
                case WriteOptions.RETURN_SIBLINGS_FIELD_NUMBER | VARINT -> returnSiblings = in.bool();
                case WriteOptions.IF_ABSENT_FIELD_NUMBER | VARINT -> ifAbsent = in.bool();
                case WriteOptions.REQUEST_ID_FIELD_NUMBER | DELIMITED -> requestId = in.bytes();
                case WriteOptions.ATTEMPT_FIELD_NUMBER | VARINT -> attempt = in.int32();
                case WriteOptions.MODE_FIELD_NUMBER | VARINT -> mode = in.int32();
                case WriteOptions.EXPIRE_AFTER_FIELD_NUMBER | DELIMITED ->
                    expireAfter = TimeFields.merged(in, expireAfter);
                case WriteOptions.IF_CURRENT_FIELD_NUMBER | VARINT -> ifCurrent = in.bool();
                case WriteOptions.CARRIED_FIELD_NUMBER | VARINT -> carried = in.bool();
                case WriteOptions.KEPT_EXPIRY_FIELD_NUMBER | DELIMITED -> mergeKeptExpiry(in);
                case WriteOptions.EXPIRE_TIME_FIELD_NUMBER | DELIMITED ->
                    expireTime = TimeFields.merged(in, expireTime);
                case WriteOptions.WINDOW_FIELD_NUMBER | DELIMITED -> mergeWindow(in);
                case WriteOptions.CALL_AGE_MILLIS_FIELD_NUMBER | VARINT -> callAgeMillis = in.int32();
                case WriteOptions.BACKFILL_FIELD_NUMBER | VARINT -> backfill = in.bool();
                case WriteOptions.IF_ABSENT_SINCE_FIELD_NUMBER | VARINT -> absentSince = in.int64();
                case WriteOptions.ALLOW_OVERSIZE_FIELD_NUMBER | VARINT -> allowsOversize = in.bool();
                default -> in.skip();
            }
        }
        in.leave(outer);
    }

    private void mergeKeptExpiry(FieldReader in) throws IOException {
        keepsExpiry = true;
        int outer = in.enter();
        while (in.next()) {
            switch (in.field()) {
                case KeptExpiry.EXPIRE_TIME_FIELD_NUMBER | DELIMITED ->
                    keptExpireTime = TimeFields.merged(in, keptExpireTime);
                default -> in.skip();
            }
        }
        in.leave(outer);
    }

    private void mergeWindow(FieldReader in) throws IOException {
        long afterMillis = window == null ? 0 : window.afterMillis();
        long untilMillis = window == null ? 0 : window.untilMillis();
        int outer = in.enter();
        while (in.next()) {
            switch (in.field()) {
                case dev.quorate.proto.kv.v1.AttemptWindow.AFTER_MILLIS_FIELD_NUMBER | VARINT ->
                    afterMillis = in.int64();
                case dev.quorate.proto.kv.v1.AttemptWindow.UNTIL_MILLIS_FIELD_NUMBER | VARINT ->
                    untilMillis = in.int64();
                default -> in.skip();
            }
        }
        in.leave(outer);
        window = new AttemptWindow(afterMillis, untilMillis);
    }

    Result<ClientWrite> decoded() {
        Consistency level = KvCodec.consistency(consistency);
        if (level == null) {
            return Result.failed(KvCodec.unknownConsistency(consistency));
        }
        Mode known = Mode.forNumber(mode);
        if (known == null) {
            return Result.failed(KvCodec.unknownMode(mode));
        }
        if (expireTime != null && keepsExpiry) {
            return Result.failed(StatusMapping.invalidField(
                    "expire_time", "it cannot be combined with kept_expiry: leave out one of them"));
        }
        return Result.of(new ClientWrite(
                KvCodec.bucketName(bucket),
                key,
                kind == KeyCall.DELETE ? null : value,
                context,
                level,
                w,
                pw,
                returnSiblings,
                ifAbsent,
                requestId,
                // Unsigned on the wire; which of two billion attempts it is decides nothing.
                attempt < 0 ? Integer.MAX_VALUE : attempt,
                KvCodec.mode(known),
                ifCurrent,
                expireAfter == null ? null : expireAfter.duration(),
                carried,
                mutation(),
                fixedExpiry(),
                window,
                callAgeMillis < 0 ? Integer.MAX_VALUE : callAgeMillis,
                backfill,
                kind == KeyCall.DELETE ? value : Bytes.EMPTY,
                absentSince,
                allowsOversize));
    }

    private @Nullable Mutation mutation() {
        return switch (kind) {
            case INCREMENT -> new Mutation.Increment(amount, ensureExpiry);
            case UPDATE_SET ->
                new Mutation.SetUpdate(
                        List.copyOf(items().add), List.copyOf(items().remove), List.copyOf(items().addExpirySeconds));
            case GET, PUT, DELETE -> null;
        };
    }

    private @Nullable FixedExpiry fixedExpiry() {
        if (expireTime != null) {
            return new FixedExpiry(expireTime.epochMillis(), false);
        }
        return keepsExpiry
                ? new FixedExpiry(keptExpireTime == null ? ExpiryTimes.NEVER : keptExpireTime.epochMillis(), true)
                : null;
    }
}
