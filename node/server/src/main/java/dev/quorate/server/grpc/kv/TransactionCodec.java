package dev.quorate.server.grpc.kv;

import com.google.protobuf.Timestamp;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.operation.Absence;
import dev.quorate.core.operation.ClientTransaction;
import dev.quorate.core.operation.ClientTransaction.ActionResult;
import dev.quorate.core.operation.ClientTransaction.KeyAction;
import dev.quorate.core.operation.ClientTransaction.KeyCondition;
import dev.quorate.core.operation.ClientTransaction.TransactionAnswer;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.FixedExpiry;
import dev.quorate.core.operation.Mutation;
import dev.quorate.core.operation.Result;
import dev.quorate.core.version.ExpiryTimes;
import dev.quorate.proto.kv.v1.TransactGetRequest;
import dev.quorate.proto.kv.v1.TransactGetResponse;
import dev.quorate.proto.kv.v1.TransactWriteRequest;
import dev.quorate.proto.kv.v1.TransactWriteResponse;
import dev.quorate.server.grpc.ProtoValues;
import dev.quorate.server.grpc.StatusMapping;
import dev.quorate.server.grpc.wire.FieldWriter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Translates the requests of transactions, and lists the fields of their answers. Core checks the values. */
final class TransactionCodec {
    private TransactionCodec() {}

    /** @param repeated whether gRPC has repeated the call */
    static Result<ClientTransaction> write(TransactWriteRequest request, String user, boolean repeated) {
        if (repeated && request.getRequestId().isEmpty()) {
            return Result.failed(Failure.of(Failure.Kind.OUTCOME_UNKNOWN)
                    .with("cause", "gRPC has repeated a transaction that has no request_id"));
        }
        if (request.getActionsCount() > ClientTransaction.MAX_ACTIONS) {
            return tooMany(false, request.getActionsCount());
        }
        List<KeyAction> actions = new ArrayList<>();
        for (TransactWriteRequest.Action action : request.getActionsList()) {
            Failure flaw = flawOf(action);
            if (flaw != null) {
                return Result.failed(flaw.with(ClientTransaction.ACTION, actions.size()));
            }
            String bucket = KvCodec.bucketName(action.getBucket());
            Bytes key = ProtoValues.copyOf(action.getKey());
            actions.add(
                    new KeyAction(bucket, key, conditionOf(action), writeOf(action, bucket, key), action.getKeepTtl()));
        }
        // The time 0 would stand for none.
        long startMillis = request.hasStartTime() ? Math.max(1, millisOf(request.getStartTime())) : 0;
        return Result.of(
                new ClientTransaction(actions, false, user, ProtoValues.copyOf(request.getRequestId()), startMillis));
    }

    static Result<ClientTransaction> get(TransactGetRequest request) {
        if (request.getItemsCount() > ClientTransaction.MAX_ACTIONS) {
            return tooMany(true, request.getItemsCount());
        }
        return Result.of(ClientTransaction.reading(request.getItemsList().stream()
                .map(item -> new KeyAction(
                        KvCodec.bucketName(item.getBucket()),
                        ProtoValues.copyOf(item.getKey()),
                        KeyCondition.NONE,
                        null))
                .toList()));
    }

    /** A message may have millions of empty actions, which would take far more memory than their bytes. */
    static Result<ClientTransaction> tooMany(boolean reads, long count) {
        return Result.failed(ClientTransaction.tooManyKeys(reads, count, ClientTransaction.MAX_ACTIONS));
    }

    /** A client that sets a flag to false may mean the opposite, and must not lose its condition unnoticed. */
    private static @Nullable Failure flawOf(TransactWriteRequest.Action action) {
        if (action.hasIfPresent() && !action.getIfPresent()) {
            return StatusMapping.invalidField(
                    "if_present", "it is set to false: leave it out, or ask for an absent key with if_version 0");
        }
        if (action.hasIfAbsentSince() && action.getIfAbsentSince() <= 0) {
            return StatusMapping.invalidField("if_absent_since", Absence.unknownVersion(action.getIfAbsentSince()));
        }
        if (action.hasDelete() && !action.getDelete()) {
            return StatusMapping.invalidField("delete", "it is set to false: leave it out to only check the key");
        }
        if ((action.hasAtLeast() || action.hasAtMost()) && !action.hasIncrement()) {
            return StatusMapping.invalidField(
                    action.hasAtLeast() ? "at_least" : "at_most", "only an increment has bounds");
        }
        if (action.getKeepTtl() && (!action.hasPut() || action.hasKeptExpiry())) {
            return StatusMapping.invalidField(
                    "keep_ttl",
                    action.hasPut()
                            ? "it cannot be combined with kept_expiry: leave out one of them"
                            : "only a put has it. An increment always keeps the expiry");
        }
        boolean expires = action.getExpiryCase() != TransactWriteRequest.Action.ExpiryCase.EXPIRY_NOT_SET;
        return expires && !action.hasPut() && !action.hasIncrement()
                ? StatusMapping.invalidField("expiry", "only a put or an increment has one")
                : null;
    }

    private static KeyCondition conditionOf(TransactWriteRequest.Action action) {
        KeyCondition before = switch (action.getConditionCase()) {
            // No key has a version beyond the signed range.
            case IF_VERSION -> new KeyCondition(action.getIfVersion() < 0 ? Long.MAX_VALUE : action.getIfVersion());
            case IF_ABSENT_SINCE -> KeyCondition.ofAbsence(action.getIfAbsentSince());
            case IF_PRESENT -> KeyCondition.PRESENT;
            case IF_VALUE -> KeyCondition.ofValue(ProtoValues.copyOf(action.getIfValue()));
            case CONDITION_NOT_SET -> KeyCondition.NONE;
        };
        return before.within(
                action.hasAtLeast() ? action.getAtLeast() : Long.MIN_VALUE,
                action.hasAtMost() ? action.getAtMost() : Long.MAX_VALUE);
    }

    private static @Nullable ClientWrite writeOf(TransactWriteRequest.Action action, String bucket, Bytes key) {
        if (action.getChangeCase() == TransactWriteRequest.Action.ChangeCase.CHANGE_NOT_SET) {
            return null;
        }
        var life = action.getExpireAfter();
        return ClientTransaction.write(
                bucket,
                key,
                action.hasPut() ? ProtoValues.copyOf(action.getPut()) : null,
                action.hasIncrement() ? new Mutation.Increment(action.getIncrement()) : null,
                action.hasExpireAfter()
                        ? TimeFields.of(life.getSeconds(), life.getNanos()).duration()
                        : null,
                fixedExpiryOf(action));
    }

    private static @Nullable FixedExpiry fixedExpiryOf(TransactWriteRequest.Action action) {
        if (action.hasKeptExpiry()) {
            var kept = action.getKeptExpiry();
            return new FixedExpiry(kept.hasExpireTime() ? millisOf(kept.getExpireTime()) : ExpiryTimes.NEVER, true);
        }
        return action.hasExpireTime() ? new FixedExpiry(millisOf(action.getExpireTime()), false) : null;
    }

    private static long millisOf(Timestamp time) {
        return TimeFields.of(time.getSeconds(), time.getNanos()).epochMillis();
    }

    static void results(FieldWriter out, TransactionAnswer answer) {
        answer.results()
                .forEach(result ->
                        out.message(TransactWriteResponse.RESULTS_FIELD_NUMBER, result, TransactionCodec::result));
    }

    private static void result(FieldWriter out, ActionResult result) {
        out.bool(TransactWriteResponse.Result.EXISTED_FIELD_NUMBER, result.existed());
        out.int64(TransactWriteResponse.Result.VERSION_FIELD_NUMBER, result.version());
        result.number()
                .ifPresent(number -> out.optionalSint64(TransactWriteResponse.Result.NUMBER_FIELD_NUMBER, number));
    }

    static void values(FieldWriter out, TransactionAnswer answer) {
        answer.values()
                .forEach(value -> out.message(TransactGetResponse.RESPONSES_FIELD_NUMBER, value, AnswerLayouts::get));
    }
}
